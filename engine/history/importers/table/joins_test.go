package table_test

import (
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/compare"
)

// tableCase is a table, a part of its mapping, and a part of what is read: operations, warnings or an error.
type tableCase struct{ name, mapping, text, want string }

// existsOnly is the one operation of the model kv whose shape its name does not tell.
type existsOnly struct{}

func (existsOnly) Operation(f string) (importers.Operation, bool) {
	return importers.Operation{Name: f, HasOutput: true}, f == "exists"
}

func checkTableCases(t *testing.T, common string, cases []tableCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			h, report, err := load(c.text, importers.Options{
				Map: common + "," + c.mapping, Model: "kv", Vocabulary: existsOnly{}, StrictKeys: true,
				Initial: history.String("first"),
			})
			got := ""
			if err != nil {
				got = err.Error()
			} else {
				doubts := slices.Concat(report.Doubts(remark.ColumnGuessed, spec.Consistent),
					report.Doubts(remark.LinesSkipped, spec.Consistent), report.Doubts(remark.TitleSkipped, spec.Consistent))
				got = compare.Show(h) + strings.Join(doubts.Texts(), "\n") + "(end)"
			}
			if !strings.Contains(got, c.want) {
				t.Errorf("got\n%s\nwant %s", got, c.want)
			}
		})
	}
}

func TestJoinedColumns(t *testing.T) {
	const plus = "a,b,a+b,op,s,e\n1,2,3,put,0,1\n"
	const times = "invoke=s,return=e,"
	checkTableCases(t, "f=op", []tableCase{
		{"three columns", times + "process=a+b+c", "a\tb\tc\top\ts\te\nx\ty\t1\tget\t0\t1\n", "x+y+1 get"},
		{"logfmt", times + "process=a+b", "a=x b=1 op=get s=0 e=1\n", "x+1 get"},
		{"for one operation", times + "process.get=a+b", "a,b,op,s,e\nx,1,get,0,1\n", "x+1 get"},
		{"a node", times + "node=a+b", "a,b,op,s,e\nx,1,get,0,1\n", "x+1"},
		{"a hint", times + "hint.at=a+b", "a,b,op,s,e\n2,7,get,0,1\n", "at=[2,7]"},
		{"half a hint", times + "hint.at=a+b", "a,b,op,s,e\n2,,get,0,1\n", "@0..1\n"},
		{"an error", times + "error=a+b", "a,b,op,s,e\n7,busy,get,0,\n", "error=7 busy"},
		{"a date and a time", "invoke=d+s,return=d+e",
			"d,s,e,op\n2020-01-01,10:00:00,10:00:01,get\n2020-01-01,10:00:02,,get\n", "info @2000000000"},
		{"a column with a plus", times + "process=a+b", plus, "3 put"},
		{"an input beside such a column", times + "in=a+b", plus, "put([1,2])"},
		{"an input that is such a column", times + "in=a+b", "a+b,op,s,e\n3,put,0,1\n", "put(3)"},
		{"such a field in a later row", times + "error=a+b",
			lines(`{"op":"get","s":0,"e":1}`, `{"op":"get","s":2,"a+b":"x"}`), "error=x"},
		{"a misspelt part", times + "process=host+thraed", `{"host":"a","thread":1,"op":"get","s":0,"e":1}`,
			`no row has "thraed" (mapping process=host+thraed); did you mean "thread"?`},
		{"the same after a banner", times + "skip=,key=a+thraed", lines("hi", `{"a":1,"thread":1,"op":"get","s":0,"e":1}`),
			`did you mean "thread"?`},
		{"an input that needs one column", times + "in=old+v", `{"v":1,"op":"put","s":0,"e":1}`, "put(1)"},
		{"an outcome that needs one column", times + "outcome=st+error", `{"st":"ok","op":"get","s":0,"e":1}`, "get() ok"},
		{"a latency", "invoke=s,took=a+e", plus, "type, found and took cannot join several"},
		{"a prefix", times + "op.put=list,prefix=a+e", plus, "a prefix cannot be joined"},
	})
}

