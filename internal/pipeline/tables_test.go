package pipeline_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/verify"
)

// tableCase is a CSV table, and what checking it must give.
type tableCase struct {
	name    string
	rows    string // separated by semicolons; ' stands for a quote, and | for a comma, within a cell
	mapping string // added to the mapping of the test
	options pinyon.Options
	want    string // a verdict, or "refused"
	says    string // a part of the report or the error
}

// tableKind is the header, mapping and default model that the cases of one test share.
type tableKind struct{ header, mapping, model string }

var (
	sqlLog       = tableKind{"session,op,key,value,result,status", "process=session,f=op,key=key,in=value,out=result,outcome=status", "rw-register"}
	timedSQLLog  = tableKind{"session,start,end,op,key,value,result,status", sqlLog.mapping + ",invoke=start,return=end", "rw-register"}
	callLog      = tableKind{timedSQLLog.header, timedSQLLog.mapping, "kv"}
	untimedCalls = tableKind{"session,op,key,value,ts", "process=session,f=op,key=key,in=value,out=value", "kv"}
	eventLog     = tableKind{"session,type,op,key,value,status", "process=session,type=type,f=op,key=key,in=value,out=value,outcome=status", "kv"}
)

// write saves the table of a case, and returns its path and the options with which to check it.
func (k tableKind) write(t *testing.T, c tableCase) (string, pinyon.Options) {
	text := k.header + "\n"
	for row := range strings.SplitSeq(c.rows, "; ") {
		cells := make([]string, strings.Count(k.header, ",")+1)
		for i, cell := range strings.Split(row, ",") {
			cells[i] = `"` + strings.NewReplacer("'", `""`, "|", ",").Replace(cell) + `"`
		}
		text += strings.Join(cells, ",") + "\n"
	}
	path := filepath.Join(t.TempDir(), "log.csv")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	o := c.options
	o.Model = cmp.Or(o.Model, k.model)
	o.Map = strings.TrimSuffix(k.mapping+","+c.mapping, ",")
	return path, o
}

func (k tableKind) check(t *testing.T, cases []tableCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			path, o := k.write(t, c)
			r, err := checkFileAllowing(t.Context(), path, o)
			got := "refused"
			report := fmt.Sprint(err)
			if err == nil {
				got = r.Kind.String()
				report = fmt.Sprint(r.String(), r.Report.Verdict.Warnings())
			}
			if got != c.want || !strings.Contains(report, c.says) {
				t.Errorf("got %s, want %s with %q:\n%s", got, c.want, c.says, report)
			}
		})
	}
}

func atLevel(level string) pinyon.Options { return pinyon.Options{Level: level} }

func initially(text string) pinyon.Options {
	return pinyon.Options{Init: history.Literal(text).Value()}
}

