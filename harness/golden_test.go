package harness

// This file pins what users rely on from one release to the next: the operations that a seed generates, and the files
// that a run leaves. Run it with -update to rewrite the golden files.

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// compareWithGolden compares a text with a file in testdata, and reports the first line that differs.
func compareWithGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		must(t, os.MkdirAll("testdata", 0o755))
		must(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	wantLines := strings.Split(string(want)+"(the end)", "\n")
	for i, line := range strings.Split(got+"(the end)", "\n") {
		if line != wantLines[i] {
			t.Fatalf("%s:%d:\n got %s\nwant %s", path, i+1, line, wantLines[i])
		}
	}
}

// plausibleStore gives each operation an answer of the right form. The answers need not be consistent: they only have
// to lead the scripts through all their branches, and to depend on nothing but the seed.
type plausibleStore struct {
	rng      *rand.Rand
	revision int64
}

func (s *plausibleStore) answer(op workload.Operation) workload.Result {
	s.revision++
	parse := func(format string, args ...any) workload.Result {
		out, _ := history.ParseValue(fmt.Sprintf(format, args...))
		return workload.Result{Out: out}
	}
	switch roll := s.rng.IntN(20); {
	case roll == 0:
		return workload.Result{Outcome: history.Info}
	case roll == 1:
		return workload.Result{Outcome: history.Fail}
	case op.F == "cas" || op.F == "try-lock" || op.F == "acquire" || op.F == "renew":
		return workload.Result{Out: history.Bool(roll%3 > 0)}
	case op.F == "poll":
		return parse(`[[%d,1]]`, s.revision)
	case op.F == "events" && roll == 2:
		return parse(`[{"type":"ERROR","compact_revision":%d}]`, s.revision)
	case op.F == "events":
		return parse(`[{"revision":%d}]`, s.revision-1)
	case strings.Contains(op.In.Text(), `"scan"`):
		return parse(`[["scan",null,[["k0/c1-%06d",1]]]]`, s.revision)
	case op.F == "watch" || roll == 2:
		return workload.Result{Out: history.Null}
	}
	return workload.Result{Out: history.Int(s.revision)}
}

// generatedOperations lets four clients take turns, and then makes the final read of the first key.
func generatedOperations(t *testing.T, claim Claim, c Config) (lines []string) {
	c.Target = &fakeTarget{claim: claim}
	must(t, c.defaults())
	work := c.newWorkload()
	store := &plausibleStore{rng: rand.New(rand.NewPCG(c.Seed, 0))}
	note := func(client string, op workload.Operation) {
		lines = append(lines, strings.Join(strings.Fields(client+" "+op.F+" "+op.Key.Text()+" "+op.In.Text()), " "))
	}
	clients := Topology(c.Nodes, 4).Clients
	generators := algo.Map(algo.Identity(len(clients)), func(i int32) *workload.Generator {
		return work.Generator(int(i), clients[i].Name)
	})
	for turn := range 1200 {
		g := generators[turn%len(clients)]
		op, err := g.Next()
		must(t, err)
		note(clients[turn%len(clients)].Name, op)
		g.Observe(op, store.answer(op))
	}
	final := work.Generator(0, "admin.n1")
	for range 3 {
		op, err := final.LastRead(claim.Read, 0)
		must(t, err)
		note(fmt.Sprintf("final read of %d keys:", work.KeysUsed()), op)
		r := store.answer(op)
		final.Progress(op, r)
		final.Observe(op, r)
	}
	return lines
}