func TestJoinedNamesDoNotCollide(t *testing.T) {
	names := []string{"a,bc", "ab,c", "a+,b", "a,+b", `a\,+b`, `a\+,b`, "a,", ",a", "3.1,x", "3.10,x"}
	text := "a,b,op,s,e\n" + strings.Join(names, ",get,0,1\n") + ",get,0,1\n"
	h, _, err := load(text, importers.Options{Map: "process=a+b,f=op,invoke=s,return=e"})
	if err != nil || len(h.Processes) != len(names) {
		t.Errorf("got %v, %v; want %d processes", h, err, len(names))
	}
}

func TestShortRows(t *testing.T) {
	const head = "op,v,s,e,st,note\n"
	checkTableCases(t, "f=op,in=v,invoke=s,return=e,outcome=st", []tableCase{
		{"without the user's word", "unit=ns", head + "put,1,0,5\n", "add optional=st to the mapping"},
		{"with it", "optional=st", head + "put,1,0,5\nput,2,6,7,timeout\n", "put(2) info"},
		{"a cell that is not optional", "optional=st", head + "put,1,0\n", "-:2: the row has 3 cells"},
		{"a row that was being written", "optional=st", head + "put,1,0,5", "may have been cut off"},
		{"a misspelt column", "optional=nite", head + "put,1,0,5\n", `no column "nite" for optional=; did you mean "note"?`},
		{"no header", "optional=st,header=op+v+s+e+st", "put,1,0,5\nput,2,6,7,timeout\n", "put(2) info"},
	})
}

func TestRowsThatAreNoOperations(t *testing.T) {
	const (
		times  = "invoke=s,return=e,skip="
		row    = `{"op":"put","k":"x","s":0,"e":1}` + "\n"
		logfmt = "op=put k=x s=0 e=1\n"
		// The usual warning follows the operations at once, so there is no other.
		unknown = "ok @0..1\nskip= leaves out 1 line that has no op; make sure that this omits no operation (line "
		several = "ok @0..1\nskip= leaves out 2 lines that have no op"
	)
	events := lines(`{"t":"call","p":1,"op":"put","k":"x","at":0}`, `{"t":"return","p":1,"at":1}`)
	checkTableCases(t, "f=op,key=k", []tableCase{
		{"without the user's word", "invoke=s,return=e", row + "done\n", "-:2: the row names no operation; if such"},
		{"nothing to skip", times, row, "ok @0..1\n(end)"},
		{"JSON", times, `{"msg":"hi"}` + "\n" + row, unknown + "1)"},
		{"text around JSON", times, "Starting, with 3 nodes\n" + row + "[INFO] done\n", "(lines 1, 3)"},
		{"many lines", times, row + strings.Repeat("hi\n", 12), "(lines 2, 3, 4, 5, 6, 7, 8, 9, 10, 11 and 2 more)"},
		{"rows that are read twice", times + ",in=k,version=s", row + "hi\n", "1 line that has no op"},
		{"damaged JSON", times, row + `"s":2,"e":3}` + "\n", "expected a JSON object"},
		{"a banner in brackets", times, "[INFO] starting\n" + row, unknown + "1)"},
		{"a banner with braces", times, "config: {nodes: 3}\n" + row + "panic: run({0x1, 0x2})\n", several},
		{"JSON after a prefix", times, row + `INFO {"e":3}` + "\n", "if the line is no operation, remove it"},
		{"prose with a comma in logfmt", times, logfmt + "Leader changed, now n2\n" + logfmt, unknown + "2)"},
		{"more prose with commas than logfmt", times, "Nodes: a, b\nSeed: 1, clients: 4\n" + logfmt, several},
		{"logfmt among JSON", times, row + "op=cas k=x\n", unknown + "2)"},
		{"JSON among logfmt", times, logfmt + row + logfmt, unknown + "2)"},
		{"a nested operation", times, row + `{"req":{"op":"get","s":2}}`, unknown + "2)"},
		{"an operation in free text", times, row + "a overwrote x with 2\n" + row, unknown + "2)"},
		{"logfmt", times, "starting up\nmsg=\"a, b\"\n" + logfmt, several},
		{"a list on one line", times, `[{"msg":"hi"},{"k":"x"},` + row + "]", unknown + "1)"},
		{"logfmt that was being written", times, logfmt + "level=info o", unknown + "2)"},
		{"a row with a key", times, row + `{"k":"x"}`, unknown + "2)"},
		{"a row with two times", times, row + `{"s":2,"e":3}`, unknown + "2)"},
		{"a return needs no name", "process=p,type=t,time=at,skip=", events + `{"msg":"hi"}`, unknown + "3)"},
		{"nor does a response", "pair=p,type=t,invoke=at,return=answer.at,skip=", events + `{"msg":"hi"}`, unknown + "3)"},
		{"the same beside a line without a type", "process=p,type=t,time=at,skip=|gc",
			`[{"t":"gc"},{"msg":"hi"},` + strings.Replace(events, "\n", ",", 1) + "]", unknown + "1)"},
		{"a type that the user names", "process=p,type=t,time=at,skip=|gc", events + `{"t":"gc"}`, "ok @0..1\n(end)"},
	})
}