func TestRangesAreNeverKeys(t *testing.T) {
	const room = "{'prefix':'room/'}"
	booking := func(result string) string {
		return fmt.Sprintf("1,begin; 2,begin; 1,select,%s,,%s; 2,select,%[1]s,,%[2]s; 1,insert,room/a,1; 2,insert,room/b,2; 1,commit; 2,commit", room, result)
	}
	sqlLog.check(t, []tableCase{
		{name: "empty cell", rows: booking(""), want: "violation", says: "phantom"},
		{name: "null", rows: booking("null"), want: "violation", says: "phantom"},
		{name: "tag", rows: booking("SELECT 0"), want: "violation", says: "phantom"},
		{name: "count", rows: booking("0"), want: "refused", says: ":4: the result of a range must be its rows"},
		{name: "delete", rows: "1,insert,room/a,1; 1,delete," + room, want: "refused", says: ":3: this delete has the range"},
		{name: "update", rows: "1,update," + room + ",5,UPDATE 0", want: "refused", says: ":2: this update has the range"},
		{name: "unknown bounds", rows: "1,select,{'gte':1}", want: "refused", says: "gte"},
		{name: "wildcard", rows: "1,insert,room/a,1; 1,delete,room/%; 1,select,room/a,,1", want: "refused", says: ":3: the key room/%"},
		{name: "comparison", rows: "1,insert,5,1; 1,select,id > 3", want: "refused", says: "looks like a range"},
		{name: "condition beside a key", rows: "1,insert,a,1; 1,select,a,value > 3", want: "refused", says: ":3: this read has the input"},
		{name: "a real key with a star", rows: "1,insert,a*,1; 1,insert,ab,2; 1,select,a*,,1", want: "consistent"},
	})
	callLog.check(t, []tableCase{
		{name: "kv object", rows: "1,0,1,put,room/a,1; 1,2,3,delete," + room + "; 1,4,5,get,room/a,,1", want: "refused", says: ":3: the key"},
		{name: "kv wildcard", rows: "1,0,1,put,room/a,1; 1,2,3,del,room/*; 1,4,5,get,room/a,,1", want: "refused", says: ":3: the key"},
		{name: "kv put", rows: "1,0,1,put," + room + ",1; 1,4,5,get,room/a", want: "refused", says: ":2: the key"},
		{name: "kv bounds", rows: "1,0,1,put,5,1; 1,2,3,delete,{'start':1|'end':9}; 1,4,5,get,5,,1", want: "refused", says: ":3: the key"},
		{name: "kv scan", rows: "1,0,1,put,room/a,1; 1,2,3,put,b,2; 1,4,5,scan," + room + ",,[['room/a'|1]]", want: "consistent"},
		{name: "kv composite key", rows: "1,0,1,put,{'id':1},1; 1,2,3,get,{'id':1},,1", want: "consistent"},
	})
}

func TestGrammarOfStatements(t *testing.T) {
	counters := pinyon.Options{Model: "txn-counter", Level: "strong-session-snapshot-isolation"}
	sqlLog.check(t, []tableCase{
		{name: "count", rows: "1,insert,x,640; 1,select count(*),x,,1", want: "refused", says: ":3:"},
		{name: "skip locked", rows: "1,insert,x,6; 1,select for update skip locked,x", want: "refused", says: ":3:"},
		{name: "unknown verb", rows: "1,truncate; 1,select,x", want: "refused", says: ":2:"},
		{name: "locking read", rows: "1,INSERT INTO,x,6; 1,SELECT FOR SHARE,x,,6", want: "consistent"},
		{name: "0 rows for the value 0", rows: "1,insert,x,5,1; 1,insert,x,0,0; 1,select,x,,5", want: "consistent"},
		{name: "5 rows for the value 5", rows: "1,insert,x,5,5", want: "refused", says: "does not say whether"},
		{name: "update to 0", rows: "1,update,x,0,0", want: "refused", says: "may or may not"},
		{name: "false for the value false", rows: "1,insert,x,false,false", want: "refused", says: "may or may not"},
		{name: "several rows", rows: "1,delete,x,,DELETE 3", want: "refused", says: "changed 3 rows"},
		{name: "another tag", rows: "1,insert,x,1,DELETE 1", want: "refused", says: "another statement"},
		{name: "idle upsert", rows: "1,upsert,x,1; 1,upsert,x,2,INSERT 0 0; 1,select,x,,1", want: "consistent"},
		{name: "error of a commit", rows: "1,begin; 1,upsert,x,1; 1,commit,,,ERROR: 40001", want: "refused", says: ":4:"},
		{name: "error of a select", rows: "1,select,x,,ERROR: deadlock", want: "refused", says: "outcome="},
		{name: "tag of a select", rows: "1,insert,x,1; 1,select,x,,SELECT 1", want: "refused", says: "only counts rows"},
		{name: "refused by status", rows: "1,insert,x,1,,200; 2,insert,x,2,,409; 2,select,x,,1,200", mapping: "ok=200|409", want: "consistent"},
		{name: "add", rows: "1,begin; 2,begin; 1,add,n,1; 2,add,n,1; 1,commit; 2,commit; 1,select,n,,1; 2,select,n,,1", options: counters, want: "violation"},
		{name: "idle add", rows: "1,add,n,1,UPDATE 1; 1,add,n,1,UPDATE 0; 1,select,n,,1", options: counters, want: "consistent"},
	})
}

