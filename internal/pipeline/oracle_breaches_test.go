package pipeline_test

// These tests pair a correct store that breaks an assumption of its oracle with a bug that leaves a similar trace.

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
)

// timedHistory returns a history of the model kv. Each row is "CALL-RETURN F KEY VALUE HINTS", with times in
// milliseconds, and the rest as in hintedHistory. An operation without RETURN is pending. A row may end with members
// of the operation's own JSON object. Each operation has its own process, unless they name one.
func timedHistory(rows ...string) string {
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	for i, row := range rows {
		fields := append(strings.Fields(row), "")
		call, ret, _ := strings.Cut(fields[0], "-")
		text += fmt.Sprintf(`{"f":%q,"key":%q,"invoke":%s000000,`, fields[1], fields[2], call)
		text += map[string]string{"put": `"in":` + fields[3] + ",", "get": `"out":` + fields[3] + ","}[fields[1]]
		if fields[5] != "" {
			text += fields[5] + ","
		}
		if !strings.Contains(fields[5], "process") {
			text += fmt.Sprintf(`"process":%d,`, 100+i)
		}
		if ret == "" {
			text += `"outcome":"info"}` + "\n"
			continue
		}
		text += fmt.Sprintf(`"return":%s000000,"outcome":"ok","hints":{%s}}`+"\n", ret, strings.TrimPrefix(fields[4], "-"))
	}
	return text
}

// outcome is a verdict, together with whether a warning reports a broken assumption.
type outcome struct {
	kind     pinyon.Kind
	breached bool
}

var (
	excused      = outcome{pinyon.Consistent, true}
	unremarkable = outcome{pinyon.Consistent, false}
	blamed       = outcome{pinyon.Violation, false}
	blamedAnyway = outcome{pinyon.Violation, true}
)

type breachCase struct {
	name       string
	clockError time.Duration
	want       outcome
	rows       []string
}

func checkBreaches(t *testing.T, oracle string, cases []breachCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			o := withOracle(oracle)
			o.ClockError = &c.clockError
			o.Stdin = strings.NewReader(timedHistory(c.rows...))
			result, err := pinyon.CheckFile(t.Context(), "-", o)
			if err != nil {
				t.Fatal(err)
			}
			if got := (outcome{result.Kind, strings.Contains(result.String(), "break an assumption")}); got != c.want {
				t.Errorf("want %+v, got %s", c.want, result)
			}
		})
	}
}

// plus returns the rows, followed by more.
func plus(rows []string, more ...string) []string { return slices.Concat(rows, more) }