func TestLinesAboveAHeader(t *testing.T) {
	const table, warning = "op,s,e\nput,0,1\n", "the text above the header is left out; make sure that this omits no operation "
	checkTableCases(t, "f=op,invoke=s,return=e", []tableCase{
		{"a row", "unit=ns", "put,2,3\n" + table, warning + "(line 1)"},
		{"free text", "unit=ns", "# run 7\na wrote 2\n\nand 3\n" + table, warning + "(lines 2, 4)"},
		{"nothing that has words", "unit=ns", "sep=,\r\n# run 7\n,,\n-----\n\n" + table, "ok @0..1\n(end)"},
	})
}

func TestLinesAboveTheHeaderOfTurnpike(t *testing.T) {
	const text = "0,3,Invocation,inc,4\nUniqueID,ClientID,Kind,Action,Payload\n1,4,Invocation,inc,4\n"
	if _, report, err := load(text, importers.Options{}); err != nil || len(report.Doubts(remark.TitleSkipped, spec.Consistent)) != 1 {
		t.Errorf("got %+v and %v", report, err)
	}
}

func TestAVersionWithoutConditionsIsNotChecked(t *testing.T) {
	checkTableCases(t, "f=op,in=v,invoke=s,return=e", []tableCase{
		{"no if=", "version=tag", "op,v,tag,s,e\nput,1,a,0,1\n", "version= only tells what the conditions of if= mean"},
	})
}

func TestAHeaderWithTheMappedColumnsMakesATable(t *testing.T) {
	const object, pairs = `{"seed":1}` + "\n", "a=1 b=2 c=3 d=4"
	const want = "put() ok @0..1"
	checkTableCases(t, "f=op,invoke=s,return=e", []tableCase{
		{"JSON in a cell", "unit=ns", "op,s,e,body\nput,0,1,\"504\n" + strings.Repeat(`{""a"":1}`+"\n", 3) + "\"\n", want},
		{"JSON below a comment", "unit=ns", "# settings\n" + object + "op,s,e\nput,0,1\n", want},
		{"JSON as the title", "unit=ns", object + "op,s,e\nput,0,1\n", want},
		{"pairs in a cell", "unit=ns", "op s e note\nput 0 1 \"" + pairs + "\"\n", want},
	})
}

