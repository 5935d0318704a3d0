package cmd

import (
	"bytes"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// These are the laws of package models/internal/laws that need the command.

var lawHistories = flag.Int("laws.n", effort.Cases(6, 24), "random histories for each store in TestLawsOfFlags")

// The flags of check with some values each; "" is none, and OUT a file to write.
var (
	// meaningFlags may change a verdict.
	meaningFlags = map[string][]string{
		"answer":        {"*:*=value", "*:0=ignored", "*:*=info"},
		"model-command": nil, // testdata/script/model-program.txtar has its tests
		"level":         nil, "init": {"unknown", "unknown", "0", "null", "{}"}, "nil-read": {"unknown", "absent"}, "ties": {"precede"}, "order": {"time"},
		"fail-cas": {"observe"}, "numeric": {"equal"}, "clock-error": {"3ms"}, "strict": {""}, "key": {"x", "y"}, "ignore": {"read,get", "*"},
		"oracle": {"none", "etcd"}, "require": {"ok > 3", "ok during faults"}, "max-states": {"1", "4"}, "keyed": {"yes"}, "together": {""}, "async": {""},
		"model": {"register", "kv", "queue", "x=kv"}, "map": {"op.read=get"}, "expect": {"violation"}, "staleness": {""},
		"durable":         {""},
		"max-staleness":   {"1", "20ns", "0,1ms"},
		"allow":           nil, // testdata/script/allow.txtar has its tests
		"pending-expires": {"5ns", "1ms"},
		"sessions":        {"client", "process"},
	}
	// methodFlags only choose how to work, and what to write.
	methodFlags = map[string][]string{
		"dry-run": nil, // it gives no verdict to compare
		"engine":  {"search", "wing-gong", "brute"}, "split": {"never"}, "workers": {"1", "3"}, "fail-fast": {""}, "debug": {""},
		"budget": {"0", "10m"}, "max-memory": {"8GiB"}, "format": {"native"}, "anomalies": {""}, "explain": {""}, "verbose": {""}, "quiet": {""},
		"color": {"always"}, "json": {""}, "html": {"OUT"}, "junit": {"OUT"}, "proof": {"OUT"}, "counterexample": {"OUT"},
	}
)

func TestLawsKnowEveryFlag(t *testing.T) {
	(&app{&cli.Console{}}).checkCommand().Flags().VisitAll(func(f *pflag.Flag) {
		_, meaning := meaningFlags[f.Name]
		if _, method := methodFlags[f.Name]; !meaning && !method && f.Name != "follow" && !slices.Contains(check.FollowFlagNames, f.Name) { // following has a law of its own
			t.Errorf("add --%s to meaningFlags or methodFlags", f.Name)
		}
	})
}

// someFlags chooses each flag with a chance of one in n.
func someFlags(r *rand.Rand, flags map[string][]string, n int, dir string) (args []string) {
	names := make([]string, 0, len(flags))
	for name := range flags {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		if values := flags[name]; len(values) > 0 && r.IntN(n) == 0 {
			value := strings.Replace(values[r.IntN(len(values))], "OUT", filepath.Join(dir, name), 1)
			args = append(args, strings.TrimSuffix("--"+name+"="+value, "="))
		}
	}
	return args
}

func someLevel(r *rand.Rand) string {
	if levels := consistency.Levels(); r.IntN(8) > 0 {
		name := levels[r.IntN(len(levels))].Name
		for _, parameters := range []string{"", ":k=2", ":k=2,t=5ms", ":real-time"} {
			if _, err := consistency.LookupLevel(name + parameters); err == nil {
				return name + parameters
			}
		}
	}
	return cli.AllLevels
}

// flagTrial is one history in a file.
type flagTrial struct {
	*testing.T
	history, path string
	seed          int
}

// status runs the command, which may refuse but must not fail.
func (x flagTrial) status(args ...string) (code int, output string) {
	var out bytes.Buffer
	code = execute(args, strings.NewReader(""), &out, &out)
	output = "pinyon " + strings.Join(args, " ") + "\n" + out.String()
	if code == cli.ExitFailure || strings.Contains(output, "runtime error") || strings.Contains(output, "%!") {
		x.Fatalf("seed %d: exit status %d from %s\n%s", x.seed, code, output, x.history)
	}
	return code, output
}

// TestLawsOfFlags: the command gives the library's verdict, no combination of flags
// crashes, those that only choose how to work change no verdict, and no proof is refused.
func TestLawsOfFlags(t *testing.T) {
	effort.Slow(t)
	dir, decided := t.TempDir(), 0
	for i, s := range simulated.All() {
		t.Run(s.Name(), func(t *testing.T) {
			for seed := range *lawHistories {
				h := s.Run(simulated.Shape{Seed: uint64(seed), Faulty: seed%3 > 0})
				if seed%5 == 0 {
					h = h.WithViolation()
				}
				x := flagTrial{t, h.String(), filepath.Join(dir, "h.jsonl"), seed}
				if err := os.WriteFile(x.path, []byte(x.history), 0o644); err != nil {
					t.Fatal(err)
				}
				if x.compare(rand.New(rand.NewPCG(uint64(seed), uint64(i))), dir) {
					decided++
				}
			}
		})
	}
	t.Logf("%d pairs of verdicts compared", decided)
	if flag.Lookup("test.run").Value.String() == "" && decided < *lawHistories*len(simulated.All())/4 {
		t.Error("too few")
	}
}

// compare reports whether it got two verdicts.
func (x flagTrial) compare(r *rand.Rand, dir string) bool {
	args := []string{"check", x.path}
	if x.seed%4 > 0 {
		if args = append(args, someFlags(r, meaningFlags, 16, dir)...); r.IntN(2) == 0 {
			args = append(args, "--level", someLevel(r))
		}
	}
	want, plain := x.status(args...)
	if len(args) == 2 {
		if lib, err := pinyon.CheckFile(x.Context(), x.path, pinyon.Options{}); err == nil != (want < cli.ExitUsage) || err == nil && report.OutcomeOf(lib.Kind).Status("") != want {
			x.Fatalf("seed %d: CheckFile: %v\nbut %s\n%s", x.seed, lib, plain, x.history)
		}
	}
	proof := filepath.Join(dir, "proof")
	os.Remove(proof)
	got, other := x.status(append(args, someFlags(r, methodFlags, 5, dir)...)...)
	if got >= cli.ExitUsage || want >= cli.ExitUsage || slices.Contains(args, "--expect=violation") {
		return false
	}
	if limited := strings.Contains(plain, "--max-states"); got != want && !(limited && (got == cli.ExitUnknown || want == cli.ExitUnknown)) {
		x.Fatalf("seed %d: exit status %d from %s\nbut %d from %s\n%s", x.seed, want, plain, got, other, x.history)
	}
	if _, err := os.Stat(proof); err == nil && !strings.Contains(plain, "--map") && !strings.Contains(plain, "--keyed") {
		if code, verified := x.status("verify", x.path, proof); code != cli.ExitConsistent && code != cli.ExitUnknown {
			x.Fatalf("seed %d: %s\nbut %s\n%s", x.seed, other, verified, x.history)
		}
	}
	return true
}