func TestKnownResultsInPendingTransactions(t *testing.T) {
	const rowVanishes = "; 2,insert,x,1; 2,select,x"
	// Session 3 sees the pending transaction's write of y, but not its delete of the row that it had inserted itself.
	fractured := func(result string) string {
		return "3,insert,x,1; 1,begin; 1,delete,x,," + result + "; 1,upsert,y,1; 1,commit,,,,timeout; " +
			"3,select,y; 3,begin; 3,select,y,,1; 3,select,x,,1; 3,commit"
	}
	sqlLog.check(t, []tableCase{
		{name: "idle delete", rows: "1,begin; 1,delete,x,,DELETE 0; 1,commit,,,,timeout" + rowVanishes, want: "violation"},
		{name: "idle delete without a commit", rows: "1,begin; 1,delete,x,,false; 3,begin; 3,commit" + rowVanishes, want: "violation"},
		{name: "idle delete that commits by itself", rows: "1,delete,x,,DELETE 0,timeout" + rowVanishes, want: "violation"},
		{name: "delete", rows: "1,begin; 1,delete,x,,DELETE 1; 1,commit,,,,timeout" + rowVanishes, want: "consistent"},
		{name: "idle update", rows: "1,begin; 1,update,x,7,UPDATE 0; 1,commit,,,,timeout; 2,select,x,,7", want: "violation"},
		{name: "delete that may have missed its row", rows: fractured(""), options: atLevel("strong-session-transactional-prefix"), want: "consistent"},
		{name: "delete that found its row", rows: fractured("DELETE 1"), options: atLevel("strong-session-transactional-prefix"), want: "violation"},
	})
}

func TestConditionalUpdates(t *testing.T) {
	const refused = "1,insert,x,1; 1,update,x,2,UPDATE 0; 1,select,x,,1"
	sqlLog.check(t, []tableCase{
		{name: "plain update", rows: refused, want: "violation", says: "op.update=update-if"},
		{name: "renamed", rows: refused, mapping: "op.update=update-if", want: "consistent"},
		{name: "refusal with a reason", rows: "1,insert,x,1; 1,update,x,2,412; 1,select,x,,1", want: "consistent"},
		{name: "a refused write is no write", rows: "1,insert,x,1; 1,update if,x,2,0; 1,select,x,,2", want: "violation"},
		{name: "delete", rows: "1,insert,x,1; 1,delete if,x,,DELETE 0; 1,select,x,,1", want: "consistent"},
		{name: "cas", rows: "1,insert,x,1; 1,cas,x,[1|2],UPDATE 1; 2,cas,x,[1|3],UPDATE 0", want: "consistent"},
		{name: "cas won twice", rows: "1,insert,x,1; 1,cas,x,[1|2],UPDATE 1; 2,cas,x,[1|3],UPDATE 1", want: "violation"},
	})
}