func TestVersionsThatComeBack(t *testing.T) {
	const (
		start    = "op,k,v,tag,if,st,s,e\nput,x,off,a1f,,ok,0,1\nput,x,on,b2e,a1f,ok,2,3\n"
		initial  = "op,k,v,tag,if,st,s,e\nget,x,first,a1f,,ok,0,1\nput,x,on,b2e,a1f,ok,2,3\n"
		echoes   = "op,k,v,tag,if,st,s,e\nput,x,on,b2e,,ok,0,1\nput,x,on,b2e,,ok,2,3\nput,x,on,b2e,b2e,ok,4,5\n"
		keeps    = "put,x,off,a1f,a1f,ok,6,7\n"
		back     = "put,x,off,a1f,b2e,ok,4,5\n"
		timeout  = "put,x,off,,,timeout,6,\n"
		expected = `cas x(["off","on"])`
		advice   = "add versions=hashes"
	)
	counts := strings.NewReplacer("a1f", "1", "b2e", "2").Replace
	const one = "version=tag,if=if"
	checkTableCases(t, "f=op,key=k,in=v,out=v,outcome=st,refused=412,invoke=s,return=e", []tableCase{
		{"every write shows it", one, start + back, expected},
		{"a write keeps it", one, start + back + keeps, `cas x(["off","off"])`},
		{"the same, but they may be counts", one, start + "put,x,on,b2e,b2e,ok,4,5\n", advice},
		{"a write without a return repeats its condition", one, start + back + "put,x,off,a1f,a1f,,6,\n", advice},
		{"a write that timed out repeats its condition", one, start + back + "put,x,off,a1f,a1f,timeout,6,7\n", advice},
		{"a write of another value repeats it", one, start + back + "put,x,on,a1f,a1f,ok,6,7\n", advice},
		{"all writes repeat their conditions", one, echoes, advice},
		{"the same after a condition of null", one, strings.Replace(echoes, "b2e,,", "b2e,null,", 1), advice},
		{"the same after an expression", one, strings.Replace(echoes, "b2e,,", "b2e,attribute_not_exists(k),", 1), advice},
		{"the same in quotes", one, strings.Replace(echoes, "b2e,b2e", "b2e,'b2e'", 1), advice},
		{"a write keeps it, but another key shows that they are no hashes", one,
			start + back + keeps + "put,y,z,c3,,ok,7,8\nput,y,z,d4,,ok,9,9\n", "give each write a different value"},
		{"all repeat them after a creation", one, strings.Replace(echoes, "b2e,,", "b2e,0,", 1), advice},
		{"all repeat them, and the user's word", one + ",versions=hashes", echoes, `cas x(["on","on"])`},
		{"a write that was repeated", one, start + "put,y,z,c3,,ok,4,4\nput,y,z,c3,,ok,5,5\n" + timeout, advice},
		{"the initial value under a new version", one, initial + "put,x,first,c3d,b2e,ok,4,5\n", "which write made"},
		{"the initial value after a timeout", one, initial + "put,x,first,,,timeout,6,\n", advice},
		{"the initial value under its old version", one, initial + "put,x,first,a1f,b2e,ok,4,5\n", `cas x(["first","on"])`},
		{"a value that was read before its only write", one,
			"op,k,v,tag,if,st,s,e\nput,x,on,b2e,a1f,ok,0,9\nget,x,off,a1f,,ok,1,2\nput,x,off,c3d,,ok,10,11\n", "which write made"},
		{"a read that seems early only by its clock", one,
			"op,k,v,tag,if,st,s,e\nput,x,off,,,ok,5,9\nget,x,off,a1f,,ok,1,2\nput,x,on,,a1f,ok,10,11\n", expected},
		{"the stated initial value, read late", one,
			"op,k,v,tag,if,st,s,e\nput,x,first,,,timeout,0,\nget,x,first,a1f,,ok,1,2\nput,x,on,b2e,a1f,ok,3,4\n", advice},
		{"a read that is logged before its write", one,
			"op,k,v,tag,if,st,s,e\nget,x,off,a1f,,ok,1,2\nput,x,off,,,ok,0,3\nput,x,on,,a1f,ok,4,5\n", expected},
		{"one write whose version is spelled in two ways", one, start + "get,x,off,W/a1f,,ok,1,2\n", expected},
		{"a refusal and a delete", one, start + back + "put,x,off,,b2e,412,6,7\ndelete,x,,,a1f,ok,8,9\n", expected},
		{"a timeout beside a hash that came back", one, start + back + timeout, advice},
		{"a timeout alone", one, start + timeout, advice},
		{"a timeout, and the user's word", one + ",versions=hashes", start + timeout, expected},
		{"a count that came back", one, counts(start + "delete,x,,,,ok,4,4\nput,x,off,a1f,,ok,5,5\n" + timeout), advice},
		{"another key shows that they are no hashes", one,
			start + back + timeout + "put,y,z,c3,,ok,7,8\nput,y,z,d4,,ok,9,9\n", `"off"; give each write a different value`},
		{"a value with two versions", one + ",versions=hashes", start + "put,x,off,c3d,,ok,4,5\n", "which write made"},
		{"a version with two values", one + ",versions=hashes", start + "put,x,dim,a1f,,ok,4,5\n", "stands for two values"},
		{"a version that no row shows", one, start + "put,x,dim,c3d,d4c,ok,4,5\n", "needs a row with this version"},
		{"a version of two columns", "version=n+term,if=if_n+if_term", "op,k,v,n,term,if_n,if_term,st,s,e\n" +
			"put,x,off,1,7,,,ok,0,1\nput,x,on,2,7,1,7,ok,2,3\n", expected},
	})
}

