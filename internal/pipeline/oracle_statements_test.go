package pipeline_test

// These tests have one small history for each way in which a check accounts for what an oracle states. Package
// statements has the laws.

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// bySeq saves the oracle of the README, with further keys.
func bySeq(t *testing.T, more ...string) string {
	return oracleFile(t, append([]string{"fields: {seq: int}", "order_by: seq", "ties: write_before_read"}, more...)...)
}

func TestAReadDidNotSeeALaterWrite(t *testing.T) {
	const writes = `0 put a 1 - "seq":1; 0 put a 2 - "seq":2; 0 put a 1 - "seq":3; `
	o := modelAndOracle("kv", bySeq(t))
	o.Level = "read-your-writes"
	wantVerdict(t, o, "consistent", writes+`0 get a - 1 "seq":3`)
	wantVerdict(t, o, "consistent", writes+`1 get a - 1 "seq":1`)
	wantVerdict(t, o, "violation", writes+`0 get a - 1 "seq":1`)
	o.Level = "monotonic-writes"
	wantVerdict(t, o, "violation", writes+`1 get a - 2 "seq":1`)
}

func TestAMissedWriteIsAViolationOnlyIfThatIsStated(t *testing.T) {
	const notHeld = "consistent: were not checked against their hints"
	histories := map[string]string{
		"kv": `0 put a 1 - "seq":1; 0 put a 2 - "seq":2; 1 get a - 1 "seq":2`,
		"rw-register": `0 txn - [["w","a",1]] - "seq":1; 0 txn - [["w","a",2]] - "seq":2; ` +
			`1 txn - [["r","a",null]] [["r","a",1]] "seq":2`,
	}
	for _, c := range []struct{ model, level, reads, want string }{
		{"kv", "session", "ordered", notHeld},
		{"kv", "session", "at-least", "violation"},
		{"kv", "session", "exact", "violation"},
		{"kv", "session", "at-most", "consistent"},
		{"kv", "sequential", "at-most", "consistent"},
		{"rw-register", "snapshot-isolation", "ordered", notHeld},
		{"rw-register", "snapshot-isolation", "at-least", "violation"},
		{"rw-register", "snapshot-isolation", "at-most", "consistent"},
		{"rw-register", "read-committed", "exact", notHeld},
	} {
		o := modelAndOracle(c.model, bySeq(t, "scope: all", "reads: "+c.reads))
		o.Level = c.level
		wantVerdict(t, o, c.want, histories[c.model])
	}
}

func TestTheScopeOfTransactionsIsTheirKeys(t *testing.T) {
	const writeA = `0 txn - [["w","a",1]] - "sequence":5; `
	o := modelAndOracle("rw-register", "nats")
	wantVerdict(t, o, "consistent", writeA+`0 txn - [["w","b",1]] - "sequence":3; `+
		`1 txn - [["r","b",null]] [["r","b",1]] "sequence":3`)
	wantVerdict(t, o, "violation", writeA+`0 txn - [["w","b",1]] - "sequence":6; 0 txn - [["w","a",2]] - "sequence":3`)
	wantVerdict(t, o, "violation", writeA+`0 txn - [["w","b",1],["w","a",2]] - "sequence":3`)
	wantVerdict(t, o, "consistent: its scope is one key", writeA+`0 txn - [["w","b",1],["w","c",2]] - "sequence":3; `+
		`1 txn - [["r","b",null]] [["r","b",1]] "sequence":3`)
}

