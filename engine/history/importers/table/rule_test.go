package table_test

import (
	"strings"
	"testing"

	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/compare"
)

func TestASharedCellThatMayBeEitherIsInDoubt(t *testing.T) {
	const (
		log   = "op,k,v,r,st,s,e\nincr,x,5,,ok,0,1\n"
		doubt = "incr x(5) ok @0..1\nthe value of the incr on line 2 is read as its amount, but it may be the new count"
	)
	checkTableCases(t, "f=op,key=k,in=v,out=v,outcome=st,invoke=s,return=e", []tableCase{
		{"in the only column", "unit=ns", log, doubt},
		{"beside a column for reads", "out.get=r", log + "get,x,,5,ok,2,3\n", "is read as its amount"},
		{"if it is 1", "unit=ns", "op,k,v,st,s,e\nincr,x,1,ok,0,1\n", "is read as its amount"},
		{"under the name that the file has", "op.down=decr", "op,k,v,st,s,e\nDOWN,x,1,ok,0,1\n", "add op.down=decr-by"},
		{"as an input", "in.incr=v", log, "incr x(5) ok @0..1\n(end)"},
		{"as an output", "out.incr=v", log, "incr x() = 5 ok @0..1\n(end)"},
		{"as an amount", "op.incr=incr-by", log, "incr-by x(5) ok @0..1\n(end)"},
		{"as a count", "op.incr=increment-and-get", log, "increment-and-get x() = 5 ok @0..1\n(end)"},
		{"not if it is empty", "unit=ns", "op,k,v,st,s,e\nincr,x,,ok,0,1\n", "incr x() ok @0..1\n(end)"},
		{"not without a reply", "unit=ns", "op,k,v,st,s,e\nincr,x,5,timeout,0,\n", "incr x(5) info @0\n(end)"},
	})
}

func TestAValueBesideAMissIsInDoubt(t *testing.T) {
	const doubt = `is taken to have found nothing, but it has the value "ghost"`
	row := func(op, status string) string { return "op,k,v,r,st,s,e\n" + op + ",x,,ghost," + status + ",0,1\n" }
	checkTableCases(t, "f=op,key=k,in=v,out=r,invoke=s,return=e", []tableCase{
		{"a known status", "outcome=st,ok=404", row("get", "404"), doubt},
		{"one that is mapped to fail", "outcome=st,fail=404", row("get", "404"), doubt},
		{"a status for all operations", "outcome=st,missing=GONE", row("get", "GONE"), doubt},
		{"a status for one", "outcome=st,missing.get=GONE", row("get", "GONE"), doubt},
		{"an error", "error=st", row("get", "NoSuchKey"), doubt},
		{"a flag", "found=st", row("get", "false"), doubt},
		{"a write", "outcome=st,missing.swap=GONE", row("swap", "GONE"), doubt},
		{"a delete", "outcome=st,ok=404", row("delete", "404"), `has the result "ghost" beside a status that means "missing"`},
		{"not a word for null", "outcome=st,ok=404,nil=ghost", row("get", "404"), "get x() = null ok @0..1\n(end)"},
	})
	events := func(op string) string { return "c,ty,op,k,v,st,t\na,call,get,x,,,0\na,end," + op + ",x,ghost,GONE,1\n" }
	checkTableCases(t, "process=c,type=ty,f=op,key=k", []tableCase{
		{"events", "in=v,out=v,outcome=st,time=t,missing.get=GONE", events("get"), doubt},
		{"an end without a name", "in=v,out=v,outcome=st,time=t,missing=GONE", events(""), doubt},
		{"pairs", "pair=c,out=answer.v,outcome=answer.st,invoke=t,return=answer.t,missing.get=GONE", events(""), doubt},
	})
}

func TestAStatusAndAResultMustAgree(t *testing.T) {
	row := func(op, result string) string { return "op,k,v,r,st,s,e\n" + op + ",x,1," + result + ",NO,0,1\n" }
	const doubt = `beside a status that means "refused", and only one of them is checked`
	checkTableCases(t, "f=op,key=k,in=v,out=r,outcome=st,invoke=s,return=e", []tableCase{
		{"a success beside a refusal", "refused=NO", row("setnx", "true"), doubt},
		{"the same for one operation", "refused.setnx=NO", row("setnx", "true"), doubt},
		{"a result that takes the place of a refusal", "refused=NO", row("add", "7"), "add x(1) = 7 ok @0..1\nthe add on line 2 has"},
		{"two refusals", "refused=NO", row("setnx", "0"), "= false ok @0..1\n(end)"},
		{"the status again", "refused.setnx=NO", row("setnx", "NO"), "= false ok @0..1\n(end)"},
		{"a refusal in place of a value", "refused.swap=NO", row("swap", ""), "false is taken for the value that it returned"},
		{"a refusal that is mapped to ok", "ok=409", "op,k,v,r,st,s,e\nget,x,,,409,0,1\n", "says that it was refused"},
		{"missing= keeps the default words", "missing=NO", row("delete", "") + "put,x,1,,200,2,3\n", "put x(1) ok @2..3\n(end)"},
	})
}