func TestOneColumnForInputsAndOutputs(t *testing.T) {
	const log = "op,k,v,tag,if,was,st,s,e\nput,x,1,a1f,,,200,0,1\nput,x,0,b2e,a1f,1,200,2,3\n" +
		"put,x,1,,a1f,1,412,4,5\nput,x,false,c3d,b2e,0,200,6,7\nget,x,false,c3d,,,200,8,9\n"
	const want = "2 cas x([1,0]) ok @2..3\n3 cas x([1,1]) = false ok @4..5\n4 cas x([0,false]) ok @6..7\n5 get x() = false"
	for _, values := range []string{"in=v,out=v", "in.put=v,out=v", "in=v,out.get=v"} {
		checkTableCases(t, "f=op,key=k,outcome=st,invoke=s,return=e,"+values, []tableCase{
			{"versions", "refused=412,version=tag,if=if", log, want},
			{"expected values", "refused=412,if=was", log, want},
			{"a refusal of one operation", "refused.put=412,if=was", log, want},
		})
	}
	const deletes = "op,k,v,was,st,s,e\ndelete,x,false,a,ok,0,1\ndelete,x,b,b,ok,2,3\n"
	const lock = "op,k,v,st,s,e\nacquire,x,me,busy,0,1\n"
	checkTableCases(t, "f=op,key=k,in=v,out=v,outcome=st,invoke=s,return=e", []tableCase{
		{"a refusal that stores nothing", "refused.acquire=busy", lock, `acquire x("me") = false`},
		{"the same beside a column of its own", "refused=busy,key.acquire=k", lock, `acquire x("me") = false`},
		{"an acceptance", "accepted.acquire=busy", lock, `acquire x("me") = true`},
		{"an accepted swap", "accepted.swap=200", "op,k,v,st,s,e\nswap,x,b,200,0,1\n", `swap x("b") ok`},
		{"a read of a flag, by its status", "accepted.get=on,nil=", "op,k,v,st,s,e\nget,x,,on,0,1\n", "get x() = null ok @0..1\nthe read on line 2 has no value"},
		{"a result that is named for its operation", "out.delete=v", "op,k,v,st,s,e\ndelete,x,0,ok,0,1\n", "delete x() = 0"},
		{"a conditional delete", "if=was", deletes, `compare-and-delete x("a") = false`},
		{"one that repeats its value", "if=was", deletes, `compare-and-delete x("b") ok`},
		{"one whose value is a refusal", "if=was", deletes + "delete,x,0,0,ok,4,5\n", "the 0 on line 4 is taken for a value"},
		{"one with a filler like its value", "if=was", deletes + "delete,x,false,true,ok,4,5\n", "the false on line 4 is taken"},
		{"one with another filler", "if=was", deletes + "delete,x,-,c,ok,4,5\n", `compare-and-delete x("c") ok`},
		{"one with another answer", "if=was", deletes + "delete,x,STALE,c,ok,4,5\n", `x("c") = "STALE"`},
		{"a listing", "prefix.list=k", "op,k,v,st,s,e\nlist,a/,[],ok,0,1\n", "= [] ok"},
		{"a test for a key", "op.head=exists", "op,k,v,st,s,e\nhead,x,false,ok,0,1\n", "get x() = null"},
		{"a transaction that only reads", "fail=*,ok=ok", "op,k,v,st,s,e\n" + `read,,"[[""r"",""x"",1]]",ok,0,1` + "\n",
			`read([["r","x",1]]) = [["r","x",1]]`},
	})
}

