package pipeline_test

// These tests make sure that a design of stores excuses a violation only if it explains that very violation.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
)

// oracleFile saves an oracle with the given keys, and returns its path.
func oracleFile(t *testing.T, keys ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "mine.yaml")
	text := "oracle: mine\nversion: 1\n" + strings.Join(keys, "\n") + "\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAPositionIsAllItsFields(t *testing.T) {
	const ties = "ties: write_before_read"
	forms := map[string]struct{ oracle, hints string }{
		"two hints": {oracleFile(t, "fields: {a: int, b: int}", "order_by: [a, b]", ties), `"a":%d,"b":%d`},
		"an array":  {oracleFile(t, "fields: {a: [int]}", "order_by: a", ties), `"a":[%d,%d]`},
		"a pattern": {oracleFile(t, "fields: {a: int.int}", "order_by: a", ties), `"a":"%d.%d"`},
	}
	for name, form := range forms {
		at := func(row string, major, minor int) string { return row + " " + fmt.Sprintf(form.hints, major, minor) }
		twoDeletes := []string{
			at("1-2 put a 1", 100, 0), at("10-11 delete a -", 200, 0), at("20-21 put a 2", 300, 0),
			at("30-31 delete a -", 400, 0),
		}
		secondEpoch := []string{at("10-11 put a 1", 1, 1), at("20-21 put a 2", 3, 1), at("30-31 delete a -", 3, 2)}
		t.Run(name, func(t *testing.T) {
			checkBreaches(t, form.oracle, []breachCase{
				{"a counter of 0 is not zero", 0, blamed, plus(twoDeletes, at("40-41 get a null", 200, 0))},
				{"a counter of 1 is no new start", 0, blamed, plus(secondEpoch, at("40-41 put a 3", 2, 1))},
			})
			for _, rows := range [][]string{
				plus(twoDeletes, at("40-41 get a null", 0, 0)), plus(secondEpoch, at("40-41 put a 3", 1, 1)),
			} {
				if r := checkText(t, withOracle(form.oracle), timedHistory(rows...)); !needsAnotherDesign(r) {
					t.Errorf("want a pass under another design, got %s", r)
				}
			}
		})
	}
}

