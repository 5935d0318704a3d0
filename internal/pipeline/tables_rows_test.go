package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

func TestRowCountsAreChecked(t *testing.T) {
	const gone = "1,insert,x,1; 1,delete,x,,DELETE 1"
	const read = "; 1,select,y"
	sqlLog.check(t, []tableCase{
		{name: "deleted twice", rows: gone + "; 1,delete,x,,DELETE 1", want: "violation", says: "deleted row found"},
		{name: "bare counts", rows: "1,delete,x,,1; 2,delete,x,,1", options: atLevel("read-committed"), want: "violation"},
		{name: "acknowledgements", rows: "1,delete,x,,ok; 2,delete,x,,ok" + read, want: "consistent"},
		{name: "updated when gone", rows: gone + "; 1,update,x,2,UPDATE 1", want: "violation", says: "An update found"},
		{name: "updated by another session", rows: gone + "; 2,update,x,2,UPDATE 1" + read, want: "consistent", says: "--order file"},
		{name: "upsert in between", rows: gone + "; 1,upsert,x,2,1; 1,update,x,3,UPDATE 1" + read, want: "consistent"},
		{name: "pending insert in between", rows: gone + "; 3,insert,x,2,,timeout; 1,delete,x,,DELETE 1" + read, want: "consistent"},
		{name: "rolled back insert", rows: gone + "; 1,begin; 1,insert,x,2; 1,rollback; 1,delete,x,,1", want: "violation"},
		{name: "rows from before the log", rows: "1,select,x; 1,update,x,2,UPDATE 1; 1,delete,z,,DELETE 1", want: "consistent"},
		{name: "counted no row, then one", rows: "1,select,x,,SELECT 0; 1,update,x,2,UPDATE 1", want: "violation", says: "wrong row count"},
		{name: "updated no row, then one", rows: "1,update,x,1,UPDATE 0; 1,update,x,2,UPDATE 1", want: "violation", says: "wrong row count"},
		{name: "no row after a delete", rows: "1,update,x,2,UPDATE 1; 1,delete,x,,DELETE 1; 1,select,x,,SELECT 0", want: "consistent"},
		{name: "no row before an insert", rows: "1,select,x,,SELECT 0; 2,insert,x,1; 1,update,x,2,UPDATE 1", want: "consistent"},
		{name: "row that holds null", rows: "1,update,x,null,UPDATE 1; 1,update,x,2,UPDATE 1; 1,delete,x,,1" + read, want: "consistent"},
		{name: "insert after an upsert", rows: "1,upsert,x,1; 1,insert,x,2", want: "violation", says: "was written, and then"},
		{name: "insert after an update", rows: "1,update,x,1,UPDATE 1; 1,insert,x,2", want: "violation", says: "duplicate insert"},
		{name: "insert after an update without a count", rows: "1,update,x,1; 1,insert,x,2" + read, want: "consistent"},
	})
	timedSQLLog.check(t, []tableCase{
		{name: "late update", rows: "1,0,1,delete,x,,DELETE 1; 2,2,3,update,x,2,UPDATE 1", want: "violation"},
		{name: "overlapping update", rows: "1,0,2,delete,x,,DELETE 1; 2,2,3,update,x,2,UPDATE 1; 2,4,5,select,x", want: "consistent"},
		{name: "late insert", rows: "1,0,1,upsert,x,1; 2,2,3,insert,x,2", want: "violation"},
		{name: "overlapping insert", rows: "1,0,2,upsert,x,1; 2,2,3,insert,x,2; 2,4,5,select,x,,1", want: "consistent"},
	})
}

