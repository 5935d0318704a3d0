package pipeline_test

// These tests pair a correct store that breaks an assumption of its oracle with a bug that looks similar.

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/verify"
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
			result, err := checkFileAllowing(t.Context(), "-", o)
			if err != nil {
				t.Fatal(err)
			}
			if got := (outcome{result.Kind, strings.Contains(result.String(), "break an assumption")}); got != c.want {
				t.Errorf("want %+v, got %s", c.want, result)
			}
			if c.want == excused {
				followWarning(t, o, result, timedHistory(c.rows...))
			}
		})
	}
}

// followWarning checks the history again with each of the two oracles that the warning of a result offers. The first
// must pass without that warning, and the second must report a violation.
func followWarning(t *testing.T, o pinyon.Options, result *pinyon.Result, text string) {
	t.Helper()
	warnings := strings.Join(result.Report.WarningLines(), " ")
	offered := regexp.MustCompile(`--oracle (\S+[^. ])`).FindAllStringSubmatch(warnings, -1)
	if len(offered) != 2 {
		t.Fatalf("want two oracles in %q", warnings)
	}
	for i, want := range []outcome{unremarkable, blamed} {
		o.Oracles = offered[i][1:]
		again := checkText(t, o, text)
		if got := (outcome{again.Kind, needsAnotherDesign(again)}); got != want {
			t.Errorf("with --oracle %s: want %+v, got %s", o.Oracles[0], want, again)
		}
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
			plus(explained, "1-2 delete b - -", `3-4 put b 3 "version":1`, `5-6 put b 1 "version":5`,
				`7-8 put b 2 "version":4`)},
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

func TestWholeHistoryMustFitTheDesignOfDeletes(t *testing.T) {
	restart := []string{`1-2 put a 1 "version":1`, `3-4 put a 2 "version":2`, "5-6 delete a - -",
		`7-8 put a 3 "version":1`, "9-10 get a 3 -"}
	goesOn := plus(restart, `1-2 put b 1 "version":1`, "3-4 delete b - -", `5-6 put b 2 "version":2`)
	high := []string{`3-4 put a 2 "version":504`, "5-6 delete a - -", `7-8 put a 3 "version":503`, "9-10 get a 3 -"}
	checkBreaches(t, "key-version", []breachCase{
		{"another key goes on", 0, blamed, goesOn},
		{"a pending put created that key", 0, excused, plus(goesOn, "1- put b 9 -")},
		{"but not twice", 0, blamed, plus(goesOn, "1- put b 9 -", "7-8 delete b - -", `9-10 put b 3 "version":3`)},
		{"an absent key keeps its version", 0, blamed, plus(restart, `1-2 get b null "version":7`)},
		{"a step back is no start", 0, blamed, high},
		{"nor after a pending delete", 0, blamed, plus(high[2:], high[0], "5- delete a - -")},
		{"a store in use hides its start", 0, excused, plus(high, "6-7 put a 9 -")},
		{"unless the key began there", 0, excused, plus(high, `1-2 put a 1 "version":503`)},
	})
	checkBreaches(t, "key-version:deletes=restart", []breachCase{
		{"stated restarts need not always happen", 0, unremarkable, goesOn},
		{"and may begin anywhere", 0, unremarkable, plus(high, `1-2 put a 1 "version":1`)},
	})
	wantWarning(t, checkText(t, withOracle("key-version"), timedHistory(goesOn...)), pinyon.Violation, "of key b")
	wantWarning(t, checkText(t, withOracle("key-version"), timedHistory(high...)), pinyon.Violation, "deletes=restart")
	deleted := []string{`1-2 put a 1 "lsn":1`, `3-4 put a 2 "lsn":2`, "5-6 delete a - -", `7-8 get a null "lsn":0`}
	falls := breachCase{"the log never restarts", 0, blamed, plus(deleted, `9-10 put a 3 "lsn":1`)}
	checkBreaches(t, "postgres:deletes=restart", []breachCase{falls})
	checkBreaches(t, "postgres", []breachCase{
		falls,
		{"a missing row has 0", 0, excused, plus(deleted, `9-10 put a 3 "lsn":3`)},
		{"another missing row has not", 0, blamed, plus(deleted, `9-10 get b null "lsn":3`)},
	})
}

func TestHintsGoByWhatTheModelSaysOfAnOperation(t *testing.T) {
	lease := writeTemp(t, "lease.yaml", `model: lease
version: 1
initial: null
operations:
  - {f: put, input: who, next: who}
  - {f: renew, input: who, when: state == who, next: who, output: true, else: {output: false}}
  - {f: touch, next: state}
  - {f: drop, when: state != null, next: null, output: true, else: {output: false}}
  - {f: get, output: state}
`)
	between := func(row string) []string {
		return []string{`1-2 put a 1 "revision":5`, row, `5-6 get a 1 "revision":6,"mod_revision":6`}
	}
	for name, c := range map[string]struct {
		model, oracle string
		want          pinyon.Kind
		rows          []string
	}{
		"a release is no delete": {"mutex", "key-version", pinyon.Violation,
			[]string{`1-2 acquire a - "version":2`, "3-4 release a - -", `5-6 acquire a - "version":1`}},
		"next: null is a delete": {lease, "key-version", pinyon.Consistent,
			[]string{`1-2 put a 1 "version":2`, `3-4 drop a - - "out":true`, `5-6 put a 1 "version":1`}},
		"a renewal": {lease, "etcd", pinyon.Consistent,
			between(`3-4 renew a - "revision":6 "in":1,"out":true`)},
		"a pending renewal": {lease, "etcd", pinyon.Consistent, between(`3- renew a - - "in":1`)},
		"a touch":           {lease, "etcd", pinyon.Consistent, between(`3-4 touch a - "revision":6`)},
		"a refused renewal": {lease, "etcd", pinyon.Violation,
			between(`3-4 renew a - "revision":6 "in":2,"out":false`)},
	} {
		o := withOracle(c.oracle)
		o.Model = c.model
		if result := checkText(t, o, timedHistory(c.rows...)); result.Kind != c.want {
			t.Errorf("%s: want %v, got %s", name, c.want, result)
		}
	}
}

func TestUnknownInitialStateHidesNoRepeatedRevision(t *testing.T) {
	adds := []string{`3-4 add a - "revision":2 "in":1`, `5-6 add a - "revision":2 "in":2`}
	for _, c := range []struct {
		model string
		want  pinyon.Kind
		rows  []string
	}{
		{"counter", pinyon.Violation, adds},
		{"mutex", pinyon.Violation, []string{`1-2 acquire a - "revision":2`, `3-4 release a - "revision":2`}},
		{"set", pinyon.Violation, plus(adds, `1-2 read a - "revision":1 "out":[]`)},
		{"set", pinyon.Consistent, plus(adds, `7-8 read a - "revision":2 "out":[1,2]`)},
	} {
		text := strings.Replace(timedHistory(c.rows...), `"kv"`, fmt.Sprintf(`%q,"initial_unknown":true`, c.model), 1)
		if result := checkText(t, withOracle("etcd"), text); result.Kind != c.want {
			t.Errorf("%s: want %v, got %s", c.model, c.want, result)
		}
	}
}

func TestARefusalShowsThatAWriteChangedAnUnknownValue(t *testing.T) {
	notTwo := []string{`1-2 cas a - "version":7 "in":[2,3],"out":false`}
	changed := plus(notTwo, `8-9 put a 2 "version":7`)
	for _, c := range []struct {
		name string
		want pinyon.Kind
		rows []string
	}{
		{"the refused value", pinyon.Violation, changed},
		{"another value", pinyon.Consistent, plus(notTwo, `8-9 put a 1 "version":7`)},
		{"a new version", pinyon.Consistent, plus(notTwo, `8-9 put a 2 "version":8`)},
		{"a second refusal", pinyon.Violation, plus(changed, `3-4 cas a - "version":7 "in":[4,3],"out":false`)},
		{"a pending put of another value", pinyon.Violation, plus(changed, "3- put a 1 -")},
		{"a pending cas to another value", pinyon.Violation, plus(changed, `3- cas a - - "in":[4,1]`)},
		{"the refusal may come last", pinyon.Consistent, []string{`1-20 cas a - - "in":[2,3],"out":false`,
			`2-3 cas a - "version":7 "in":[4,3],"out":false`, changed[1], `10-11 put a 5 "version":8`}},
	} {
		text := strings.Replace(timedHistory(c.rows...), `"kv"`, `"kv","initial_unknown":true`, 1)
		if result := checkText(t, withOracle("key-version:idle-writes=same"), text); result.Kind != c.want {
			t.Errorf("%s: want %v, got %s", c.name, c.want, result)
		}
	}
	o := withOracle("key-version")
	o.InitUnknown = true
	text := timedHistory(notTwo[0], `3-4 put a 2 "version":8`, `1-9 get a 2 "version":7`)
	if result := checkText(t, o, text); result.Kind != pinyon.Violation {
		t.Errorf("want no design to excuse the old version of the read, got %s", result)
	}
}

func TestAnUntestedIdleWriteGetsAWarning(t *testing.T) {
	refused := []string{`1-2 cas a - "version":7 "in":["ab","c"],"out":false`}
	appended := plus(refused, `3-4 append a - "version":8 "in":"b"`)
	for _, c := range []struct {
		warns bool
		rows  []string
	}{
		{true, plus(appended, `8-9 put a "ab" "version":8`)},
		{false, plus(appended, `8-9 put a "ab" "version":9`)},
		{false, plus(appended, `5-6 get a "ab" "version":8`, `8-9 put a "ab" "version":8`)},
		{false, plus(refused, `8-9 put a "c" "version":7`)},
	} {
		text := strings.Replace(timedHistory(c.rows...), `"kv"`, `"kv","initial_unknown":true`, 1)
		result := checkText(t, withOracle("key-version:idle-writes=same"), text)
		if result.Kind != pinyon.Consistent || strings.Contains(result.String(), "assumed to change") != c.warns {
			t.Errorf("%q: want a pass (with a warning: %v), got %s", c.rows, c.warns, result)
		}
	}
}

func TestKeysOfALeaseExpireInOneRevision(t *testing.T) {
	puts := []string{`1-2 put a 1 "revision":2`, `3-4 put b 1 "revision":3`}
	checkBreaches(t, "etcd", []breachCase{
		{"two deletes", 0, unremarkable, plus(puts, "5- delete a - -", "5- delete b - -",
			`6-7 get a null "revision":4`, `6-7 get b null "revision":4`)},
		{"two puts", 0, blamed, plus(puts, "5- put a 2 -", "5- put b 2 -",
			`6-7 get a 2 "revision":4`, `6-7 get b 2 "revision":4`)},
		{"two deletes without room", 0, blamed, plus(puts, "5- delete a - -", "5- delete b - -",
			`6-7 get a null "revision":3`)},
		{"a delete does not share with a put", 0, blamed, plus(puts, "5- delete a - -", "5- delete c - -",
			"5- put b 2 -", `6-7 get a null "revision":4`, `6-7 get b 2 "revision":4`)},
		{"a read does not see half an expiry", 0, blamed, plus(puts, "5- delete a - -", "5- delete b - -",
			`6-7 get a null "revision":4`, `6-7 get b 1 "revision":4`, `8-9 get b null "revision":4`)},
		{"one delete without room", 0, blamed, plus(puts, "5- delete a - -", `6-7 get a null "revision":3`)},
	})
}

func TestReadOfTheDefaultShowsADelete(t *testing.T) {
	text := timedHistory(`10-11 put a 1 "version":1`, "20-21 delete a - -", `30-31 get a 0 "version":0`)
	o := withOracle("key-version")
	o.Stdin = strings.NewReader(strings.Replace(text, `"model":"kv"`, `"model":"kv","initial":0`, 1))
	result, err := checkFileAllowing(t.Context(), "-", o)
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
	afterRead := plus(shared, `12-13 get a 1 "applied":3`)
	checkBreaches(t, "applied-index", []breachCase{
		{"the writes may be a batch", 0, unremarkable, plus(shared, `3- put b 2 -`)},
		{"a pending put stored the value", 0, excused, plus(afterRead, `3- put b 2 -`)},
		{"that put was called too late", 0, blamed, plus(afterRead, `50- put b 2 -`)},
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
		{"reads are still ordered", 0, blamed, plus(skyrosAhead, `20-21 get a 2 "view":0,"CIdx":1`)},
		{"within the clock error", 2 * time.Millisecond, unremarkable, early},
		{"a bug within the clock error", 2 * time.Millisecond, blamed, plus(early, reordered...)},
		{"one client has one clock", 2 * time.Millisecond, excused,
			[]string{skyrosAhead[0], skyrosAhead[1] + oneClient, skyrosAhead[2] + oneClient}},
	})
}

func TestOnlyAStoreThatNeverShowsRepeatsExplainsAnOldVersion(t *testing.T) {
	ignored := []string{`1-2 put a 1 "version":1`, `3-4 put a 1 "version":2`, `10-11 get a 1 "version":1`}
	reported := []string{`1-2 put b 1 "version":50`, `5-6 put b 1 "version":52`, `8-9 get b 1 "version":52`}
	checkBreaches(t, "key-version", []breachCase{
		{"the read ignores a repeat", 0, excused, ignored},
		{"and so a cas to the same value", 0, excused,
			[]string{ignored[0], `3-4 cas a - "version":2 "in":[1,1],"out":true`, ignored[2]}},
		{"another read reports it", 0, blamed, plus(ignored, `12-13 get a 1 "version":2`)},
		{"a read of another key reports a repeat", 0, blamed, plus(ignored, reported...)},
		{"that repeat followed a delete", 0, excused, plus(plus(ignored, reported...), "3-4 delete b - -")},
		{"the delete came too late", 0, blamed, plus(plus(ignored, reported...), "20-21 delete b - -")},
		{"the read missed a change", 0, blamed,
			[]string{ignored[0], `3-4 put a 2 "version":2`, `5-6 put a 1 "version":3`, ignored[2]}},
		{"the node went back", 0, blamed, plus(ignored, `5-21 put a 2 "version":3`, `6-7 get a 2 "version":3`)},
		{"within the clock error", 8 * time.Millisecond, unremarkable, ignored},
		{"other keys keep their hints", 0, blamedAnyway, plus(ignored, `1-2 put b 1 "version":2`, `3-4 put b 2 "version":1`)},
	})
	checkBreaches(t, "nats", []breachCase{{"only key-version has that design", 0, blamed,
		[]string{`1-2 put a 1 "sequence":1`, `3-4 put a 1 "sequence":2`, `10-11 get a 1 "sequence":1`}}})
}

func writeTemp(t *testing.T, name, text string) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// A custom model does not say which of its writes are idle, so only the order that is found can show it.
func TestCustomModelIsExcusedOnlyForWritesThatChangeNothing(t *testing.T) {
	model := writeTemp(t, "highest.yaml", `model: highest
version: 1
initial: 0
operations:
  - f: raise
    input: n
    when: n > state
    next: n
    else: {next: state}
  - f: read
    output: state
`)
	for _, c := range []struct {
		oracle, hint string
		second       int
		want         outcome
	}{
		{"key-version", "version", 3, excused},
		{"key-version", "version", 7, blamed},
		{"etcd", "revision", 3, unremarkable},
		{"etcd", "revision", 7, blamed},
	} {
		rows := []string{`1-2 raise a - "HINT":4 "in":5`, `3-4 read a - "HINT":4 "out":5`,
			fmt.Sprintf(`5-6 raise a - "HINT":4 "in":%d`, c.second)}
		o := withOracle(c.oracle)
		o.Model = model
		result := checkText(t, o, strings.ReplaceAll(timedHistory(rows...), "HINT", c.hint))
		if got := (outcome{result.Kind, needsAnotherDesign(result)}); got != c.want {
			t.Errorf("%+v: got %s", c, result)
		}
	}
}

func TestDesignCanBeStatedInYAML(t *testing.T) {
	const sorted = "oracle: mine\nversion: 1\nfields: {version: int}\norder_by: version\nties: write_before_read\n"
	idle := timedHistory(`1-2 put a 1 "version":4`, `3-4 get a 1 "version":4`, `5-6 put a 1 "version":4`)
	restarted := timedHistory(`1-2 put a 1 "version":4`, "3-4 delete a - -", `5-6 put a 2 "version":1`, "7-8 get a 2 -")
	for _, c := range []struct {
		keys, history string
		want          outcome
		says          string
	}{
		{"", idle, excused, `put "idle_writes: same" into the file of oracle mine`},
		{"idle_writes: same", idle, unremarkable, ""},
		{"idle_writes: new", idle, blamed, ""},
		{"unique: version", idle, blamed, ""},
		{"unique: version\nidle_writes: unknown", idle, excused, ""},
		{"", restarted, excused, `put "deletes: continue" into the file`},
		{"deletes: restart", restarted, unremarkable, ""},
		{"deletes: continue", restarted, blamed, ""},
		{"scope: all", restarted, blamed, ""},
	} {
		result := checkText(t, withOracle(writeTemp(t, "mine.yaml", sorted+c.keys+"\n")), c.history)
		got := outcome{result.Kind, needsAnotherDesign(result)}
		if got != c.want || !strings.Contains(result.String(), c.says) {
			t.Errorf("with %q: want %+v and %q, got %s", c.keys, c.want, c.says, result)
		}
	}
}

func TestWrongSettingsAreRefused(t *testing.T) {
	for oracle, says := range map[string]string{
		"key-version:idle-write=new":                   "did you mean idle-writes",
		"key-version:deletes=reset":                    "deletes must be continue or restart",
		"key-version:deletes=restart,deletes=continue": "deletes is given twice",
		"etcd:deletes=restart":                         "deletes must be continue",
		"epaxos:deletes=restart":                       "epaxos has no settings",
		"applied-staleness:idle-writes=new":            "needs a bound",
	} {
		if _, err := withOracle(oracle).Resolve(nil); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: want %q, got %v", oracle, says, err)
		}
	}
}