// The golden file shows the first and last operations of the first seed, and a digest of all operations of each seed.
func TestGeneratedOperations(t *testing.T) {
	effort.Slow(t)
	offers := algo.Map(Workloads(), func(name string) string { return fmt.Sprintf(`"workloads":[%q]`, name) })
	offers = append(offers,
		`"workloads":[{"name":"queue","ops":["enqueue","dequeue","ack","nack"]}]`,
		`"model":"kv","ops":["get","put","cas"],"read":"get"`,
		`"model":"kv","ops":["get","append","delete"],"read":"get"`,
		`"model":"set","ops":["add","remove","contains","read"],"read":"read"`,
		`"model":"list-append","ops":["txn","read"],"read":"read"`)
	var text strings.Builder
	for _, offer := range offers {
		var sent adapter.Claim
		must(t, json.Unmarshal([]byte(`{"name":"s",`+offer+`}`), &sent))
		claim, err := claimOf(sent, "")
		must(t, err)
		fmt.Fprintln(&text, offer)
		for i, c := range []Config{{Seed: 1}, {Seed: 2, Keys: 7}, {Seed: 3, Values: 5}} {
			lines := generatedOperations(t, claim, c)
			if i == 0 {
				fmt.Fprintf(&text, "  %s\n  ...\n  %s\n", strings.Join(lines[:8], "\n  "), lines[len(lines)-1])
			}
			fmt.Fprintf(&text, "  seed %d: %.8x\n", c.Seed, sha256.Sum256([]byte(strings.Join(lines, "\n"))))
		}
	}
	compareWithGolden(t, "operations.golden", text.String())
}

// One summary has a finding of every kind. The golden file has what is printed of it, and its summary.json.
func TestSavedAndPrintedFindings(t *testing.T) {
	sum := &Summary{
		History: filepath.Join("run", "history.jsonl"),
		OK:      7,
		Faults:  []FaultCount{{Kind: faultnet.Kill, Planned: 1, Applied: 1}},
		found: checks.Findings{
			Unread: []checks.Unread{{Node: "n2", Keys: []string{"k0"}, Why: "stuck"}, {Node: "n3", Keys: []string{"k0", "k1"}, Why: "refused"}},
			Run: report.Run{
				Crashes: []report.Crash{
					{Node: "n1", At: 1e9, Status: "exit status 2", Message: "panic: a", Log: "node-n1.log"},
					{Node: "n3", At: 2e9, Status: "exit status 1", Message: "b", Log: "node-n3.log", Allowed: true},
				},
				Unavailable: []report.Unavailability{
					{Node: "n2", Missed: "read", Waited: 5e9, LastServed: 1e9, Fault: "kill n2",
						Error: "stuck", Log: "node-n2.log"},
					{Missed: "write", Waited: 5e9, Allowed: true},
				},
				Diverged: "the nodes still disagreed",
				Lost:     &report.LostWrites{Writes: 3, Keys: 2, Unread: []string{"n2"}, Fails: true},
				Remarks:  spec.Remarks{remark.NodeUntested.Excused().Warning("a node was silent", "wake it")},
			},
		},
		Notices:    []string{"something is odd"},
		Statistics: &report.Statistics{},

		warnings:  spec.Remarks{remark.Caveat.Warning("one thing was not tested", "try again")},
		violation: "found earlier",
		undecided: "interrupted",
	}
	var text strings.Builder
	sum.Print(&text)
	dir := t.TempDir()
	must(t, sum.save(dir, errors.New("the adapter died")))
	saved, err := os.ReadFile(filepath.Join(dir, "summary.json"))
	must(t, err)
	compareWithGolden(t, "findings.golden", filepath.ToSlash(text.String())+string(saved))
}

// checkRunFiles compares the names in the directory of a run that passed, and the keys of its summary.json.
func checkRunFiles(t *testing.T, dir string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	names := strings.Join(algo.Map(entries, os.DirEntry.Name), " ")
	want := "data-n1 data-n2 data-n3 faults.jsonl history.jsonl node-n1.log node-n2.log node-n3.log " +
		"schedule.jsonl summary.json timeline.log"
	if names != want {
		t.Errorf("the run left %s, want %s", names, want)
	}
	text, err := os.ReadFile(filepath.Join(dir, "summary.json"))
	must(t, err)
	var summary map[string]any
	must(t, json.Unmarshal(text, &summary))
	// On a slow machine, a run may have these too.
	delete(summary, "notices")
	delete(summary, "caveat")
	delete(summary, "warnings")
	if keys := strings.Join(algo.SortedKeys(summary), " "); keys != "history_lines replicas statistics" {
		t.Errorf("summary.json has the keys %s, want only history_lines, replicas and statistics", keys)
	}
}
