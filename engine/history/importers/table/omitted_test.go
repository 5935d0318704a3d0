package table_test

import (
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

func TestAMappingIsHeldAgainstTheNamesOfItsColumns(t *testing.T) {
	table := func(column, first, second string) string {
		return "op,v,s,e," + column + "\nput,1,0,1," + first + "\nput,2,2,3," + second + "\n"
	}
	const none = "put(2) ok @2..3\n(end)"
	nested := `{"op":"put","v":1,"s":0,"e":1}` + "\n" + `{"op":"put","v":2,"s":2,"e":3,"reply2":{"Status":"BUSY"}}` + "\n"
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"a timeout", "unit=ns", table("status", "OK", "TIMEOUT"), "line 3 counts as ok, but has TIMEOUT in the column status"},
		{"an unknown status", "unit=ns", table("Outcome", "OK", "7"), "has 7 in the column Outcome"},
		{"a nested status", "unit=ns", nested, "has BUSY in the column reply2.Status"},
		{"an error", "unit=ns", table("error", "", "reset"), "has reset in the column error"},
		{"although all others are unused", "unused=*", table("status", "OK", "FAIL"), "has FAIL in the column status"},
		{"a key", "unit=ns", table("key", "x", "y"), "leaves out the column key, which has y on line 3; add key=key, or unused=key"},
		{"not one key", "unit=ns", table("key", "x", "x"), none},
		{"not successes", "unit=ns", table("status", "OK", "200"), none},
		{"not a column that is unused", "unused=status", table("status", "OK", "TIMEOUT"), none},
		{"not another name", "unit=ns", table("mood", "OK", "TIMEOUT"), none},
	})
	checkTableCases(t, "f=op,invoke=s,return=e", []tableCase{
		{"values", "unit=ns", "op,value,s,e\nput,1,0,1\nget,2,2,3\n", "add in=value,out=value, or unused=value"},
	})
}

func TestATimeHasTheUnitThatItsNameSays(t *testing.T) {
	const log = "op,v,start_us,end_us,latency_ms\nput,1,5,7,2\n"
	const refusal = "the name of the column latency_ms says that its unit is ms"
	checkTableCases(t, "f=op,in=v,out=v,invoke=start_us", []tableCase{
		{"not that of the others", "took=latency_ms,unit=us", log, refusal},
		{"not nanoseconds", "took=latency_ms,unit.invoke=us", log, refusal},
		{"nor one for all that contradicts it", "return=end_us,unit=ms", log, "add unit.invoke=us"},
		{"its own", "took=latency_ms,unit=us,unit.took=ms", log, "ok @5000..2005000"},
		{"unless the user says otherwise", "took=latency_ms,unit=us,unit.took=us", log, "ok @5000..7000"},
		{"or all are scaled alike", "return=end_us", log, "ok @5..7"},
	})
}

func TestOnlyTheUserSaysThatAnErrorHadNoEffect(t *testing.T) {
	for _, c := range []struct {
		mapping, row string
		isInDoubt    bool
	}{
		{"outcome=st", "put,1,ERROR,", true},
		{"outcome=st", "put,1,false,", true},
		{"outcome=st,error=error", "put,1,FAIL,timeout", true},
		{"outcome=st", "put,1,FAIL,timeout", true},
		{"outcome=st,error=error", "setnx,1,false,timeout", true},
		{"outcome=st", "put,1,fail,", false},
		{"outcome=st", "setnx,1,false,", false},
		{"outcome=st", "get,,ERROR,", false},
		{"outcome=st,error=error,fail=ERROR", "put,1,ERROR,timeout", false},
		{"outcome=st,info=*", "put,1,ERROR,", false},
	} {
		h, report, err := load("op,v,st,error,s,e\n"+c.row+",0,1\n", importers.Options{Map: "f=op,in=v,out=v,invoke=s,return=e," + c.mapping})
		if err != nil {
			t.Fatal(err)
		}
		doubts := strings.Join(report.Doubts(remark.ColumnGuessed, spec.Violation).Texts(), "\n")
		isPending := h.Outcome(0) == history.Info
		if strings.Contains(doubts, "counts as certainly failed") != c.isInDoubt || isPending != strings.Contains(c.mapping, "*") {
			t.Errorf("%s with %s is %v, and the doubts are %q", c.row, c.mapping, h.Outcome(0), doubts)
		}
	}
}

func TestNoCellIsChangedOrGivenToAnotherCall(t *testing.T) {
	const row = "op,v,s,e\n\r\nput,CELL,0,1\n"
	with := func(cell string) string { return strings.Replace(row, "CELL", cell, 1) }
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"a space inside quotes", "unit=ns", with(`"a "`), `put("a ")`},
		{"a line break", "unit=ns", with("\"a\n\""), `put("a\n")`},
		{"a number with a space", "unit=ns", with(` " 1"`), `put(" 1")`},
		{"after a cell of two lines", "unit=ns", "note,op,v,s,e\n\"a\nb\",put,\"c \",0,1\n", `put("c ")`},
		{"not a space outside quotes", "unit=ns", with("a "), `put("a")`},
		{"nor one around a list", "unit=ns", with(`"[1] "`), `put([1])`},
		{"two lists of rows", "rows=a,rows=b", `{"a":[],"b":[]}`, `"rows" appears twice; join the lists`},
		{"two headers", "header=op+v+s+e,header=op+v+e+s", "put,1,0,1\n", `"header" appears twice`},
		{"a poll's result as its offset", "out.poll=s+v", "op,v,s,e\npoll,4,0,1\n", "the poll on line 2 takes its input from"},
		{"the one cell of a swap", "unit=ns", "op,v,s,e\nswap,4,0,1\n", "add in.swap=v"},
		{"not if the mapping says so", "in.swap=v", "op,v,s,e\nswap,4,0,1\n", "swap(4) ok @0..1\n(end)"},
	})
	const pairs = "ty,id,c,op,v,t\ncall,1,ann,get,,0\ncall,1,bob,get,,1\nend,1,ann,,7,2\n"
	checkTableCases(t, "type=ty,process=c,f=op,in=v,out=v,time=t", []tableCase{
		{"an id of two clients", "pair=id", pairs, "another client's request on line 2 has the same id"},
		{"an id for each client", "pair=c+id", pairs, "ann get() = 7 ok"},
	})
}