func TestTheEndOfACallMustFitIt(t *testing.T) {
	const call = "c,ty,op,k,v,st,t\na,call,put,x,1,,0\n"
	checkTableCases(t, "process=c,type=ty,f=op,key=k,in=v,out=v,outcome=st,time=t", []tableCase{
		{"the same key", "unit=ns", call + "a,end,put,x,,ok,1\n", "put x(1) ok @0..1\n(end)"},
		{"no key", "unit=ns", call + "a,end,,,,ok,1\n", "put x(1) ok @0..1\n(end)"},
		{"another key", "unit=ns", call + "a,end,put,y,,ok,1\n", `line 3 has the key "y", but is taken to end the call`},
		{"words that need a name", "ok=0,fail.put=0", call + "a,end,,,,0,1\n", "line 3 ends an operation without naming it"},
		{"a write that found nothing", "missing.put=GONE", call + "a,end,put,x,,GONE,1\n", "may be checked as a success"},
	})
}

func TestStatementsWithWordsOfTheirOwn(t *testing.T) {
	const mapping = "process=c,f=op,key=k,in=v,out=v,outcome=st,invoke=s,return=e,"
	for _, c := range []tableCase{
		{"a select that found nothing", "missing.select=X", "select,x,,X", `= [["r","x",null]]`},
		{"an accepted delete", "accepted.delete=X", "delete,x,,X", `= [["delete-existing","x",null]]`},
		{"one with a command tag", "accepted.delete=X", "delete,x,DELETE 0,X", `= [["delete","x",false]]`},
		{"a refused commit", "refused.commit=X", "insert,x,1,ok,2,2\na,commit,,,X", "fail @0..3"},
	} {
		log := "c,op,k,v,st,s,e\na,begin,,,ok,0,1\na," + c.text + ",2,3\na,commit,,,ok,4,5\n"
		h, _, err := load(log, importers.Options{Map: mapping + c.mapping, Statements: true, Transactional: true})
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		} else if got := compare.Show(h); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestAResultWithoutAReturnTimeIsInDoubt(t *testing.T) {
	row := func(op, in, out, end string) string {
		return "op,k,v,r,s,e\n" + strings.Join([]string{op, "x", in, out, "0", end}, ",") + "\n"
	}
	steps := func(list string) string { return `{"op":"txn","v":` + list + `,"s":0,"e":null}` + "\n" }
	const doubt, none = "counts as pending, so nothing checks its result", "info @0\n(end)"
	checkTableCases(t, "f=op,in=v,invoke=s,return=e", []tableCase{
		{"a value", "out=r", row("get", "", "7", ""), doubt},
		{"a zero", "out=r", row("get", "", "0", ""), doubt},
		{"a count that equals its amount", "out=r", row("add", "1", "1", ""), doubt},
		{"a read in the only column", "out=v", row("get", "7", "", ""), doubt},
		{"a listing beside its prefix", "out=v,prefix=k", row("list", "[7]", "", ""), doubt},
		{"a step that has read", "out=v", steps(`[["w","x",1],["r","y",0]]`), doubt},
		{"a scan that has read", "out=v", steps(`[["scan",{},[]]]`), doubt},
		{"a value beside a time that means never", "out=r,pending=-1", row("get", "", "7", "-1"), doubt},
		{"a new count in the only column", "out=v,out.incr=v", row("incr", "77", "", ""), doubt},
		{"a miss", "out=v,found=r", row("get", "", "false", ""), doubt},
		{"a zero beside an error", "out=v,error=r", row("get", "0", "reset", ""), doubt},
		{"a word for an error", "out=r", row("get", "", "timeout", ""), doubt},
		{"not a zero that is listed as blank", "out=r,pending=-1,blank=0", row("get", "", "0", "-1"), none},
		{"not a dash", "out=r,blank=0", row("get", "", "-", ""), none},
		{"not a word for null", "out=r,nil=lost", row("get", "", "lost", ""), none},
		{"not an input in the only column", "out=v", row("put", "7", "", ""), none},
		{"not a part of the input", "in.cas=v+r,out=r", row("cas", "6", "7", ""), none},
		{"not an input beside an empty result", "out=r+v", row("put", "7", "", ""), none},
		{"a result beside an input", "out=r+v", row("put", "7", "3", ""), doubt},
		{"not steps that have yet to read", "out=v", steps(`[["w","x",1],["r","y",null]]`), none},
	})
}

func TestAMissBesideASuccessMustShowInTheResult(t *testing.T) {
	row := func(op, in, out string) string {
		return "op,k,v,r,st,err,s,e\n" + strings.Join([]string{op, "x", in, out, "ok,NoSuchKey,0,1"}, ",") + "\n"
	}
	const doubt, none = "line 2 counts as ok, so nothing checks its error", "NoSuchKey\n(end)"
	checkTableCases(t, "f=op,key=k,in=v,out=r,error=err,invoke=s,return=e", []tableCase{
		{"a write", "outcome=st", row("put", "1", ""), doubt},
		{"a delete without a result", "outcome=st", row("delete", "", ""), doubt},
		{"a compare-and-set that succeeded", "outcome=st", row("setnx", "1", "true"), doubt},
		{"a swap that found a zero", "outcome=st", row("swap", "1", "0"), doubt},
		{"not a swap that found nothing", "outcome=st", row("swap", "1", "null"), none},
		{"not a delete that says no", "outcome=st", row("delete", "", "false"), none},
		{"not a delete of no row", "outcome=st", row("delete", "", "DELETE 0"), none},
		{"not a read", "outcome=st", row("get", "", ""), none},
		{"not if the error is the status", "outcome=err+st,missing=NoSuchKey", row("delete", "", ""), `= "not found" ok`},
	})
	events := func(call, end string) string {
		return "c,ty,op,v,st,err,t\na,call," + call + ",,,0\na,end,," + end + ",1\n"
	}
	checkTableCases(t, "process=c,type=ty,f=op,in=v,out=v,error=err,outcome=st,time=t", []tableCase{
		{"not an end that finds nothing", "unit=ns", events("get,", "null,ok,NoSuchKey"), none},
		{"an end without a status", "unit=ns", events("put,1", ",,reset"), "line 3 counts as ok, so nothing checks its error"},
		{"not a placeholder", "unit=ns", events("put,1", ",,-"), "\n(end)"},
	})
}

func TestAResponseSuppliesTheResultOfItsRequest(t *testing.T) {
	pair := func(request, response string) string {
		return "ty,id,t,op,v,st,n\ncall,1,0," + request + "\nend,1,5," + response + "\n"
	}
	checkTableCases(t, "type=ty,pair=id,f=op,in=v", []tableCase{
		{"a status", "time=t,outcome=st", pair("put,1,,", ",,timeout,"), "put(1) info @0"},
		{"a status, if the request has one too", "time=t,outcome=st", pair("put,1,ok,", ",,timeout,"), "put(1) info @0"},
		{"a status beside a column with the prefix", "time=t,outcome=answer.n+st", pair("put,1,,", ",,fail,"), "put(1) fail"},
		{"the request's status, if its response has none", "time=t,outcome=st", pair("put,1,fail,", ",,,"), "put(1) fail"},
		{"the order that the user gave", "time=t,outcome=st+answer.st", pair("put,1,fail,", ",,ok,"), "put(1) fail"},
		{"an error", "time=t,error=st", pair("put,1,,", ",,reset,"), "so nothing checks its error"},
		{"a result in the column of inputs", "time=t,out=v", pair("setnx,1,,", ",false,,"), "setnx(1) = false ok"},
		{"no echo of a write", "time=t,out=v", pair("put,0,,", ",0,,"), "put(0) ok @0..5\n(end)"},
		{"an echo that may be a refusal", "time=t,out=v", pair("setnx,0,,", ",0,,"), "but it may be a refusal"},
		{"a null that may be a refusal", "time=t,out=v", pair("setnx,1,,", ",null,,"), "put answer. before its column in out="},
		{"no filler of a write", "time=t,out=v", pair("put,1,,", ",null,,"), "put(1) ok @0..5\n(end)"},
		{"a zero of an insert", "time=t,out=v", pair("insert,1,,", ",0,,"), "put-if-absent(1) = false ok"},
		{"no steps", "time=t,steps=v", pair("put,1,,", ",,,"), "the mapping has both pair and steps"},
		{"no echo of a new value", "time=t,out=v,if=n", pair("put,2,,1", ",2,,"), "cas([1,2]) ok @0..5\n(end)"},
		{"the count of a delete", "time=t,out=v", pair("delete,,,", ",0,,"), "delete() = 0 ok"},
		{"a new count", "time=t,out=v", pair("incr,5,,", ",5,,"), "incr(5) = 5 ok @0..5\n(end)"},
		{"a null", "time=t,out=v", pair("get,,,", ",null,,"), "get() = null ok"},
		{"a result of one operation", "time=t,out.get=v", pair("get,,,", ",7,,"), "get() = 7 ok"},
		{"a hint", "time=t,hint.rev=n", pair("put,1,,", ",,,9"), "rev=9"},
		{"the request's hint, if both have one", "time=t,hint.rev=n", pair("put,1,,8", ",,,9"), "rev=8"},
		{"one column for both times", "invoke=t,return=t", pair("put,1,,", ",,,"), "put(1) ok @0..5"},
		{"positions for both", "invoke=(row),return=(row)", pair("put,1,,", ",,,"), "put(1) ok @1..2"},
	})
}

func TestAResultThatRepeatsItsInputIsInDoubt(t *testing.T) {
	for mapping, lastCount := range map[string]string{
		"unit=ns": "8", "pair=c": "8", "unit=ms": "3", "pair=c,unit=ms": "3", "out.incr=v": "3",
	} {
		log := "c,ty,op,v,t\na,call,incr,5,0\na,end,incr,6,1\na,call,incr,3,2\na,end,incr," + lastCount + ",3\n"
		_, report, err := load(log, importers.Options{Map: "process=c,type=ty,f=op,in=v,out=v,time=t," + mapping})
		if err != nil {
			t.Fatal(err)
		}
		doubts := strings.Join(report.Doubts(remark.ColumnGuessed, spec.Violation).Texts(), "\n")
		if strings.Contains(doubts, "ends with its own input") != (lastCount == "3" && mapping != "out.incr=v") {
			t.Errorf("with %s and the last count %s, the doubts are %q", mapping, lastCount, doubts)
		}
	}
}

func TestAnUnansweredRequestIsPending(t *testing.T) {
	const log = "ty,id,c,t,op,v,n\ncall,1,a,0,put,1,0\ncall,2,b,1,get,0,0\n"
	checkTableCases(t, "type=ty,pair=id,process=c,f=op,in=v,out=v", []tableCase{
		{"despite its zeros", "invoke=t,took=n,blank=0", log, "put(1) info @0\nb get() info @1\n(end)"},
		{"without return times", "invoke=t", log, "put(1) info"},
		{"not with a latency", "invoke=t,took=v", log, "put(1) ok @0..1"},
		{"not if it has failed", "invoke=t,outcome=n,fail=0", log, "put(1) fail"},
		{"a pass is in doubt if it has succeeded", "invoke=t,took=v", log, "has no response, but counts as ok"},
		{"a success needs a return time", "invoke=t,return=answer.t,outcome=n,ok=0", log, "put answer. before the column of outcome="},
	})
	for mapping, isInDoubt := range map[string]bool{"took=v": true, "outcome=n,fail=0": true, "took=n,blank=0": false} {
		_, report, err := load(log, importers.Options{Map: "type=ty,pair=id,process=c,f=op,in=v,out=v,invoke=t," +
			mapping})
		if err != nil {
			t.Fatal(err)
		}
		doubts := strings.Join(report.Doubts(remark.ColumnGuessed, spec.Violation).Texts(), "\n")
		if strings.Contains(doubts, "the request on line 2 has no response, but counts as") != isInDoubt {
			t.Errorf("with %s, the doubts are %q", mapping, doubts)
		}
	}
}

func TestATypeAndAStatusMustAgree(t *testing.T) {
	log := func(op, eventType, status string) string {
		return "c,ty,op,v,st,t\na,call," + op + ",,0\na," + eventType + ",,," + status + ",1\n"
	}
	const doubt, none = "the type and the status of the call on line", "\n(end)"
	checkTableCases(t, "process=c,type=ty,f=op,in=v,out=v,outcome=st,time=t", []tableCase{
		{"a response that timed out", "pair=c", log("put,1", "timeout", "error"), doubt},
		{"a response that failed", "pair=c", log("put,1", "fail", "200"), doubt},
		{"an event that timed out", "unit=ns", log("put,1", "error", "timeout"), doubt},
		{"not if the type only ends the call", "end=error", log("put,1", "error", "timeout"), "info @0" + none},
		{"not if the call is pending", "pair=c", log("put,1", "error", "timeout"), "info @0" + none},
		{"not a read that timed out", "pair=c", log("get,", "timeout", "error"), "fail @0..1" + none},
		{"not a miss", "pair=c,missing=404", log("get,", "fail", "404"), "null ok @0..1" + none},
	})
}