func TestAWriteThatKeepsItsValueOccupiesItsNumber(t *testing.T) {
	const goesBack = `0 put a 2 - "version":1; 1 put a 5 - "version":3; 1 swap a 2 2 "version":2`
	const repeats = `0 put a 2 - "version":1; 1 cas a [2,2] true "version":1`
	o := modelAndOracle("kv", "key-version:idle-writes=new")
	for _, o.Level = range []string{"monotonic-writes", "prefix-sequential", "timeline"} {
		wantVerdict(t, o, "violation", goesBack)
		wantVerdict(t, o, "violation", repeats)
	}
	wantVerdict(t, modelAndOracle("kv", "key-version:idle-writes=same"), "consistent", repeats)

	o.Level = "session"
	path := filepath.Join(t.TempDir(), "history.jsonl")
	for _, rows := range []string{goesBack, strings.Replace(repeats, `true "version":1`, `true "version":2`, 1)} {
		if err := os.WriteFile(path, []byte(callHistory(rows)), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := checkFileAllowing(t.Context(), path, o)
		if err != nil {
			t.Fatal(err)
		}
		if answer := verifyProofOf(t, r, path); answer.Answer != verify.Accepted {
			t.Errorf("%s: the verifier says %v", rows, answer)
		}
	}
}

func TestAVerdictListsTheStatements(t *testing.T) {
	oracle := oracleFile(t, "fields: {seq: int, saw: int}", "order_by: seq", "reads_from: {read: saw, write: seq}",
		"soft: [a.seq < b.seq]")
	for level, wantUnchecked := range map[string][]string{
		"linearizable": {"reads_from: {read: saw, write: seq}"},
		"eventual": {"scope: key", "order_by: seq", "ties: concurrent", "reads_from: {read: saw, write: seq}",
			"idle_writes: new (assumed)", "deletes: continue (assumed)"},
	} {
		o := modelAndOracle("kv", oracle)
		o.Level = level
		r := checkText(t, o, callHistory(`0 put a 1 - "seq":1; 0 put a 2 - "seq":2; 0 get a - 2 "seq":2,"final":1`))
		statements := r.Report.Verdict.Statements
		var unchecked []string
		for _, s := range statements {
			if s.Unchecked != "" {
				unchecked = append(unchecked, s.Text)
			}
		}
		isSoft := func(s spec.Statement) bool { return s.Text == "soft: a.seq < b.seq" && s.Clauses == nil }
		if !slices.Equal(unchecked, wantUnchecked) || !slices.ContainsFunc(statements, isSoft) {
			t.Errorf("%s: got %+v", level, statements)
		}
		if r.Kind != pinyon.Consistent || len(r.Report.WarningLines()) != 1 {
			t.Errorf("%s: want a pass with one warning, got %s", level, r)
		}
	}
}

func TestAMissedWriteIsFoundThroughOtherOperations(t *testing.T) {
	o := modelAndOracle("kv", oracleFile(t, "fields: {n: int}", "scope: all", "hard: [a.n + 1 == b.n]"))
	o.Level = "monotonic-reads"
	const notChecked = "consistent: were not checked against their hints"
	wantVerdict(t, o, notChecked, `0 put k 1 - "n":1; 0 put k 2 - "n":2; 0 put k 3 - "n":3; 1 get k - 1 "n":4`)
	wantVerdict(t, o, notChecked, `0 put k 1 - "n":1; 0 put j 2 - "n":2; 1 get k - null "n":3`)
	wantVerdict(t, o, "consistent", `0 put k 1 - "n":1; 0 put j 2 - "n":2; 1 get k - 1 "n":3`)
	// The pending write has no hint, but it comes before the read that saw it.
	wantVerdict(t, o, notChecked, `0 put j 1 - "n":4; 0 put k 1 ? -; 1 get k - 1 "n":5; 2 get k - null "n":6; 2 get j - 1 "n":7`)
}

func TestAPositionHoldsTheSameWritesForAllKeys(t *testing.T) {
	const rows = `0 put m 1 - "commit_ts":4; 0 get l - null "commit_ts":5; 1 put k 1 ? -; 0 get k - 1 "commit_ts":`
	o := modelAndOracle("kv", "commit-order")
	wantVerdict(t, o, "violation", rows+"5")
	wantVerdict(t, o, "consistent", rows+"6")
	// Here only session order puts a read before the pending write, and that read is not the first at its position.
	o.Level = "sequential"
	wantVerdict(t, o, "violation", `0 put m 1 - "commit_ts":4; 2 get m - 1 "commit_ts":5; `+
		`1 get l - null "commit_ts":5; 1 put k 1 ? -; 0 get k - 1 "commit_ts":5`)
	// Here the order leads through a read without a hint.
	wantVerdict(t, o, "violation", `0 put m 1 - "commit_ts":4; 1 get l - null "commit_ts":5; `+
		`1 put k 1 ? -; 3 get k - 1 -; 3 put j 1 ? -; 0 get j - 1 "commit_ts":5`)
	o.Level = "causal-convergence"
	wantVerdict(t, o, "consistent: not held to one state", `0 put m 1 - "commit_ts":4; 1 get l - null "commit_ts":5; `+
		`1 put k 1 ? -; 0 get k - 1 "commit_ts":5`)
}

func TestACompletedWriteWithoutAHintSplitsNoPosition(t *testing.T) {
	const first = `0 put m 1 - "commit_ts":4; 0 get l - null "commit_ts":5; `
	o := modelAndOracle("kv", "commit-order")
	wantVerdict(t, o, "violation", first+`1 put k 1 - -; 0 get k - 1 "commit_ts":5`)
	wantVerdict(t, o, "consistent", first+`1 put k 1 - -; 0 get k - 1 "commit_ts":6`)
	wantVerdict(t, o, "consistent: not held to one state", first+`1 delete m - - -; 0 get m - null "commit_ts":5`)
	wantVerdict(t, o, "consistent", first+`1 delete k - - -; 0 get k - null "commit_ts":5; `+ // it changed nothing
		`0 get m - 1 "commit_ts":5`)
}

func TestARewriteHidesNoWriteInsideAPosition(t *testing.T) {
	const first = `0 put k 1 - "commit_ts":4; 0 get k - 1 "commit_ts":5; 1 put k 2 - -; `
	o := modelAndOracle("kv", "commit-order:idle-writes=same")
	wantVerdict(t, o, "violation: They would fit if", first+`2 put k 2 - "commit_ts":5; 0 get k - 2 "commit_ts":7`)
	wantVerdict(t, o, "consistent", first+`2 put k 2 - "commit_ts":6; 0 get k - 2 "commit_ts":7`)
}

func TestAWriteSplitsNoPositionOfAnotherShard(t *testing.T) {
	o := modelAndOracle("kv", oracleFile(t, "fields: {seq: int, shard: int}", "scope: {same: shard}", "order_by: seq",
		"ties: write_before_read", "reads: exact"))
	const rows = `0 put a 1 - "seq":4,"shard":1; 0 get a - 1 "seq":5,"shard":1; 1 put b 1 ? -; ` +
		`0 get b - 1 "seq":5,"shard":N; 0 get a - 1 "seq":5,"shard":1`
	wantVerdict(t, o, "consistent", strings.Replace(rows, "N", "2", 1))
	wantVerdict(t, o, "consistent: not held to one state", strings.Replace(rows, "N", "1", 1))
}

func TestAnExplanationShowsAWriteThatKeptItsValue(t *testing.T) {
	text := callHistory(`0 put a 1 - "version":1; 0 put a 2 - "version":2; 0 swap a 1 1 "version":3; 1 get a - 1 "version":3`)
	r := checkText(t, modelAndOracle("kv", "key-version:idle-writes=new"), text)
	if r.Kind != pinyon.Violation || !strings.Contains(r.String(), "swap") {
		t.Errorf("got %s", r)
	}
}