// checkSerial checks transactions that ran one after the other. Each is given by its output, which serves as its input
// too.
func checkSerial(t *testing.T, model, level string, transactions ...string) *pinyon.Result {
	t.Helper()
	r, err := trySerial(t, model, level, transactions...)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func trySerial(t *testing.T, model, level string, transactions ...string) (*pinyon.Result, error) {
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, steps := range transactions {
		at := string(rune('1' + i))
		text += `{"process":` + at + `,"f":"txn","in":` + steps + `,"out":` + steps + `,"invoke":` + at + `0,"return":` +
			at + `5,"outcome":"ok"}` + "\n"
	}
	o := pinyon.Options{Model: model, Level: level, Stdin: strings.NewReader(text)}
	o.Allow = []string{"sessions-untested"} // each transaction has a process of its own
	return pinyon.CheckFile(t.Context(), "-", o)
}

func TestPlainDeleteOfAMissingRowGetsAWarning(t *testing.T) {
	const deleted = `[["delete","x",true],["r","x",null]]`
	r := checkSerial(t, "rw-register", "read-committed", deleted, deleted)
	if r.Kind != pinyon.Consistent || !strings.Contains(r.String(), "delete-existing") {
		t.Errorf("two deletes: %v", r)
	}
	r = checkSerial(t, "rw-register", "read-committed", deleted, `[["w","x",1]]`, deleted)
	if r.Kind != pinyon.Consistent || len(r.Report.Verdict.Warnings()) > 0 {
		t.Errorf("with a write in between: %v", r)
	}
}

func TestFractureBehindAnAppendGetsAWarning(t *testing.T) {
	const seenFirst, missedFirst = `[["r","x",[1,2]],["r","y",[]]]`, `[["r","y",[]],["r","x",[1,2]]]`
	for _, c := range []struct {
		level, reader string
		want          pinyon.Kind
		warns         bool
	}{
		{"read-atomic", missedFirst, pinyon.Consistent, true},
		{"transactional-causal", seenFirst, pinyon.Consistent, true},
		{"monotonic-atomic-view", seenFirst, pinyon.Consistent, true},
		{"monotonic-atomic-view", missedFirst, pinyon.Consistent, false},
		{"read-committed", seenFirst, pinyon.Consistent, false},
		{"read-atomic", `[["r","x",[1,2]],["r","y",[1]]]`, pinyon.Consistent, false},
		{"consistent-view", seenFirst, pinyon.Violation, false},
	} {
		r := checkSerial(t, "list-append", c.level, `[["append","x",1],["append","y",1]]`, `[["append","x",2]]`, c.reader)
		if warns := strings.Contains(r.String(), "use --level consistent-view"); r.Kind != c.want || warns != c.warns {
			t.Errorf("%s, %s: %v", c.level, c.reader, r)
		}
	}
}

func TestRowCountsAreComparedWithReadsAndCommits(t *testing.T) {
	const (
		missingThenUpdated = `[["r","x",null],["update-existing","x",1]]`
		updated            = `[["update-existing","x",2]]`
		read               = `[["r","y",null]]`
		written            = `[["w","x",5]]`
		deleted            = `[["delete","x",true]]`
		notDeleted         = `[["delete","y",false]]`
		passes             = "consistent"
		asks               = "[row-counts-contradict]"
		fails              = "wrong row count"
	)
	for _, c := range []struct {
		name, level  string
		transactions []string
		want         string
	}{
		{"an update of no row", "strict-serializable", []string{missingThenUpdated}, asks},
		{"a select of no row", "read-committed", []string{`[["read-missing","x",null],["update-existing","x",1]]`}, fails},
		{"a delete of no row, then an update", "read-committed", []string{`[["delete","x",false]]`, updated}, fails},
		{"a row that is deleted later", "serializable",
			[]string{`[["read-missing","x",null]]`, `[["delete-existing","x",null]]`}, passes},
		{"nobody inserts the row", "read-committed", []string{missingThenUpdated}, asks},
		{"an insert after the select", "read-committed", []string{`[["create","x",5]]`, missingThenUpdated}, passes},
		{"an insert after the snapshot", "snapshot-isolation", []string{`[["create","x",5]]`, missingThenUpdated}, fails},
		{"an update after an old snapshot", "read-atomic", []string{`[["create","x",5]]`, missingThenUpdated}, passes},
		{"a row from before the log", "strict-serializable", []string{updated, `[["r","x",2]]`}, passes},
		{"such a row, replaced", "strict-serializable",
			[]string{`[["delete-existing","x",null],["create","x",1]]`, updated, read}, passes},
		{"a row that holds null", "strict-serializable",
			[]string{`[["w","x",null]]`, missingThenUpdated}, passes},
		{"a row that holds null is not missing", "strict-serializable",
			[]string{written, `[["update-existing","x",null]]`, `[["read-missing","x",null]]`}, fails},
		{"nor does a delete miss it", "strict-serializable", []string{`[["create","y",null]]`, notDeleted}, fails},
		{"but it reads as null", "strict-serializable",
			[]string{updated, `[["update-existing","x",null]]`, `[["r","x",null]]`}, passes},
		{"a write of null may delete", "strict-serializable",
			[]string{`[["create","x",5]]`, `[["w","x",null]]`, `[["read-missing","x",null]]`}, passes},
		{"a delete of no row", "strict-serializable",
			[]string{`[["r","x",null]]`, `[["delete-existing","x",null]]`}, asks},
		{"an update that may have found no row", "strict-serializable",
			[]string{`[["update","x",1]]`, `[["create","x",2]]`, read}, passes},
		{"a row that comes back", "strict-serializable", []string{written, `[["delete","x",null]]`, updated, read}, fails},
		{"deleted twice", "strong-snapshot-isolation", []string{written, notDeleted, deleted, deleted}, fails},
		{"deleted before and after the write", "snapshot-isolation", []string{written, notDeleted, deleted, deleted}, asks},
		{"deleted again in an old snapshot", "read-committed", []string{written, notDeleted, deleted, deleted}, passes},
		{"true after a delete that cannot tell", "strict-serializable",
			[]string{written, `[["delete","x",null]]`, deleted, read}, asks},
		{"a row from before the log, found late", "serializable",
			[]string{`[["w","y",1],["w","x",1]]`, `[["r","y",null],["update-existing","x",2]]`, `[["r","x",1]]`}, asks},
		{"deletes that always answer true", "strict-serializable", []string{written, deleted, deleted, read}, asks},
	} {
		r, err := trySerial(t, "rw-register", c.level, c.transactions...)
		got := fmt.Sprint(err)
		if err == nil {
			got = r.String()
		}
		if isPass := err == nil && r.Kind == pinyon.Consistent; isPass != (c.want == passes) || !strings.Contains(got, c.want) {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

func TestInitSaysThatARowIsMissing(t *testing.T) {
	const steps = `[["r","x",null],["update-existing","x",1]]`
	for initial, want := range map[string]string{
		`{}`: "wrong row count", `{"x":null}`: "wrong row count", `{"y":0}`: "'{}' for an empty table",
	} {
		text := `{"pinyon":"history","version":1,"model":"rw-register","initial":` + initial + "}\n" +
			`{"process":0,"f":"txn","in":` + steps + `,"out":` + steps + `,"invoke":0,"return":1,"outcome":"ok"}`
		r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Level: "serializable", Stdin: strings.NewReader(text)})
		got := fmt.Sprint(err)
		if err == nil {
			got = r.String()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %s, got %s", initial, want, got)
		}
	}
}

func TestStatementsThatMayHaveMissedTheirRows(t *testing.T) {
	const (
		written   = `[["w","x",1]]`
		filled    = `[["r","x",null],["update","x",1]]`
		refilled  = `[["r","x",null],["update","x",2]]`
		seenTwice = `[["r","x",1],["delete","x",null],["r","x",1]]`
		asks      = "[row-counts-missing]"
		fails     = "violat"
	)
	for _, c := range []struct {
		name, level  string
		transactions []string
		want         string
	}{
		{"a delete before the insert", "read-committed", []string{written, `[["delete","x",null],["r","x",1]]`}, asks},
		{"an acknowledged one", "read-committed", []string{written, `[["delete","x",true],["r","x",1]]`}, asks},
		{"true beside false", "read-committed", []string{written, `[["delete","y",false],["delete","x",true],["r","x",1]]`}, fails},
		{"a delete that found its row", "read-committed", []string{written, `[["delete-existing","x",null],["r","x",1]]`}, fails},
		{"a write of null", "read-committed", []string{written, `[["w","x",null],["r","x",1]]`}, fails},
		{"a row that appears in a snapshot", "snapshot-isolation", []string{written, `[["delete","x",null],["r","x",1]]`}, fails},
		{"a delete of its own row", "read-committed", []string{`[["w","x",1],["delete","x",null],["r","x",1]]`}, fails},
		{"another fault beside it", "read-committed", []string{written, `[["delete","x",null],["r","x",1]]`, `[["r","x",7]]`},
			"read x = 7"},
		{"a lost delete", "strong-snapshot-isolation", []string{written, `[["delete","x",null]]`, `[["r","x",1]]`}, fails},
		{"an update of no row", "strong-snapshot-isolation", []string{`[["update","x",1]]`, `[["r","x",null]]`}, asks},
		{"two updates of null", "snapshot-isolation", []string{filled, refilled}, asks},
		{"two updates of no row", "serializable",
			[]string{`[["read-missing","x",null],["update","x",1]]`, `[["read-missing","x",null],["update","x",2]]`}, asks},
		{"one of them is read", "snapshot-isolation", []string{filled, refilled, `[["r","x",2],["r","z",null]]`}, fails},
		{"one is read, and the other has a count", "snapshot-isolation",
			[]string{filled, `[["r","x",null],["update-existing","x",2]]`, `[["r","x",2]]`}, fails},
		{"one before an insert", "snapshot-isolation", []string{filled, `[["r","x",null],["w","x",2]]`, `[["r","x",2]]`}, asks},
		{"an update that is not seen", "read-committed",
			[]string{`[["update","x",1]]`, `[["update","x",2],["r","x",1]]`}, fails},
		{"an update of a row that it saw", "read-committed", []string{written, `[["r","x",1],["update","x",2],["r","x",1]]`}, fails},
		{"a delete of a row that it saw", "read-committed", []string{written, seenTwice}, fails},
		{"one of a row that it scanned", "read-committed",
			[]string{written, `[["scan",{},[["x",1]]],["delete","x",null],["r","x",1]]`}, fails},
		{"one of a row that another deletes", "read-committed", []string{written, `[["delete","x",null]]`, written, seenTwice}, asks},
		{"null before and after an update", "serializable", []string{`[["r","x",null],["update","x",1],["r","x",null]]`}, asks},
		{"updates of null beside an insert", "snapshot-isolation",
			[]string{filled, refilled, `[["create","y",1]]`}, asks},
		{"a lost update of a row", "strong-snapshot-isolation", []string{written, `[["update","x",2]]`, `[["r","x",1]]`}, fails},
		{"an update of a deleted row", "strong-snapshot-isolation",
			[]string{written, `[["delete-existing","x",null],["update","x",2]]`, `[["r","x",null]]`}, asks},
	} {
		r, err := trySerial(t, "rw-register", c.level, c.transactions...)
		got := fmt.Sprint(err)
		if err == nil {
			got = r.String()
		}
		if isViolation := err == nil && r.Kind == pinyon.Violation; isViolation == (c.want == asks) || !strings.Contains(got, c.want) {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

func TestNoLevelIsBlamedForADeleteThatMayHaveMissedItsRow(t *testing.T) {
	r := checkSerial(t, "rw-register", "all", `[["w","x",1]]`, `[["delete","x",null],["r","x",1]]`)
	for _, rung := range r.Report.Ladder.Rungs {
		isOpen := rung.Kind == pinyon.Unknown && strings.Contains(rung.Reason, "fails if each delete and update found its row")
		if rung.Level == "read-committed" && !isOpen || rung.Level == "serializable" && rung.Kind != pinyon.Violation {
			t.Errorf("got %+v", rung)
		}
	}
}

func TestDeletesOfARunCountTheirRows(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"rw-register","source":"pinyon run: kvtxn"}
{"process":0,"f":"txn","in":[["w","x",1]],"invoke":10,"return":15,"outcome":"ok"}
{"process":1,"f":"txn","in":[["delete","x",null],["r","x",null]],"out":[["delete","x",true],["r","x",1]],"invoke":5,"return":20,"outcome":"ok"}`
	r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Level: "read-committed", Stdin: strings.NewReader(text)})
	if err != nil || r.Kind != pinyon.Violation {
		t.Errorf("got %v, %v", r, err)
	}
}

func TestRowsThatNothingReadsTestNothing(t *testing.T) {
	const created, read = `[["create","x",1]]`, `[["r","y",null]]`
	for second, isTested := range map[string]bool{
		read:                          false,
		`[["update-existing","z",2]]`: false,
		`[["w","x",2]]`:               false,
		`[["update-existing","x",2]]`: true,
	} {
		r := checkSerial(t, "rw-register", "serializable", created, second, read)
		if isPass := r.Kind == pinyon.Consistent; isPass != isTested {
			t.Errorf("%s: %v", second, r)
		}
	}
}

func TestOutputSaysWhetherTheRowWasFound(t *testing.T) {
	for _, c := range []struct{ in, out, want string }{
		{`["update","x",2]`, `["update-existing","x",2]`, "consistent: "},
		{`["delete","x",null]`, `["delete-existing","x",null]`, "consistent: "},
		{`["update","y",2]`, `["read-missing","y",null]`, "consistent: "},
		{`["delete","y",null]`, `["read-missing","y",null]`, "consistent: "},
		{`["update","x",2]`, `["read-missing","x",null]`, "missed its write"},
		{`["insert","x",2]`, `["create","x",2]`, "duplicate insert"},
		{`["update","x",2]`, `["update-existing","x",3]`, "every write of the call"},
		{`["update","x",2]`, `["read-missing","y",null]`, "every write of the call"},
		{`["w","x",2]`, `["read-missing","x",null]`, "every write of the call"},
		{`["read-missing","x",7]`, `["read-missing","x",7]`, `"read-missing" has the value null`},
	} {
		const line = `{"process":0,"f":"txn","in":[%s],"out":[%s],"invoke":%d0,"return":%[3]d5,"outcome":"ok"}` + "\n"
		text := `{"pinyon":"history","version":1,"model":"rw-register"}` + "\n" +
			fmt.Sprintf(line, `["w","x",1]`, `["w","x",1]`, 1) + fmt.Sprintf(line, `["r","x",null]`, `["r","x",1]`, 2) +
			fmt.Sprintf(line, c.in, c.out, 3)
		r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Level: "strict-serializable", Stdin: strings.NewReader(text)})
		got := fmt.Sprint(err)
		if err == nil {
			got = r.String()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %s: want %s, got %s", c.in, c.out, c.want, got)
		}
	}
}

func TestWrongRowCountsAreCounted(t *testing.T) {
	text := `{"pinyon":"history","version":1,"model":"rw-register"}` + "\n"
	for i, steps := range []string{
		`[["read-missing","x",null],["update-existing","x",1]]`,
		`[["read-missing","y",null],["update-existing","y",1]]`,
		`[["r","z",7]]`,
	} {
		text += fmt.Sprintf(`{"process":0,"f":"txn","in":%s,"out":%[1]s,"invoke":%d0,"return":%[2]d5,"outcome":"ok"}`+"\n", steps, i+1)
	}
	r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Level: "serializable", Anomalies: true, Stdin: strings.NewReader(text)})
	if err != nil {
		t.Fatal(err)
	}
	census := r.Report.Census
	if !census.Complete || len(census.Classes) != 2 || fmt.Sprint(census.Classes[0]) != "{wrong row count  [[0] [1]]}" {
		t.Errorf("got %+v", census)
	}
}