func TestRowsAreCreatedOnce(t *testing.T) {
	const twice = "1,insert,x,1; 2,insert,x,2"
	const read = "; 2,select,x,,2"
	const deletedLater = twice + "; 1,delete,x,,DELETE 1; 2,delete,x,,DELETE 1; 2,select,x"
	sqlLog.check(t, []tableCase{
		{name: "twice", rows: twice, want: "violation", says: "op.insert=upsert"},
		{name: "weakest level", rows: twice, options: atLevel("read-uncommitted"), want: "violation", says: "duplicate insert"},
		{name: "level without one order", rows: twice, options: atLevel("causal"), want: "violation"},
		{name: "all levels", rows: twice, options: atLevel("all"), want: "violation", says: "strongest levels that hold: none"},
		{name: "overwriting store", rows: "1,insert into,x,1; 2,insert,x,2,INSERT 0 1" + read, mapping: "op.insert=upsert", want: "consistent"},
		{name: "upsert", rows: "1,upsert,x,1; 2,replace,x,2" + read, want: "consistent"},
		{name: "delete", rows: twice + "; 3,delete,x" + read, want: "consistent"},
		{name: "pending delete", rows: twice + "; 3,delete,x,,,timeout" + read, want: "consistent"},
		{name: "failed delete", rows: twice + "; 3,delete,x,,,fail" + read, want: "violation"},
		{name: "idle delete", rows: twice + "; 3,delete,x,,DELETE 0" + read, want: "violation"},
		{name: "pending insert", rows: "1,insert,x,1,,timeout; 2,insert,x,2" + read, want: "consistent"},
		{name: "pending insert of another key", rows: "3,insert,y,1,,timeout; 4,insert,y,2; " + twice + read, want: "violation", says: "key x"},
		{name: "rolled back insert", rows: "1,begin; 1,insert,x,1; 1,rollback; 2,insert,x,2" + read, want: "consistent"},
		{name: "three and one", rows: twice + "; 3,delete,x; 4,insert,x,3", want: "violation", says: "only 1 delete"},
		{name: "one transaction", rows: "1,begin; 1,insert,x,1; 1,insert,x,2; 1,delete,x; 1,commit", want: "violation", says: "in their session"},
		{name: "replaced in a transaction", rows: "2,begin; 2,insert,x,1; 2,delete,x; 2,insert,x,2; 2,commit" + read, want: "consistent"},
		{name: "initial row", rows: "1,insert,x,1", options: initially(`{"x":0}`), want: "violation", says: "from the start"},
		{name: "initial row deleted", rows: "1,delete,x; 2,insert,x,2" + read, options: initially(`{"x":0}`), want: "consistent"},
		{name: "initial value of all keys", rows: "2,insert,x,2" + read, options: initially("0"), want: "consistent"},
		{name: "no times", rows: deletedLater, want: "consistent", says: "--order file"},
		{name: "order of the rows", rows: deletedLater, options: pinyon.Options{Order: "file"}, want: "violation"},
	})
	skewed := pinyon.Options{ClockError: new(7 * time.Nanosecond)}
	const late = "1,0,1,insert,x,1; 2,2,3,insert,x,2; 3,10,11,delete,x; 3,12,13,select,x"
	timedSQLLog.check(t, []tableCase{
		{name: "late delete", rows: late, options: atLevel("read-committed"), want: "violation", says: "in real time"},
		{name: "late within the clock error", rows: late + ",,2", options: skewed, want: "consistent"},
		{name: "the second row is gone too", rows: late, options: skewed, want: "violation", says: "wrong row count"},
		{name: "early delete", rows: "3,0,1,delete,x; 1,2,3,insert,x,1; 2,4,5,insert,x,2", want: "violation"},
		{name: "overlapping delete", rows: "1,0,1,insert,x,1; 2,2,4,insert,x,2; 3,4,5,delete,x; 3,6,7,select,x,,2", want: "consistent"},
	})
}

func TestDuplicateInsertSurvivesConversion(t *testing.T) {
	path, o := sqlLog.write(t, tableCase{rows: "1,insert,x,1; 2,insert,x,2; 2,select,x,,2"})
	h, _, err := pinyon.ReadFile(t.Context(), path, o)
	if err != nil {
		t.Fatal(err)
	}
	var native strings.Builder
	if err := history.WriteNative(&native, h); err != nil {
		t.Fatal(err)
	}
	// In other formats, the step "insert" is a blind write.
	for verb, want := range map[string]pinyon.Kind{"create": pinyon.Violation, "insert": pinyon.Consistent} {
		text := strings.ReplaceAll(native.String(), "create", verb)
		for _, model := range []string{"rw-register", "other=kv, *=rw-register"} {
			r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{Model: model, Level: "serializable", Stdin: strings.NewReader(text)})
			if err != nil || r.Kind != want {
				t.Errorf("%s under %s: got %v, error %v; want %v", verb, model, r, err, want)
			}
		}
	}
}

func TestDuplicateInsertIsVerified(t *testing.T) {
	for _, level := range []string{"read-committed", "strong-session-serializable", "causal"} {
		path, o := sqlLog.write(t, tableCase{rows: "1,insert,x,1; 2,insert,x,2; 2,select,x,,2", options: atLevel(level)})
		r, err := checkFileAllowing(t.Context(), path, o)
		if err != nil {
			t.Fatal(err)
		}
		proof, err := r.Proof()
		if err != nil {
			t.Fatal(err)
		}
		for verdict, want := range map[string]verify.Answer{"violation": verify.Accepted, "consistent": verify.Refused} {
			proof.Verdict = verdict
			var text strings.Builder
			if err := verify.WriteFile(&text, proof); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path+".proof", []byte(text.String()), 0o644); err != nil {
				t.Fatal(err)
			}
			got, _, err := pinyon.VerifyFile(t.Context(), path, path+".proof", pinyon.Options{Map: o.Map})
			if err != nil || got.Answer != want {
				t.Errorf("%s at %s: got %v, error %v; want %v", verdict, level, got, err, want)
			}
		}
	}
}