func TestOtherRowsAmongEvents(t *testing.T) {
	const log = "ty,id,c,op,v,t,msg\ninvoke,1,a,put,1,10,\ninfo,,,,,15,promoted b\nok,1,a,,,20,\n" +
		"invoke,2,a,ping,,30,\nok,2,a,,,40,\n"
	const mapping = "type=ty,process=c,f=op,in=v,out=v,time=t,"
	for _, more := range []string{"skip=ping,fault=msg", "pair=id,skip=ping,fault=msg", "skip=|ping", "pair=id,skip=|ping"} {
		h, report, err := load(log, importers.Options{Map: mapping + more})
		if err != nil || h.Len() != 1 || h.Return(0) != 20 {
			t.Fatalf("with %s, got %v and the error %v", more, h, err)
		}
		hasFault := len(h.Notes) == 1 && h.Notes[0].Name == "fault: promoted b" && h.Notes[0].From == 15
		isInDoubt := len(report.Doubts(remark.LinesSkipped, spec.Consistent)) > 0
		if wantsFault := strings.Contains(more, "fault"); hasFault != wantsFault || isInDoubt == wantsFault {
			t.Errorf("with %s, the notes are %v and the remarks %v", more, h.Notes, report.Remarks)
		}
	}
	checkTableCases(t, mapping+"skip=ping", []tableCase{
		{"a fault without a time", "fault=msg", strings.Replace(log, "15", "", 1), "the fault promoted b has no time"},
		{"a skipped row without an id", "pair=id,fault=msg", log + "invoke,,a,ping,,50,\n", "put(1) ok @10..20\nnote"},
		{"the type ok beside the status 200", "outcome=msg,ok=200", "ty,c,op,v,t,msg\ninvoke,a,put,1,0,\nok,a,,,1,200\n", "put(1) ok"},
	})
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"a row with a value is no fault", "fault=msg", "op,v,s,e,msg\n,7,0,1,slow\n", "the row names no operation"},
		{"unless that is its text", "fault=v", "op,v,s,e\nput,1,0,1\n,killed b,2,\n", "killed b"},
	})
	_, report, err := load(log, importers.Options{Map: mapping + "skip=ping,fault=msg", Order: "file"})
	if err != nil || report.Dropped["a fault, since the operations are not ordered by time"] != 1 {
		t.Errorf("got %v and the error %v", report, err)
	}
}

func TestALogWithoutErrorsTakesTheMappingForErrors(t *testing.T) {
	const log = `{"op":"put","v":1,"s":0,"e":1,"code":"fine"}` + "\n"
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"a column of errors", "outcome=err,fail=ECONNREFUSED,info=*", log, "put(1) ok"},
		{"not a column of successes", "outcome=state,ok=done,info=*", log, `no row has "state"`},
		{"not a misspelt one", "outcome=cod,info=*", log, `no row has "cod"`},
		{"not if the word is elsewhere", "outcome=err,info=fine", log, `no row has "err"`},
	})
	with := func(first, second string) string {
		return `{"op":"put","v":1,"s":0,"e":1` + first + "}\n" + `{"op":"put","v":2,"s":2,"e":3` + second + "}\n"
	}
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e,outcome=err", []tableCase{
		{"not if errors have another name", "info=*", with("", `,"why":"reset"`), "but some rows have why; map that"},
		{"nor if that is otherwise null", "info=*", with(`,"why":null`, `,"why":"reset"`), "add unused=why"},
		{"nor if it is nested", "info=*", with(`,"r":{"n":1}`, `,"r":{"n":2,"why":"reset"}`), "add unused=r.why"},
		{"unless it is unused", "info=*,unused=why", with("", `,"why":"slow"`), "put(2) ok"},
	})
}

func TestOneAnswerSettlesTheHolesOfAllColumns(t *testing.T) {
	const log = "op,v,s,e,zone,st\nput,1,0,1,east,BUSY\n"
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"columns", "?=zone,?=st,unused=*", log, "put(1) ok"},
		{"not without that answer", "?=zone", log, "the mapping has the hole ?=zone"},
		{"not a status", "outcome=st,?=BUSY,unused=*", log, "the hole ?=BUSY is about no column"},
	})
}

func TestAShortenedCellShowsNoPassword(t *testing.T) {
	const log = "op,v,s,e,error\nput,1,0,1,could not connect to postgres://app:Zq7vKx93mTr4Lw8pAAAAAAAA@db.invalid/shop\n"
	const hidden = "could not connect to postgres://db.invalid"
	checkTableCases(t, "f=op,in=v,out=v,invoke=s,return=e", []tableCase{
		{"a mapped cell", "error=error", log, hidden},
		{"a cell that is left out", "unit=ns", log, hidden},
	})
}

func TestAKeyBesideAStatementIsNotIgnoredInSilence(t *testing.T) {
	_, report, err := load("cmd,db,r,s,e\nGET x,p,1,0,1\n", importers.Options{Map: "statement=cmd,key=db,out=r,invoke=s,return=e"})
	if err != nil || !strings.Contains(strings.Join(report.Remarks.Texts(), "\n"), "statement= takes the place of key=") {
		t.Errorf("got %v and the error %v", report, err)
	}
}