func TestViolationThatNoDesignExplainsIsTheOneReported(t *testing.T) {
	result := checkText(t, withOracle("key-version"), timedHistory(`1-2 put a 1 "version":4`, `3-4 put a 1 "version":4`,
		`10-11 put a 2 "version":6`, `12-13 put a 3 "version":5`, "14-15 get a 3 -"))
	if result.Kind != pinyon.Violation || strings.Contains(result.String(), "version 4") {
		t.Errorf("want the violation between versions 6 and 5, got %s", result)
	}
}

func TestDesignExcusesOneKeyAndNotAnother(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "version":1`, `3-4 put a 2 "version":2`, `5-6 put a 3 "version":3`,
		"7-8 delete a - -", `9-10 put a 4 "version":1`, `11-12 get a 4 "version":1`,
		`1-2 put b 1 "version":1`, `3-4 put b 2 "version":2`, `5-6 get b 1 "version":1`)
	for _, failFast := range []bool{false, true} {
		o := withOracle("key-version")
		o.FailFast = failFast
		result := checkText(t, o, text)
		parts := result.Report.Verdict.Parts
		if parts[0].Kind != pinyon.Consistent || parts[1].Kind != pinyon.Violation ||
			!strings.Contains(result.String(), "--oracle key-version:deletes=restart") {
			t.Errorf("want only key b to fail, and key a to need only deletes=restart, got %s", result)
		}
	}
}

func TestReadComesBeforeTheWriteAfterTheOneThatItNames(t *testing.T) {
	const head = "oracle: named\nversion: 1\nfields: {id: int, saw: int}\nreads_from: {read: saw, write: id}\n"
	writes := []string{`1-2 put a 1 "id":1`, `3-4 put a 2 "id":2`, `5-6 put a 1 "id":3`}
	for _, keys := range []string{"", "order_by: {write: id}", "order_by: {write: id}\nscope: all"} {
		oracle := withOracle(writeTemp(t, "named.yaml", head+keys+"\n"))
		for saw, want := range map[int]pinyon.Kind{1: pinyon.Violation, 3: pinyon.Consistent} {
			text := timedHistory(plus(writes, fmt.Sprintf(`7-8 get a 1 "saw":%d`, saw))...)
			path := writeTemp(t, "h.jsonl", text)
			result, err := checkFileAllowing(t.Context(), path, oracle)
			if err != nil || result.Kind != want {
				t.Fatalf("with %q, a read of write %d: %v, %v", keys, saw, result, err)
			}
			if answer := verifyProofOf(t, result, path); answer.Answer != verify.Accepted {
				t.Errorf("with %q, a read of write %d: the verifier says %v", keys, saw, answer)
			}
		}
	}
	checkBreaches(t, "etcd", []breachCase{
		{"a stale mod_revision", 0, blamed, []string{`1-2 put a 1 "revision":2`, `3-4 put a 1 "revision":3`,
			`5-6 get a 1 "revision":3,"mod_revision":2`}},
		{"a value from before all writes", 0, blamed,
			[]string{`1-2 put a 1 "revision":7`, `5-6 get a 1 "revision":7,"mod_revision":6`}},
		{"0 for a deleted key", 0, unremarkable, []string{`1-2 put a 1 "revision":2`, `3-4 delete a - "revision":3`,
			`5-6 get a null "revision":3,"mod_revision":0`}},
	})
}

func TestReadsFromAloneAllowsForIdleWrites(t *testing.T) {
	const head = "oracle: named\nversion: 1\nfields: {id: int, saw: int}\nreads_from: {read: saw, write: id}\n"
	repeated := timedHistory(`1-2 put a 1 "id":1`, `3-4 put a 1 "id":2`, `5-6 get a 1 "saw":1`)
	changed := timedHistory(`1-2 put a 1 "id":1`, `3-4 put a 1 "id":1`, `5-6 put a 2 "id":2`, `7-8 put a 1 "id":3`,
		`9-10 put a 1 "id":4`, `11-12 put a 2 "id":5`, `13-14 put a 1 "id":6`, `15-16 get a 1 "saw":3`)
	for _, c := range []struct {
		keys, history string
		want          outcome
	}{
		{"", repeated, excused},
		{"idle_writes: new", repeated, blamed},
		{"idle_writes: same", repeated, unremarkable},
		{"", changed, blamed},
		{"idle_writes: same", changed, blamed},
	} {
		result := checkText(t, withOracle(writeTemp(t, "named.yaml", head+c.keys+"\n")), c.history)
		if got := (outcome{result.Kind, needsAnotherDesign(result)}); got != c.want {
			t.Errorf("with %q: want %+v, got %s", c.keys, c.want, result)
		}
	}
}

func TestCountsChangesGoesByItsOwnHint(t *testing.T) {
	const head = "oracle: mine\nversion: 1\nfields: {rev: int, seq: int}\nscope: all\ncounts_changes: rev\n"
	keptRevision := timedHistory(`1-2 put a 1 "rev":2,"seq":1`, `3-4 delete a - "rev":2,"seq":2`)
	// The pending delete has revision 3, although seq leaves no room for it.
	idleDelete := timedHistory(`1-2 put a 1 "rev":2,"seq":1`, "3 delete a - -", `5-6 put b 1 "rev":4,"seq":2`,
		`7-8 delete a - "rev":4,"seq":2`, `9-10 get a null "rev":4,"seq":2`)
	for _, keys := range []string{
		"unique: rev", "unique: rev\norder_by: seq", "unique: {of: rev, except: [compact]}\norder_by: rev",
	} {
		oracle := withOracle(writeTemp(t, "mine.yaml", head+keys+"\n"))
		for history, want := range map[string]pinyon.Kind{keptRevision: pinyon.Violation, idleDelete: pinyon.Consistent} {
			if result := checkText(t, oracle, history); result.Kind != want {
				t.Errorf("with %q: want %v, got %s", keys, want, result)
			}
		}
	}
}

func TestReadsNeedNotSeeTheNumberOfARefusedDelete(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "version":1`, `3-4 delete a - "version":2 "out":true`,
		`5-6 delete a - "version":3 "out":false`, `7-8 get a null "version":2`)
	if result := checkText(t, withOracle("key-version:idle-writes=unseen"), text); result.Kind != pinyon.Consistent {
		t.Error(result)
	}
}