func TestTextStaysText(t *testing.T) {
	overwritten := func(old, new string) string {
		return fmt.Sprintf("1,0,1,put,k,%s; 1,2,3,put,k,%s; 2,4,5,get,k,,%[1]s", old, new)
	}
	var cases []tableCase
	for _, pair := range [][2]string{
		{"3.1", "3.10"}, {"3.10", "3.1"}, {"1e3", "1000.0"}, {"12e3", "12E3"}, {"0e123", "0e456"}, {"7", "007"}, {"7", "+7"},
		{"0", "-0"}, {"0.0", "-0.0"}, {"12345678901234567890123", "12345678901234567890124"}, {"[3.1|1]", "[3.10|1]"},
	} {
		keys := fmt.Sprintf("1,0,1,put,%s,a; 1,2,3,put,%s,b; 2,4,5,get,%[1]s,,a", pair[0], pair[1])
		processes := fmt.Sprintf("%s,0,9,put,k,a; %s,1,8,get,k,,a", pair[0], pair[1])
		cases = append(cases,
			tableCase{name: "values " + pair[1], rows: overwritten(pair[0], pair[1]), want: "violation"},
			tableCase{name: "keys " + pair[1], rows: keys, want: "consistent"},
			tableCase{name: "processes " + pair[1], rows: processes, want: "consistent"})
	}
	equal := pinyon.Options{Numeric: "equal"}
	callLog.check(t, append(cases, []tableCase{
		{name: "says so", rows: overwritten("3.1", "3.10"), want: "violation", says: "read as strings"},
		{name: "reformatted", rows: "1,0,1,put,k,1.50; 1,2,3,get,k,,1.5", want: "refused", says: "--numeric equal"},
		{name: "reformatted numbers", rows: "1,0,1,put,k,1.50; 1,2,3,get,k,,1.5", options: equal, want: "consistent"},
		{name: "merged on request", rows: overwritten("3.1", "3.10"), options: equal, want: "consistent", says: "can hide a violation"},
		{name: "one spelling", rows: "1,0,1,get,k,,1.50", options: initially("1.5"), want: "consistent"},
	}...))
	sqlLog.check(t, []tableCase{
		{name: "rows of a scan", rows: "1,insert,a,3.1; 1,insert,b,3.10; 1,select,{},,[['a'|3.1]|['b'|3.10]]", want: "consistent"},
		{name: "transaction ids", rows: "1,upsert,x,1,,3.1; 1,upsert,x,2,,3.10; 2,select,x,,1,3.2", mapping: "txn=status,ok=3.1|3.10|3.2", want: "consistent"},
	})
}

