package sweep

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
)

// The parts of a sweep are the sweep: none twice, none missing; merge adds
// their results up, and refuses those that count twice.
func TestSweepPartsAddUp(t *testing.T) {
	opts := &Options{Stores: []string{"kvforward", "kvabd"}, Faults: []string{"none", "halves"}, Seeds: "3-9"}
	whole, err := opts.cases()
	if err != nil || len(whole) != 28 {
		t.Fatalf("%d cases, %v", len(whole), err)
	}
	count := map[string]int{}
	var dirs []string
	for i := range 4 {
		part := shard{i + 1, 4}.ownCases(whole)
		if len(part) != 7 {
			t.Fatalf("part %d has %d cases", i+1, len(part))
		}
		var lines strings.Builder
		for _, c := range part {
			count[c.Name()]++
			fmt.Fprintf(&lines, `{"store":%q,"faults":%q,"seed":%d,"verdict":"consistent"}`+"\n", c.Store, c.Faults, c.Seed)
		}
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "results.jsonl"), []byte(lines.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, dir)
	}
	for _, c := range whole {
		if count[c.Name()] != 1 {
			t.Errorf("%s stands in %d parts", c.Name(), count[c.Name()])
		}
	}
	var out bytes.Buffer
	a := &cli.Console{Stdout: &out, Stderr: io.Discard}
	if code := cli.CodeOf(Merge(a, dirs, "")); code != cli.ExitConsistent || !strings.Contains(out.String(), "28 runs") || !strings.Contains(out.String(), "below 0.11 ") {
		t.Errorf("merge: exit status %d\n%s", code, &out)
	}
	if code := cli.CodeOf(Merge(a, append(slices.Clone(dirs), dirs[0]), "")); code != cli.ExitMalformed {
		t.Errorf("merge of one part twice: exit status %d, want %d", code, cli.ExitMalformed)
	}
}