func TestReadBeyondTheWindowIsCalledStaleIfVersionsRestart(t *testing.T) {
	o := withOracle("key-version:deletes=restart")
	o.Level = "bounded-staleness:k=3"
	result := checkText(t, o, timedHistory(`1-2 put a 1 "version":1`, "3-4 delete a - -", `5-6 put a 2 "version":1`,
		`7-8 put a 1 "version":2`, `9-10 put a 2 "version":3`, `11-12 get a 1 "version":1`))
	if !strings.Contains(result.String(), "stale read") {
		t.Error(result)
	}
}

func TestHintsOfOtherKeysShowThatAReadIsTooOld(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "index":1`, `3-99 put a 2 "index":2`, `4-99 put a 3 "index":3`,
		`5-6 put b 1 "index":4`, `7-8 get a 1 "applied":1`)
	for level, want := range map[string]pinyon.Kind{"k=2": pinyon.Violation, "k=3": pinyon.Consistent} {
		o := withOracle("applied-index")
		o.Level = "bounded-staleness:" + level
		if result := checkText(t, o, text); result.Kind != want {
			t.Errorf("%s: want %v, got %s", level, want, result)
		}
	}
}

func TestRefusedWriteIsOrderedByTheHintsThatItHas(t *testing.T) {
	refused := func(index int) []string {
		return []string{`1-9 put a 1 "index":5`, fmt.Sprintf(`1-9 cas a - "index":%d "in":[1,2],"out":false`, index),
			`10-11 get a 1 "applied":6`}
	}
	checkBreaches(t, "applied-index", []breachCase{
		{"before the put", 0, unremarkable, refused(4)},
		{"after the put", 0, blamed, refused(6)},
	})
	writesOnly := writeTemp(t, "o.yaml", "oracle: o\nversion: 1\nfields: {index: int}\norder_by: {write: index}\n")
	checkBreaches(t, writesOnly, []breachCase{
		{"an order of writes has refused ones", 0, blamed, refused(6)},
		{"but no reads", 0, unremarkable, plus(refused(4), `12-13 get a 1 "index":1`)},
	})
}

func TestHintChoosesTheVersionThatAReadSaw(t *testing.T) {
	writes := []string{`1-2 put a 1 "version":1`, `3-4 put a 2 "version":2`, `5-6 put a 1 "version":3`}
	inFlight := []string{`1-2 put a 1 "version":1`, `3-30 put a 1 "version":2`, `3-30 put a 1 "version":3`,
		`5-6 get a 1 "version":3`, `7-8 get a 1 "version":1`}
	for _, c := range []struct {
		level string
		rows  []string
		want  pinyon.Kind
	}{
		{"bounded-staleness:k=3", plus(writes, `7-8 get a 1 "version":1`), pinyon.Consistent},
		{"bounded-staleness:k=2", plus(writes, `7-8 get a 1 "version":1`), pinyon.Violation},
		{"bounded-staleness:k=2,t=2ms", plus(writes, `7-8 get a 1 "version":1`), pinyon.Consistent},
		{"bounded-staleness:k=3", plus(writes, `7-8 get a 1 "version":2`), pinyon.Violation},
		// No write was acknowledged, but an earlier read has seen two more.
		{"bounded-staleness:k=2", inFlight, pinyon.Violation},
		{"bounded-staleness:k=3", inFlight, pinyon.Consistent},
		{"cosmos-tla2022:k=3", plus(writes, `9-10 get a 1 "version":1`), pinyon.Consistent},
		{"cosmos-tla2022:k=3", plus(writes, `7-8 put b 1 "version":1`, `9-10 get a 1 "version":1`), pinyon.Violation},
		{"safe", plus(writes, `5-8 get a 9 "version":1`, `9-10 get a 1 "version":3`), pinyon.Consistent},
		{"safe", plus(writes, `7-8 get a 1 "version":1`), pinyon.Violation},
		{"safe", []string{`1-2 put a 1 "version":1`, "3 put a 2 -", `5-6 get a 1 "version":1`}, pinyon.Consistent},
	} {
		o := withOracle("key-version:idle-writes=new")
		o.Level = c.level
		if result := checkText(t, o, timedHistory(c.rows...)); result.Kind != c.want {
			t.Errorf("%s, %v: got %s", c.level, c.rows, result)
		}
	}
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