func TestOnlyBatchesExcuseAValueThatChangesWithoutItsVersion(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "v":5`, "3- put a 2 -", `4-5 get a 2 "v":5`)
	for key, want := range map[string]pinyon.Kind{
		"": pinyon.Violation, "positions: shared": pinyon.Violation, "positions: batches": pinyon.Consistent,
	} {
		oracle := oracleFile(t, "fields: {v: int}", "order_by: v", "ties: write_before_read",
			"reads_from: {read: v, write: v}", key)
		if r := checkText(t, withOracle(oracle), text); r.Kind != want {
			t.Errorf("with %q: want %v, got %s", key, want, r)
		}
	}
}

func TestARefusalMayStandInsideABatch(t *testing.T) {
	for _, to := range []int{3, 4} {
		const entry = `"term":1,"index":5`
		text := timedHistory(fmt.Sprintf(`1-9 cas a - %s "in":[3,%d],"out":false`, entry, to), "2-9 put a 3 "+entry)
		for oracle, want := range map[string]pinyon.Kind{"raft": pinyon.Violation, "raft:positions=shared": pinyon.Consistent} {
			if r := checkText(t, withOracle(oracle), text); r.Kind != want {
				t.Errorf("from 3 to %d, with %s: want %v, got %s", to, oracle, want, r)
			}
		}
	}
}

func TestLateReplicaCastsNoDoubtOnItsPositions(t *testing.T) {
	late := []string{`1-2 put a 1 "index":1`, `3-4 put a 2 "index":2`, `5-6 put a 1 "index":3`, `7-8 get a 1 "applied":1`}
	aheadOfItsPosition := plus(late, `9-10 get a 1 "applied":2`)
	for i, rows := range [][]string{late, aheadOfItsPosition} {
		r := checkText(t, withOracle("applied-index"), timedHistory(rows...))
		if advises := strings.Contains(r.String(), "reads=at-least"); r.Kind != pinyon.Violation || advises != (i == 1) {
			t.Errorf("history %d: got %s", i, r)
		}
	}
}

func TestOnlyAWaitingAcquireRepeatsTheRevisionOfARelease(t *testing.T) {
	const released = `0 acquire k - true "revision":2; 0 release k - - "revision":4; `
	for _, model := range []string{"mutex", "owner-mutex", "semaphore"} {
		o := modelAndOracle(model, "etcd")
		wantVerdict(t, o, "consistent", released+`&1 acquire k - true "revision":4`)
		wantVerdict(t, o, "consistent", released+`1 acquire k - true "revision":5`)
		wantVerdict(t, o, "violation", released+`1 acquire k - true "revision":4`)
	}
}

func TestALaterDeleteExplainsNothing(t *testing.T) {
	const put = `0 put a 1 - "version":1; `
	const reads = `1 get a - 1 "version":1; 2 get a - null "version":1`
	o := modelAndOracle("kv", "key-version:idle-writes=new,deletes=continue")
	o.Level = "session"
	wantVerdict(t, o, "consistent: not held to one state", put+`0 delete a - - -; `+reads)
	wantVerdict(t, o, "violation", put+reads+`; 0 delete a - - -`)

	o = modelAndOracle("kv", oracleFile(t, "fields: {version: int}", "reads_from: {read: version, write: version}",
		"order_by: {write: version}", "idle_writes: new", "deletes: restart"))
	o.Level = "prefix-linearizable"
	const misnamed = `0 put a 2 - "version":2; 1 get a - 1 "version":2`
	wantVerdict(t, o, "violation", put+misnamed+`; 0 delete a - - -`)
}

func TestADeleteMakesNoOtherWriteIdle(t *testing.T) {
	const missed = `0 put a 1 - "seq":1; 0 put a 2 - "seq":2; 0 put a 1 - "seq":3; 0 get a - 1 "seq":1`
	o := modelAndOracle("kv", oracleFile(t, "fields: {seq: int}", "order_by: seq", "ties: write_before_read"))
	for _, o.Level = range []string{"read-your-writes", "session"} {
		for _, rest := range []string{"", `; 1 delete a - - "seq":4`, `; 1 delete b - - "seq":4`, `; 1 delete a - - -`} {
			wantVerdict(t, o, "violation", missed+rest)
		}
	}
}

func TestReadsThatNameOneWriteWithoutAHintAgree(t *testing.T) {
	const start = `0 put a 1 - "seq":1; 0 put a 2 - -; 1 get a - 2 "seq":2; 0 put a 3 - -; `
	o := modelAndOracle("kv", oracleFile(t, "fields: {seq: int}", "reads_from: {read: seq, write: seq}"))
	wantVerdict(t, o, "violation", start+`1 get a - 3 "seq":2`)
	wantVerdict(t, o, "consistent", start+`1 get a - 3 "seq":3`)
	wantVerdict(t, o, "consistent: cannot tell which write", start+`0 delete a - - -; 0 put a 4 - -; 1 get a - 4 "seq":2`)
}

func TestReadsFromAloneHasTheSettingForDeletes(t *testing.T) {
	const restarts = `0 put a 1 - "seq":1; 0 delete a - - -; 0 put a 2 - -; 1 get a - 2 "seq":1`
	for key, want := range map[string]string{
		"": "violation: deletes: restart", "deletes: restart": "consistent: started again", "deletes: continue": "violation",
	} {
		o := modelAndOracle("kv", oracleFile(t, "fields: {seq: int}", "reads_from: {read: seq, write: seq}", key))
		wantVerdict(t, o, want, restarts)
	}
}

func TestAnOldValueAtTheNumberOfAWriteIsAWrongRead(t *testing.T) {
	oracle := oracleFile(t, "fields: {v: int}", "order_by: v", "ties: write_before_read", "idle_writes: same")
	const pending = "100- put a 2 -" // it keeps hard order from showing that the put of 2 changed the value
	for want, rows := range map[string][]string{
		"is a wrong read":           {`1-2 put a 1 "v":1`, `3-8 put a 2 "v":2`, `4-5 get a 1 "v":2`, pending},
		"needs a number of its own": {`1-2 put a 1 "v":1`, `3-4 get a 1 "v":1`, `5-6 put a 2 "v":1`, pending},
	} {
		if r := checkText(t, withOracle(oracle), timedHistory(rows...)); !strings.Contains(r.String(), want) {
			t.Errorf("want %q, got %s", want, r)
		}
	}
}

func TestAWriteWithoutAHintHasOnlyOneNumber(t *testing.T) {
	const start = `0 put a 1 - "seq":1; 0 put a 2 - -; 1 get a - 2 "seq":2; `
	const readAgain = `1 get a - 2 "seq":3`
	keys := []string{"fields: {seq: int}", "reads_from: {read: seq, write: seq}"}
	o := modelAndOracle("kv", oracleFile(t, append(keys, "order_by: {write: seq}")...))
	wantVerdict(t, o, "violation", start+readAgain)
	wantVerdict(t, o, "violation", start+readAgain+`; 0 put a 2 - -`)
	wantVerdict(t, o, "consistent", start+`0 put a 2 - -; `+readAgain)

	// Without an order of the numbers, any one of them may be that of the initial value.
	o = modelAndOracle("kv", oracleFile(t, keys...))
	wantVerdict(t, o, "consistent: cannot tell which write", start+readAgain)
	wantVerdict(t, o, "consistent: cannot tell which write", `0 put a 1 - "seq":1; 1 get a - 1 "seq":7`)
}

// The history is that of a correct simulated store, with three values and many timeouts. The first guess at the sources
// of its reads fails, and plain backtracking does not find the choice that is to blame.
func TestHintsOfReadsDoNotStallTheSearchForTheirSources(t *testing.T) {
	o := pinyon.Options{Level: "read-your-writes", MaxStates: 5000}
	result, err := checkFileAllowing(t.Context(), "testdata/restarting-versions.jsonl", o)
	if err != nil {
		t.Fatal(err)
	}
	if result.Kind != pinyon.Consistent {
		t.Errorf("want a pass, got %s", result)
	}
}