func TestOnlyADeleteInBetweenExplainsARestart(t *testing.T) {
	restart := []string{`10-11 put a 1 "version":1`, `20-21 put a 2 "version":2`, `30-31 put a 3 "version":1`,
		`32-33 get a 3 "version":1`}
	explained := plus(restart, "24-25 delete a - -")
	absent := []string{`10-11 put a 1 "version":7`, `12-30 delete a - -`}
	checkBreaches(t, "key-version", []breachCase{
		{"between", 0, excused, explained},
		{"before all", 0, blamed, plus(restart, "1-2 delete a - -")},
		{"before all, with version 0", 0, blamed, plus(restart, `1-2 delete a - "version":0`)},
		{"before the higher version", 0, blamed, plus(restart, "16-17 delete a - -")},
		{"between, within the clock error", 4 * time.Millisecond, excused, plus(restart, "16-17 delete a - -")},
		{"after", 0, blamed, plus(restart, "35-36 delete a - -")},
		{"pending", 0, excused, plus(restart, "1- delete a - -")},
		{"a second restart has no delete", 0, blamed,
			plus(explained, `40-41 put a 4 "version":2`, `50-51 put a 5 "version":1`)},
		{"a key that was deleted only at first keeps its hints", 0, blamedAnyway,
			plus(explained, "1-2 delete b - -", `3-4 put b 1 "version":5`, `5-6 put b 2 "version":4`)},
		{"the slower write followed the delete", 0, excused,
			[]string{`1-30 put a 1 "version":1`, `2-3 put a 2 "version":1`, "10-11 delete a - -", "40-41 get a 1 -"}},
		{"an absent key has version 0", 0, excused, plus(absent, `13-14 get a null "version":0`)},
		{"that read may precede the put", 5 * time.Millisecond, unremarkable,
			plus(absent, `13-14 get a null "version":0`)},
		{"one client has one clock", 5 * time.Millisecond, excused,
			[]string{`10-11 put a 1 "version":7 "process":1`, absent[1], `13-14 get a null "version":0 "process":1`}},
		{"a value with version 0", 0, blamed, plus(absent, `13-14 get a 1 "version":0`)},
		{"get-and-delete", 0, excused, plus(restart, `24-25 get-and-delete a - - "out":2`)},
		{"compare-and-delete", 0, excused, plus(restart, `24-25 compare-and-delete a - - "in":2,"out":true`)},
		{"a refused compare-and-delete", 0, blamed, plus(restart, `24-25 compare-and-delete a - - "in":9,"out":false`)},
		{"only a read shows the restart", 0, excused,
			plus(restart[:2], "24-25 delete a - -", "30- put a 3 -", restart[3])},
		{"only a read shows the first version 1", 0, excused,
			[]string{"1- put a 1 -", `10-11 get a 1 "version":1`, "20-21 delete a - -", restart[2]}},
		{"deletes of an absent key come first", 0, excused,
			plus(explained, `1-2 delete a - "version":0`, `3-4 delete a - "version":0`)},
		{"that read follows no delete", 0, blamed,
			plus(restart[:2], "16-17 delete a - -", "30- put a 3 -", restart[3])},
	})
}

func TestReadOfTheDefaultShowsADelete(t *testing.T) {
	text := timedHistory(`10-11 put a 1 "version":1`, "20-21 delete a - -", `30-31 get a 0 "version":0`)
	o := withOracle("key-version")
	o.Stdin = strings.NewReader(strings.Replace(text, `"model":"kv"`, `"model":"kv","initial":0`, 1))
	result, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	if result.Kind != pinyon.Consistent || !strings.Contains(result.String(), "break an assumption") {
		t.Errorf("got %s", result)
	}
}

func TestOnlyAnIdleWriteExplainsASharedNumber(t *testing.T) {
	first := []string{`1-2 put a 1 "version":4`, "1-3 get a 1 -"}
	checkBreaches(t, "key-version", []breachCase{
		{"one value", 0, excused, plus(first, `3-6 put a 2 "version":5`, `4-7 put a 2 "version":5`)},
		{"two values", 0, blamed, plus(first, `3-6 put a 1 "version":5`, `4-7 put a 2 "version":5`)},
		{"two values and a pending put", 0, blamed, plus(first, `3-4 put a 2 "version":4`, `50- put a 2 -`)},
		{"numbers go back within the clock error", 3 * time.Millisecond, excused,
			plus(first, `3-4 put a 2 "version":6`, `5-6 put a 1 "version":4`)},
	})
	// The put of b has the index of the put of a, so it is right only if b already had that value.
	shared := []string{`1-2 put b 1 "index":1`, `10-11 put a 1 "index":3`, `20-21 put b 2 "index":3`,
		`30-31 get a 1 "applied":3`}
	checkBreaches(t, "applied-index", []breachCase{
		{"a pending put stored the value", 0, excused, plus(shared, `3- put b 2 -`)},
		{"that put was called too late", 0, unremarkable, plus(shared, `50- put b 2 -`)},
		{"an idle write has a number that is yet to come", 0, blamed,
			[]string{`1-2 delete b - "index":3`, `3-4 get b null "applied":2`, `10-11 put a 1 "index":3`}},
	})
}

// skyrosWrite returns the hints of a write that has one position at all replicas.
func skyrosWrite(index int) string {
	return fmt.Sprintf(`"view":0,"leader":0,"DIdx":[%d,%[1]d,%[1]d]`, index)
}

