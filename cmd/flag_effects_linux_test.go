package cmd

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/run"
	"pinyon/internal/testkit/effort"
)

// flagEffects is a command line, and for each flag that it tests a pattern that shows the flag's effect.
type flagEffects struct {
	command  string
	patterns map[string]string
}

// everythingSeen returns the output of a command, its exit status, and the names of the files that it left.
func (r toyRun) everythingSeen() string {
	_, seen, _ := strings.Cut(r.out, "\n") // the first line repeats the command
	seen += fmt.Sprintf("exit %d\n", r.code)
	must(fs.WalkDir(os.DirFS(r.dir), ".", func(path string, _ fs.DirEntry, err error) error {
		seen += "file " + filepath.ToSlash(path) + "\n"
		return err
	}))
	return seen
}

// checkFlagEffects requires that each pattern matches what its command shows, and not what the plain command shows.
// It returns the flags that it has tested.
func checkFlagEffects(t *testing.T, plain string, tests []flagEffects) map[string]bool {
	withoutFlags := toy(t, plain).everythingSeen()
	tested := map[string]bool{}
	for _, test := range tests {
		seen := toy(t, plain+" "+test.command).everythingSeen()
		for flag, pattern := range test.patterns {
			tested[flag] = true
			effect := regexp.MustCompile("(?m)" + pattern)
			if !effect.MatchString(seen) || effect.MatchString(withoutFlags) {
				t.Errorf("--%s: want %q only in the first of\n%.3000s\nand\n%.3000s", flag, pattern, seen, withoutFlags)
			}
		}
	}
	return tested
}

// TestEveryFlagHasAnEffect in package run covers the other flags of run.
func TestFlagsAboutResults(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	checkFlagEffects(t, "run --ops 12", []flagEffects{
		{"--out elsewhere --keep-data --expect violation --json -v", map[string]string{
			"out": `^file elsewhere/latest$`, "keep-data": `^file .*/data-n1/pid$`, "expect": `^exit 1$`,
			"json":    `^ *"verdict": "consistent"`,
			"verbose": `(?s)workload +register \(default\).*faults +none \(default\).*network +proxies \(default\)`,
		}},
		{"--repeat 2", map[string]string{"repeat": `(?s)history\.jsonl\n.*history\.jsonl\n`}},
		{"--option is=lies --shrink", map[string]string{"shrink": `shrinking runs/`}},
	})
}

func TestEveryFlagOfASweepAloneHasAnEffect(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const onKubernetes = "--on kubernetes --shards 7 --max-running 5 --image sample-image --volume sample-volume"
	tested := checkFlagEffects(t, "sweep --duration 200ms --mix get=1,put=1 --seeds 1", []flagEffects{
		{"--seeds 4-9 --shard 2/3 --time-limit 1ns --parallel 1 --out elsewhere --keep-data --expect violation",
			map[string]string{
				"seeds": `seed5`, "shard": `^pinyon: 1 \S+-seed5:`, "out": `^file elsewhere/`,
				"time-limit": `(?s)-seed5: .*^1 run, `, // the shard also has seed 8
				"keep-data":  `^file .*-seed5/data-n1$`, "expect": `^exit [1-3]$`,
			}},
		{"--option is=lies --shrink", map[string]string{"shrink": `shrinking sweep/`}},
		{"--seeds 1-9 --parallel 3 " + onKubernetes, map[string]string{
			"on": `kind: Job`, "shards": `completions: 7`, "max-running": `parallelism: 5`,
			"image": `image: .?sample-image`, "volume": `claimName: .?sample-volume`, "parallel": `--parallel=3`,
		}},
		{"--faults no-such-fault", map[string]string{"faults": `no-such-fault`}},
		{"--store kvsingle", map[string]string{"store": `^exit 64$`}}, // it does not go with --target
		{"--cluster consul --cluster-sha256 0", map[string]string{"cluster-sha256": `has changed since`}},
		{"--sbatch --time=1", map[string]string{"sbatch": `--sbatch applies only with --on slurm`}},
	})
	ofRun := &cobra.Command{}
	(&run.Flags{}).Add(ofRun)
	(&app{}).sweepCommand().Flags().VisitAll(func(flag *pflag.Flag) {
		if ofRun.Flags().Lookup(flag.Name) == nil && !tested[flag.Name] {
			t.Errorf("no test shows the effect of --%s; add one here", flag.Name)
		}
	})
}