func TestAnAcceptedReadInATransactionGetsNoCount(t *testing.T) {
	const log = "c,op,k,v,st,s,e\na,begin,,,ok,0,1\na,read,x,,Y,2,3\na,commit,,,ok,4,5\n"
	const mapping = "process=c,f=op,key=k,in=v,out=v,outcome=st,invoke=s,return=e,accepted.read=Y,nil="
	h, report, err := load(log, importers.Options{Map: mapping, Statements: true, Transactional: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := compare.Show(h); !strings.Contains(got, `= [["r","x",null]]`) {
		t.Error(got)
	}
	const doubt = "the read on line 3 has no value, although its status is mapped with accepted.read="
	ofPass := report.Doubts(remark.ColumnGuessed, spec.Consistent)
	ofViolation := report.Doubts(remark.ColumnGuessed, spec.Violation)
	if len(ofPass) != 1 || len(ofViolation) != 1 || !strings.Contains(ofPass[0].Text, doubt) {
		t.Errorf("got the warnings %q", report.Remarks.Texts())
	}
}

func TestAnEchoThatMayBeARefusal(t *testing.T) {
	const log = "c,ty,op,k,v,t\na,invoke,setnx,x,0,4\na,ok,setnx,x,0,5\n"
	checkTableCases(t, "process=c,type=ty,f=op,key=k,in=v,out=v", []tableCase{
		{"0", "time=t", log, "the 0 on line 3 is taken for a value, but it may be a refusal"},
		{"a failure", "time=t", strings.Replace(log, "a,ok", "a,fail", 1), "@4..5\n(end)"},
		{"7", "time=t", strings.ReplaceAll(log, "x,0", "x,7"), "= true ok @4..5\n(end)"},
	})
}

func TestALineOfLogfmtIsNoHeader(t *testing.T) {
	const line = `level=info msg="kv operation done" op=put key=k start=0 end=5` + "\n"
	sample, err := importers.ReadSample("-", importers.Options{Stdin: strings.NewReader(line + line)})
	if err != nil || sample.Total != 2 || !slices.Contains(sample.Columns, "op") {
		t.Errorf("got %+v and %v", sample, err)
	}
}

func TestOneLineOfLogfmtDoesNotOutvoteATable(t *testing.T) {
	const text = "time=1 level=info msg=starting\ncall, key, start\nput, k, 0\nget, k, 2\n"
	if sample, err := importers.ReadSample("-", importers.Options{Stdin: strings.NewReader(text)}); err != nil ||
		sample.Total != 2 {
		t.Errorf("got %+v and %v", sample, err)
	}
}

func TestJoinedFilesRepeatTheirHeader(t *testing.T) {
	const header = "op,k,v,s,e\n"
	checkTableCases(t, "f=op,key=k,in=v,out=v,invoke=s,return=e", []tableCase{
		{"as it is", "nil=", header + "put,x,1,0,1\n" + header + "get,x,1,2,3\n", "get x"},
		{"with a byte order mark", "nil=", header + "put,x,1,0,1\n\uFEFF" + header + "get,x,1,2,3\n", "get x"},
		{"in another order", "nil=", header + "put,x,1,0,1\nop,v,k,s,e\nget,1,x,2,3\n", "is not a time"},
	})
}