// skyrosAhead is a history in which a read has the position of a write that is called 1 ms after the read returned.
var skyrosAhead = []string{"1-2 put a 1 " + skyrosWrite(1), `5-10 get a 1 "view":0,"CIdx":2`,
	"11-12 put a 2 " + skyrosWrite(2)}

func TestSkyrosLosesOnlyTheRuleThatComparesItsLogs(t *testing.T) {
	reordered := []string{"20-30 put b 1 " + skyrosWrite(3), "20-30 put b 2 " + skyrosWrite(4), "40-41 get b 1 -"}
	early := []string{skyrosAhead[0], `5-10 get a 2 "view":0,"CIdx":2`, skyrosAhead[2]}
	const oneClient = ` "process":1`
	checkBreaches(t, "skyros", []breachCase{
		{"the consensus log runs ahead", 0, excused, skyrosAhead},
		{"durable writes are still ordered", 0, blamedAnyway, plus(skyrosAhead, reordered...)},
		{"reads are still ordered", 0, blamedAnyway, plus(skyrosAhead, `20-21 get a 2 "view":0,"CIdx":1`)},
		{"within the clock error", 2 * time.Millisecond, unremarkable, early},
		{"a bug within the clock error", 2 * time.Millisecond, blamed, plus(early, reordered...)},
		{"one client has one clock", 2 * time.Millisecond, excused,
			[]string{skyrosAhead[0], skyrosAhead[1] + oneClient, skyrosAhead[2] + oneClient}},
	})
}

func TestFrozenReplicaIsNotTakenForIgnoredRepeats(t *testing.T) {
	// onThreeKeys repeats the rows for three keys, after two puts of one value.
	onThreeKeys := func(rows ...string) (all []string) {
		for _, key := range []string{"a", "b", "c"} {
			for _, row := range plus([]string{`1-2 put K 1 "version":1`, `3-4 put K 1 "version":2`}, rows...) {
				all = append(all, strings.Replace(row, "K", key, 1))
			}
		}
		return all
	}
	const (
		old    = `10-11 get K 1 "version":1 "node":"n1"`
		change = `20-21 put K 2 "version":3`
		newer  = `30-31 get K 2 "version":3 "node":`
	)
	checkBreaches(t, "key-version", []breachCase{
		{"the node follows a change", 0, excused, onThreeKeys(old, change, newer+`"n1"`)},
		{"no later read", 0, blamed, onThreeKeys(old)},
		{"only another node follows", 0, blamed, onThreeKeys(old, change, newer+`"n2"`)},
		{"the read missed the change too", 0, blamed, onThreeKeys(old, `5-6 put K 2 "version":3`, newer+`"n1"`)},
		{"the node went back", 0, blamed,
			onThreeKeys(old, `5-21 put K 2 "version":3`, `6-7 get K 2 "version":3 "node":"n1"`)},
		{"within the clock error", 8 * time.Millisecond, unremarkable, onThreeKeys(old, change, newer+`"n1"`)},
	})
}

func TestEPaxosMayDependOnAnUnrecordedFirstInstance(t *testing.T) {
	// Each put depends on the next instance of a cycle, which instance 0 of replica 2 closes. So seq decides.
	cycle := []string{`1-20 put a 1 "replica":0,"inst":0,"seq":3,"deps":[-1,-1,0],"pos":0`,
		`1-20 put a 2 "replica":1,"inst":0,"seq":1,"deps":[0,-1,-1],"pos":0`,
		`30-40 get a 1 "replica":2,"inst":1,"seq":4,"deps":[0,0,0],"pos":0`}
	const closing = `1-20 put b 1 "replica":2,"inst":0,"seq":2,"pos":0,"deps":`
	checkBreaches(t, "epaxos", []breachCase{
		{"unrecorded", 0, unremarkable, cycle},
		{"it closes the cycle", 0, unremarkable, plus(cycle, closing+"[-1,0,-1]")},
		{"it does not", 0, blamed, plus(cycle, closing+"[-1,-1,-1]")},
	})
}