func TestStatusesThatAreAnswers(t *testing.T) {
	const lost = "1,0,1,put,k,a,,200; 1,2,3,get,k,,,404"
	const lostRace = "1,0,1,put,k,a,,200; 1,2,3,cas,k,[a|b],,200; "
	swaps := strings.NewReplacer("[a|b]", "['a'|'b']", "[a|c]", "['a'|'c']", "[b|c]", "['b'|'c']").Replace
	callLog.check(t, []tableCase{
		{name: "404 is ok", rows: lost, mapping: "ok=200|404", want: "violation"},
		{name: "404 is fail", rows: lost, mapping: "ok=200,fail=404", want: "violation"},
		{name: "404 is info", rows: lost, mapping: "ok=200,info=404", want: "vacuous", says: "a lost value would pass"},
		{name: "404 is not mapped", rows: lost, mapping: "ok=200", want: "refused", says: "add it to ok="},
		{name: "404 with a body", rows: "1,0,1,get,k,,no such object,NoSuchKey", mapping: "fail=NoSuchKey", want: "consistent"},
		{name: "404 of a delete", rows: "1,0,1,put,k,a,,200; 1,2,3,delete,k,,,404", mapping: "ok=200,fail=404", want: "violation"},
		{name: "412 is ok", rows: swaps(lostRace + "2,4,5,cas,k,[a|c],,412"), mapping: "ok=200|412", want: "consistent"},
		{name: "412 is wrong", rows: swaps(lostRace + "2,4,5,cas,k,[b|c],,412"), mapping: "ok=200,fail=412", want: "violation"},
		{name: "409 may be a collision", rows: swaps(lostRace + "2,4,5,cas,k,[b|c],,409"), mapping: "ok=200,fail=409", want: "consistent"},
		{name: "412 of a plain put", rows: "1,0,1,put,k,a,,412", mapping: "ok=412", want: "refused", says: "412"},
		{name: "0 is success", rows: swaps("1,0,1,put,k,a,,0; 1,2,3,cas,k,[a|b],,0; 1,4,5,get,k,,b,0"), mapping: "ok=0", want: "consistent"},
		{name: "409 of a lock", rows: "1,0,1,acquire,k,,,200; 2,2,3,acquire,k,,,409", mapping: "ok=200|409",
			options: pinyon.Options{Model: "mutex"}, want: "consistent"},
	})
	eventLog.check(t, []tableCase{
		{name: "events", rows: "1,start,put,k,a; 1,end,,,,200; 1,start,get,k; 1,end,,,,404", mapping: "ok=200,fail=404", want: "violation"},
		{name: "status as the type", rows: "1,start,put,k,a; 1,200; 1,start,get,k; 1,404", mapping: "ok=200,fail=404", want: "violation"},
	})
}

func TestTablesWithoutIntervals(t *testing.T) {
	const missedOwn = "1,put,k,a,1; 1,put,k,b,2; 1,get,k,a,3"
	const missedOther = "1,put,k,a,1; 1,put,k,b,2; 2,get,k,a,3"
	untimedCalls.check(t, []tableCase{
		{name: "no times", rows: missedOwn, options: atLevel("session"), want: "violation"},
		{name: "one time", rows: missedOwn, mapping: "time=ts", options: atLevel("session"), want: "violation"},
		{name: "only calls", rows: missedOwn, mapping: "invoke=ts", options: atLevel("session"), want: "violation"},
		{name: "real time is not invented", rows: missedOther, mapping: "time=ts", options: atLevel("linearizable"), want: "vacuous"},
		{name: "nor by one column for both", rows: missedOther, mapping: "invoke=ts,return=ts", options: atLevel("linearizable"), want: "vacuous"},
		{name: "order of the rows", rows: missedOther, options: pinyon.Options{Order: "file"}, want: "violation"},
		{name: "latest first", rows: "1,get,k,b,2; 1,put,k,b,2; 1,put,k,a,1", mapping: "time=ts", want: "consistent"},
		{name: "unsorted", rows: "1,put,k,b,2; 1,put,k,a,1; 1,get,k,b,3", mapping: "time=ts", want: "consistent", says: "line 3 has an earlier time"},
		{name: "missing time", rows: "1,put,k,a", mapping: "time=ts", want: "refused", says: "no time"},
		{name: "analysis", rows: "1,add,k,1; 2,read,k,0", options: pinyon.Options{Model: "counter-bounds"}, want: "vacuous"},
		{name: "statements", rows: "1,commit,,,3; 1,select,x,1,2; 1,insert,x,1,2; 1,begin,,,1", mapping: "time=ts",
			options: pinyon.Options{Model: "rw-register"}, want: "consistent"},
	})
}

func TestLogWithoutCommitsWarns(t *testing.T) {
	const warning = "the log has no commit, so the transaction that begins on line 2"
	level := pinyon.Options{Level: "read-committed"}
	sqlLog.check(t, []tableCase{
		{name: "pass", rows: "a,begin,,,,ok; a,upsert,x,1,,ok; b,select,x,,1,ok", options: level, want: "consistent", says: "warning: "},
		{name: "violation", rows: "a,begin,,,,ok; a,upsert,x,1,,ok; a,select,x,,2,ok", options: level, want: "violation", says: warning},
	})
}
