package importers

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
)

// foreignLoads are the formats of other tools, each told by its content.
var foreignLoads = []struct {
	name, format, model, text string
	options                   Options
	want                      string
}{
	{"fptlin: process, start, end, method, values", "object-log", "stack", lines("# stack", "0 1 5 PUSH 1", "1 2 6 POP 1", "0 7 8 POP EMPTY", "", "# a comment"), Options{},
		lines("0 push(1) ok @1..5", "1 pop() = 1 ok @2..6", "0 pop() = null ok @7..8")},
	{"fptlin: process, method, values, start, end", "object-log", "priority-queue", lines("# priorityqueue", "0 INSERT 3 1 5", "1 POLL -1 2 6"), Options{},
		lines("0 insert(3) ok @1..5", "1 poll() = null ok @2..6")},
	{"PolyLin: no process, and -1 was added", "object-log", "queue", lines("# queue", "enq -1 1 2", "deq -1 5 6", "peek 7 8 9"), Options{},
		lines("1 enqueue(-1) ok @1..2", "2 dequeue() = -1 ok @5..6", "3 peek() = 7 ok @8..9")},
	{"fptlin's sets answer behind the value", "object-log", "set", lines("# set", "2 0 2 CONTAINS 2 0", "0 0 4 INSERT 2 1", "1 5 6 REMOVE 2 1", "3 5 7 contains_true 2"), Options{},
		lines("2 contains(2) = false ok @0..2", "0 add(2) = true ok @0..4", "1 remove(2) = true ok @5..6", "3 contains(2) = true ok @5..7")},
	{"a read-modify-write is a cas that found what it read", "object-log", "cas-register", lines("# rmw", "0 1 10 READ_MODIFY_WRITE 0 2"), Options{}, lines("0 cas([0,2]) = true ok @1..10")},
	{"a deque", "object-log", "deque", lines("# deque", "push_front 1 1 2", "pop_back 1 3 4"), Options{}, lines("1 push-front(1) ok @1..2", "2 pop-back() = 1 ok @3..4")},
	{"LiMo: indentation, pending calls, call deq", "violin", "queue", lines("# @object atomic-queue", "\t[1] call enq(a)", "[2] call deq", "  [2] return empty"), Options{},
		lines(`1 enqueue("a") info @0`, "2 dequeue() = null ok @1..2")},
	{"chaos: a register with a state before it", "chaos", "register", lines(
		`{"action":"dump","proc":0,"time":"2020-05-13T10:57:38Z","data":7}`,
		`{"action":"invoke","proc":1,"time":"2020-05-13T10:57:38.07Z","data":{"op":1,"value":15}}`,
		`{"action":"return","proc":1,"time":"2020-05-13T10:57:38.10Z","data":{"unknown":true}}`,
		`{"action":"invoke","proc":2,"time":"2020-05-13T10:57:38.2Z","data":{"Op":0}}`,
		`{"action":"invoke_nemesis","proc":-1,"time":"2020-05-13T10:57:38.2Z","data":"kill"}`,
		`{"action":"return","proc":2,"time":"2020-05-13T10:57:38.3+00:00","data":{"Value":7}}`,
	), Options{}, lines("1 write(15) info @70000000", "2 read() = 7 ok @200000000..300000000", "note dump @0 7", `note invoke_nemesis @200000000 "kill"`)},
	{"chaos: compare-and-set, errors, a state on a line of its own", "chaos", "cas-register", lines(
		`{"rows":[1,2]}`,
		`{"action":"invoke","proc":1,"data":{"op":"cas","from":1,"to":2}}`, `{"action":"return","proc":1,"data":{"ok":false}}`,
		`{"action":"invoke","proc":1,"data":{"op":1,"value":null}}`, `{"action":"return","proc":1,"data":{"err":"lost"}}`,
	), Options{}, lines("1 cas([1,2]) = false ok @1..2", "1 write(null) info @3 error=lost", `note state @0 {"rows":[1,2]}`)},
	{"chaos: data of a case of its own", "chaos", "", lines(
		`{"action":"invoke","proc":1,"data":[1]}`, `{"action":"return","proc":1,"data":[1]}`,
	), Options{}, lines("1 call([1]) = [1] ok @0..1")},
	{"S2: names and objects, hashes of 64 bits", "s2", "", lines(
		`{"event":{"Start":{"Append":{"num_records":1,"record_hashes":[18446744073709551615],"set_fencing_token":null,"fencing_token":"t","match_seq_num":7}}},"client_id":2,"op_id":9}`,
		`{"event":{"Start":"Read"},"client_id":3,"op_id":10}`,
		`{"event":{"Finish":{"ReadSuccess":{"tail":8,"stream_hash":9223372036854775808}}},"client_id":3,"op_id":10}`,
		`{"event":{"Finish":"AppendIndefiniteFailure"},"client_id":2,"op_id":9}`,
		`{"event":{"Start":"CheckTail"},"client_id":3,"op_id":11}`,
		`{"event":{"Finish":"CheckTailFailure"},"client_id":3,"op_id":11}`,
		`{"event":{"Start":{"Append":{"num_records":0}}},"client_id":3,"op_id":12}`,
		`{"event":{"Finish":{"AppendSuccess":{"tail":8}}},"client_id":3,"op_id":12}`,
	), Options{}, lines(
		`2 append({"fencing_token":"t","match_seq_num":7,"num_records":1,"record_hashes":[18446744073709551615]}) info @0 error=AppendIndefiniteFailure fencing_token="t" match_seq_num=7`,
		`3 read() = {"stream_hash":9223372036854775808,"tail":8} ok @1..2 tail=8`,
		"3 check-tail() fail @4..5 error=CheckTailFailure", `3 append({"num_records":0}) = {"tail":8} ok @6..7 tail=8`)},
	{"one file of an etcd report", "etcd-report", "etcd", lines(
		`{"ClientId":1,"Input":{"Type":"txn","Txn":{"Conditions":[{"Key":"a","ExpectedVersion":3}],"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":""},"LeaseID":4}}],`,
		` "OperationsOnFailure":[{"Type":"range-operation","Range":{"Start":"a","End":"b","Limit":2}}]}},"Call":1,"Output":{"Txn":{"Failure":true,"Results":[{"KVs":[],"Count":0}]},"Revision":5},"Return":2}`,
		`{"ClientId":1,"Input":{"Type":"defragment"},"Call":3,"Output":{"Defragment":{},"Revision":-1},"Return":4}`,
		`{"ClientId":1,"Input":{"Type":"leaseRevoke","LeaseRevoke":{"LeaseID":4}},"Call":5,"Output":{"Persisted":true,"PersistedRevision":6},"Return":0}`,
		`{"ClientId":2,"Input":{"Type":"compact","Compact":{"Revision":4}},"Call":5,"Output":{"ClientError":"compacted"},"Return":6}`,
	), Options{}, lines(
		`1 txn({"compare":[{"key":"a","version":3}],"else":[{"end":"b","limit":2,"op":"range","start":"a"}],"then":[{"key":"a","lease":4,"op":"put","value":""}]}) = {"results":[{"count":0,"kvs":[]}],"revision":5,"succeeded":false} ok @1..2 revision=5`,
		`1 defragment({}) = {"revision":-1} ok @3..4`, `1 lease-revoke({"lease":4}) info @5 revision=6`, `2 compact({"revision":4}) fail @5..6 error=compacted`)},
	{"turnpike's rows, negative times and all", "turnpike", "kv", lines("call_ns,return_ns,client_id,op,key,value,output", "-5534,41341,0,PUT,k2,date,", "2,3,1,GET,k2,,NotFound", "4,5,1,GET,k2,,7"), Options{},
		lines(`0 put k2("date") ok @-5534..41341`, "1 get k2() = null ok @2..3", "1 get k2() = 7 ok @4..5")},
	{"turnpike's events", "turnpike-events", "", lines("UniqueID,ClientID,Kind,Action,Payload1,Payload2,Payload3",
		`0,3,Invocation,32_write,,"{""type"":""VString"",""value"":""k1""}","{""type"":""VString"",""value"":""a""}"`,
		`1,4,Invocation,33_read,,"{""type"":""VString"",""value"":""k1""}",`,
		`0,3,Response,32_write,"{""type"":""VTuple"",""value"":[]}",,`,
		`1,4,Response,33_read,"{""type"":""VOption"",""value"":{""type"":""VString"",""value"":""a""}}",,`,
		`2,4,Invocation,33_read,,"{""type"":""VString"",""value"":""k1""}",`, `2,4,Response,33_read,"{""type"":""VOption"",""value"":null}",,`,
	), Options{}, lines(`3 write k1("a") ok @0..2`, `4 read k1() = "a" ok @1..3`, "4 read k1() = null ok @4..5")},
	{"turnpike's events with one payload", "turnpike-events", "", lines("UniqueID,ClientID,Kind,Action,Payload", `0,3,Invocation,put,"[""k"",5]"`, "0,3,Response,put,", "1,3,Invocation,inc,4"), Options{},
		lines("3 put k(5) ok @0..1", "3 inc(4) info @2")},
	{"dbcop: sessions of transactions", "dbcop", "rw-register", `[[{"events":[{"Write":{"variable":4,"version":1}}],"committed":true}]]`, Options{},
		lines(`0 txn([["w",4,1]]) = [["w",4,1]] ok @0..0`)},
	{"Plume: interleaved and aborted transactions", "plume", "rw-register", lines("w(1,5,7,9)", "r(1,0,8,2)", "", " r(02, 18446744073709551615, 7, 9)\r", "w(1,6,7,-1) w(1,-7,8,-1)", "w(1,0,7,3)"), Options{},
		lines(`7 txn([["w",1,5],["r",2,null]]) = [["w",1,5],["r",2,18446744073709551615]] ok @0..0`, `8 txn([["r",1,null]]) = [["r",1,null]] ok @0..0`,
			`7 txn([["w",1,6]]) fail @0..0`, `8 txn([["w",1,-7]]) fail @0..0`, `7 txn([["w",1,null]]) = [["w",1,null]] ok @0..0`)},
}

const eventMap = "process=who,type=kind,time=at,f=what,in=arg,out=result,outcome=status,error=why,node=at_node,hint.rev=r,start=begin,fail=no,unit=us"

var tableLoads = []struct {
	name, mapping, text, want string
}{
	{"rows of operations: fractions, lists, words, hints", `process=who,f=op,key=k,in=a+b,out=res,invoke=t0,return=t1,outcome=status,ok=OK|fine,hint.rev=r,node=n,error=e,unit=ms`, lines(
		"who,op,k,a,b,res,t0,t1,status,r,n,e", "c1,:CAS,x,1,2,true,0.5,1,OK,7,n1,", "2,write,x,5,,,2,3,fail,,,", "2,write,x,6,,,4,5,Unknown,,,gone", `3,read,"a ""b""",,,null,6,7,fine,,,`),
		lines(`c1 cas x([1,2]) = true ok @500000..1000000 node=n1 rev=7`, "2 write x(5) fail @2000000..3000000", "2 write x(6) info @4000000 error=gone",
			`3 read "a \"b\""() = null ok @6000000..7000000`)},
	{"without outcomes what returned is ok", "f=f,invoke=i,return=r", lines("f;i;r", "inc;1;2", "inc;3;"), lines("1 inc() ok @1..2", "2 inc() info @3")},
	{"dates count from the first", "f=f,invoke=i,return=r", lines("f\ti\tr", "inc\t2026-01-01T00:00:01Z\t2026-01-01T00:00:01.5Z", "inc\t2026-01-01T00:00:00Z\t"), lines("2 inc() ok @1000000000..1500000000", "1 inc() info @0")},
	{"nanoseconds since 1970 count from the first", "f=f,invoke=i,return=r", lines("f,i,r", "inc,1790000000000000005,1790000000000000009"), "1 inc() ok @0..4\n"},
	{"JSON Lines with paths", `process=c.id,f=c.op,in=c.arg,out=result,invoke=s,return=e`, lines(`{"c":{"id":4,"op":"Get","arg":[1]},"s":1,"e":2,"result":null}`, `{"c":{"id":4,"op":"Put"},"s":3}`),
		lines("4 get([1]) = null ok @1..2", "4 put() info @3")},
	{"rows of events", eventMap, lines("who,kind,at,what,arg,result,status,why,at_node,r",
		"1,begin,1,Write,5,,,,,", "1,end,2,,,,no,denied,,", "1,begin,3,read,,,,,,", "1,End,4,,,5,,,n2,9", "2,begin,5,read,,,,,,", "2,timeout,6,,,,,,,"), lines(
		"1 write(5) fail @1000..2000 error=denied", `1 read() = 5 ok @3000..4000 node=n2 rev=9`, "2 read() info @5000")},
	{"events in an array, by the order of rows", "process=p,type=t,f=f,in=v,out=v,key=k", `[{"p":"a","t":"call","f":"w","v":1,"k":"x"},{"p":"a","t":"ok","v":1}]`, "a w x(1) = 1 ok @0..1\n"},
	{"the user's words outrank the program's", "f=f,invoke=i,return=r,outcome=o,info=error", lines("f,i,r,o", "a,1,2,error", "b,1,2,Error", "c,1,2,failed"), lines("1 a() info @1", "2 b() info @1", "3 c() fail @1..2")},
	{"events by their times, the latest first", "process=p,type=t,time=w,f=f,in=v,out=v,key=k", lines("p,t,w,f,v,k", "2,ok,30,read,6,x", "2,call,20,read,,x", "1,ok,20,write,6,x", "1,call,20,write,6,x", "1,ok,20,write,5,x", "1,call,10,write,5,x"),
		lines("1 write x(5) = 5 ok @10..20", "1 write x(6) = 6 ok @20..20", "2 read x() = 6 ok @20..30")},
	{"how long a call took, in a unit of its own", "f=f,invoke=i,took=l,unit=ms,unit.took=us", lines("f,i,l", "a,1,500", "b,2,"), lines("1 a() ok @1000000..1500000", "2 b() info @2000000")},
	{"the time of the answer, and how long it took", "f=f,return=r,took=l", lines("f,r,l", "a,2026-02-02T10:57:38Z,10ms", "b,2026-02-02T10:57:39Z,1.5s"), lines("2 a() ok @490000000..500000000", "1 b() ok @0..1500000000")},
	{"names of operations", "f=f,invoke=i,return=r,op.1=put,op.INCR=add", lines("f,i,r", "1,1,2", "incr,3,4", "get,5,6"), lines("1 put() ok @1..2", "2 add() ok @3..4", "3 get() ok @5..6")},
	{"one column for what was written and read", "f=f,in=v,out=v,invoke=i,return=r", lines("f,v,i,r", "write,5,1,2", "read,5,3,4"), lines("1 write(5) ok @1..2", "2 read() = 5 ok @3..4")},
	{"empty cells and texts as null", "f=f,in=v,out=o,invoke=i,return=r,nil=|NULL", lines("f,v,o,i,r", "put,NULL,,1,2", "get,,,3,4"), lines("1 put(null) = null ok @1..2", "2 get(null) = null ok @3..4")},
	{"names with dots", `f=a.db\.op,in=a.db.value,invoke=s\.t,return=e`, lines(`{"a":{"db.op":"put","db.value":5},"s.t":1,"e":2}`), "1 put(5) ok @1..2\n"},
	{"what stands around a table", "f=op,invoke=start,return=end", lines("sep=;", "Load of Monday; 1, 2;", "", " OP ;Start;End;;", "inc;1;2;;", "---;---;---;;", ";;;;", "inc;3;4;;"), lines("1 inc() ok @1..2", "2 inc() ok @3..4")},
	{"the greatest integer is no time of a return", "f=f,invoke=i,return=r", lines("f,i,r", "a,1790000000000000000,9223372036854775807", "b,1790000000000000000,7433372036854775807", "c,1790000000000000000,9.223372036854776e+18", "d,1790000000000000000,1790000000000000005"),
		lines("1 a() info @0", "2 b() info @0", "3 c() info @0", "4 d() ok @0..5")},
	{"answers of Python", "f=f,out=o,invoke=i,return=r", lines("f,o,i,r", "cas,True,1,2", "cas,FALSE,1,2", "read,True,1,2"), lines("1 cas() = true ok @1..2", "2 cas() = false ok @1..2", `3 read() = "True" ok @1..2`)},
	{"escapes and empty words", `f=a\,b,in=c\+d,invoke=i,return=r,nil=-`, lines(`"a,b",c+d,i,r`, "w,-,1,2"), "1 w(null) ok @1..2\n"},
}

func TestForeignFormats(t *testing.T) {
	for _, c := range foreignLoads {
		t.Run(c.name, func(t *testing.T) {
			h, r, err := load(c.text, c.options)
			if err != nil {
				t.Fatal(err)
			}
			if r.Format != c.format || h.Header.Model != c.model {
				t.Errorf("format %s (%s) and model %q, want %s and %q", r.Format, r.Why, h.Header.Model, c.format, c.model)
			}
			if d := compare.Text(c.want, compare.Show(h)); d != "" {
				t.Errorf("-want +got:\n%s", d)
			}
			if err := history.Validate(h); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestTables(t *testing.T) {
	for _, c := range tableLoads {
		t.Run(c.name, func(t *testing.T) {
			h, r, err := load(c.text, Options{Map: c.mapping})
			if err != nil {
				t.Fatal(err)
			}
			if d := compare.Text(c.want, compare.Show(h)); d != "" || r.Format != "table" {
				t.Errorf("%s; -want +got:\n%s", r.Format, d)
			}
			if err := history.Validate(h); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestAChaosStateIsTheInitialValue(t *testing.T) {
	h, _, err := load(foreignLoads[7].text, Options{})
	if err != nil || h.Header.Initial != history.Int(7) {
		t.Errorf("initial %s, %v", h.Header.Initial.Text(), err)
	}
}

// tableRefusals name the file, the line, the column and the mapping at fault.
var tableRefusals = []struct{ mapping, text, want string }{
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1,2", "inc,soon,3"), "-:3:5: soon is not a time; expected a number, or a date such as 2020-05-13T10:57:38.07Z (mapping invoke=i)"},
	{"f=f,invoke=i,return=r,unit=s", lines("f,i,r", "inc,9223372036854775807,2"), "-:2:5: 9223372036854775807 is not a time; expected a number, or a date such as 2020-05-13T10:57:38.07Z (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1e1000000000,2"), "-:2:5: 1e1000000000 is not a time; expected a number, or a date such as 2020-05-13T10:57:38.07Z (mapping invoke=i)"},
	{"f=op,invoke=begin,return=end", lines("op,start,end"), `-:1: there is no column "begin"; the columns are op, start, end (mapping invoke=begin)`},
	{"f=op,invoke=strat,return=end", lines("op,start,end"), `-:1: there is no column "strat"; did you mean "start"? (mapping invoke=strat)`},
	{"f=f,invoke=i,return=r,outcome=o", lines("f,i,r,o", "inc,1,2,maybe"), "-:2:9: the status maybe has no meaning yet; map it with ok= if the store answered, refused= if its answer was no, fail= if the operation certainly had no effect, or info= if that is unknown. Only answers are checked (mapping outcome=o)"},
	{"f=f,invoke=i,return=r,outcome=o", lines("f,i,r,o", "inc,1,,ok"), "-:2: the operation is ok, but has no return time (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", ",1,2"), "-:2: the row names no operation; if such rows are other messages of the log, leave them out with an empty skip= in the mapping (mapping f=f)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,,2"), "-:2: the operation has no invoke time; if such rows are not operations, leave them out by their " +
		"name, with skip=NAME in the mapping (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1,2,3"), "-:2: the row has 4 cells, but the header has 3; quote cells that contain the separator"},
	{"f=f,invoke=i,return=r", lines("f,i,r", `"inc,1,2`), "-:2:10: extraneous or missing \" in quoted-field"},
	{"f=f,invoke=i,return=r", lines("f,i,f"), `-:1: the column "f" appears twice`},
	{"process=p,f=f,type=t", lines("p,f,t", "1,inc,perhaps"), "-:2:7: perhaps is not a known event type; map it with start=, end=, ok=, fail= or info=, or with skip= if the row is no event (mapping type=t)"},
	{"process=p,f=f,type=t", lines("p,f,t", ",inc,call"), "-:2: the row names no process (mapping process=p)"},
	{"f=f,invoke=i,return=r", lines(`{"f":"inc","i":"x"}`), "-:1:12: x is not a time; expected a number, or a date such as 2020-05-13T10:57:38.07Z (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "\xff,1,2"), "-:2:1: the cell is not valid UTF-8; save the file as UTF-8"},
	{"f", "", `mapping "f": expected name=column, as in f=op`},
	{"f=a,f=b", "", `mapping f=b: "f" appears twice`},
	{"retrun=a", "", `mapping retrun=a: unknown name "retrun"; did you mean "return"?`},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1,2.5"), "-:2:7: 2.5 has a fraction, so its unit is unclear; add unit=s, unit=ms, unit=us or unit=ns (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1.77E+18,1.77E+18", "inc,1.77E+18,1.77E+18"),
		"-:3:14: operations have zero duration: times like 1.77E+18 look rounded, perhaps by a spreadsheet; export them at full precision (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,2026-02-02 10:57,2026-02-02 10:57", "inc,2026-02-02 10:58,2026-02-02 10:58"),
		"-:2:5: operations have zero duration: times like 2026-02-02 10:57 look rounded, perhaps by a spreadsheet; export them at full precision (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,57:38.1,57:38.2"),
		"-:2:5: 57:38.1 has no hour or no seconds, as when a spreadsheet saves what it shows; export the file again, or format the column as yyyy-mm-dd hh:mm:ss.000 before saving (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,01/02/2024 10:57:38,01/02/2024 10:57:39"),
		"-:2:5: 01/02/2024 10:57:38 may be 2024-01-02 or 2024-02-01; write dates with the year first (mapping invoke=i)"},
	{"f=f,invoke=i,return=r,unit=s", lines("f;i;r", "inc;1,234;1,235"), "-:2:5: 1,234 is ambiguous (decimal comma or thousands separator); write it without a comma (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,12ms,2026-02-02 10:57:38"), "-:2:10: 2026-02-02 10:57:38 is a date without a zone, but 12ms on line 2 is a duration; use one format for all times (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,2026-02-02 10:57:38,2026-02-02 10:57:39Z"),
		"-:2:25: 2026-02-02 10:57:39Z is a date with a zone, but 2026-02-02 10:57:38 on line 2 is a date without a zone; use one format for all times (mapping return=r)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,1770000000,1770000001", "inc,1770000002123,1770000003123"),
		"-:3:5: 1770000002123 is a Unix time in a different unit from 1770000000 on line 2; use one unit for all times (mapping invoke=i)"},
	{"f=f,invoke=i,return=r", lines("f,i,r", "inc,23:59:59,23:59:59.5", "inc,00:00:01,00:00:02"),
		"-:3:5: 00:00:01 is more than 12 hours from 23:59:59 on line 2, so midnight may fall between them; include the dates (mapping invoke=i)"},
	{"f=f,invoke=i,return=lat", lines("f,i,lat", "inc,1000,100", "inc,1200,100"),
		"-:2: the operation returns at 100 ns, before its call, as do most operations; if the column is a latency, map it with took=. Only if the clock stepped back, set --clock-error to the size of that step; it hides violations that are shorter (mapping return=lat)"},
	{"f=a.f,invoke=i,return=r,key=a.key", lines(`{"a":{"f":"put","k":1},"i":1,"r":2}`), `-:1: no row has "a.key" (mapping key=a.key); did you mean "a.k"?`},
	{"f=f,invoke=i,return=r,out=o", lines("f,i,r,o", "get,1,2,NULL"),
		"-:2:9: NULL was returned but never written; add nil=NULL to the mapping if it means that nothing was found, or nil=null if it is a value (mapping out=o)"},
	{"process=p,f=f,type=t,time=w", lines("p,f,t,w", "1,inc,call,"), "-:2: the event has no time (mapping time=w)"},
	{"f=op,invoke=s,return=e", lines("Load of Monday,,", ",,", "o,s,e", "inc,1,2"), `-:3: there is no column "op"; did you mean "o"? (mapping f=op)`},
	{"f=a,invoke=t,return=t", "", "invoke and return name the same column; if rows have one time and a latency, use took="},
	{"f=a,invoke=t,return=u,took=v", "", "the mapping has invoke, return and took; give only two of them"},
	{"f=a,invoke=t,return=u,ok=x,fail=x", "", `mapping fail=x: "x" already means ok`},
	{"f=a,unit=h", "", `mapping unit=h: unknown unit "h"; expected ns, us, ms or s`},
	{"invoke=a,return=b", "", "the mapping names no column for f, the operation"},
	{"f=a,invoke=b", "", "the mapping needs columns for invoke and return, or for type; without them it needs process, as only the order of each client's rows is known"},
	{"f=a,type=b", "", "the mapping of events names no column for process, which pairs them"},
	{"f=a,process=p,type=b,invoke=c", "", "the mapping has type, for rows that are events, and invoke or return, for rows that are operations"},
	{"f=a,invoke=b,return=c,time=d", "", "the mapping has time without type: a row that is an operation has invoke and return"},
}

func TestTablesAreRefusedWithThePlaceAndTheMapping(t *testing.T) {
	for _, c := range tableRefusals {
		if _, _, err := load(c.text, Options{Map: c.mapping}); err == nil || err.Error() != c.want {
			t.Errorf("%s\n got %v\nwant %s", c.mapping, err, c.want)
		}
	}
}

var foreignRefusals = []struct{ name, text, want string }{
	{"a table without a mapping", "a,b\n1,2\n", "-:1: unknown history format; formats tried: " + formatNames() + "; to read a CSV table or JSON Lines, name the columns with --map (pinyon help formats)"},
	{"a method of another object", "# queue\n0 1 2 PUSH 1\n", `-:2: unknown method "push" of a queue`},
	{"two objects in one log", "# queue\n# stack\n", `-:2: a second object "stack"`},
	{"a row that is none", "# queue\n0 1 2\n", `-:2: expected [process] start end method values, or [process] method values start end, got "0 1 2"`},
	{"a removal without what it removed", "# queue\n0 1 2 DEQ\n", `-:2: deq has the wrong values: ""`},
	{"a time beyond 64 bits", "# queue\n0 1 18446744073709551615 DEQ 1\n", `-:2: start "1" and end "18446744073709551615" must be 64-bit integers`},
	{"chaos: a time that is none", `{"action":"invoke","proc":1,"time":5}` + "\n", `-:1:29: "time" must be a time such as 2020-05-13T10:57:38.07Z, got 5`},
	{"chaos: no process", `{"action":"invoke","data":1}` + "\n", `-:1:1: the event needs "proc", a number or a name`},
	{"chaos: an event without action", lines(`{"action":"invoke","proc":1}`, `{"proc":1}`), `-:2:1: an event without "action"`},
	{"s2: another end", lines(`{"event":{"Start":"Read"},"client_id":1,"op_id":1}`, `{"event":{"Finish":"AppendDefiniteFailure"},"client_id":1,"op_id":1}`),
		"-:2:2: process 1 finishes append (op_id 1), but what it started is read (op_id 1)"},
	{"plume: truncated", lines("w(1,1,1,1)", "r(1,1,2,2"), `-:2: invalid step "r(1,1,2,2"; expected r(key,value,session,transaction) or w(...), with four integers`},
	{"plume: a step on two lines", lines("w(1,1,1,1)", " r(1,", "1,1,1)"), `-:2: invalid step "r(1,"; expected r(key,value,session,transaction) or w(...), with four integers`},
	{"plume: two sessions", lines("w(1,1,1,1)", "r(1,1,2,1)"), "-:2: transaction 1 is in session 2 here, but in session 1 on line 1; transaction numbers must be unique across sessions"},
	{"s2: no start", `{"event":{"Finish":"ReadFailure"},"client_id":1,"op_id":1}`, "-:1:2: process 1 finishes read (op_id 1) without having started it"},
	{"s2: unknown", `{"event":{"Start":{"Trim":{}}},"client_id":1,"op_id":1}`, "-:1:2: unknown start Trim; expected Append, Read or CheckTail"},
	{"etcd: unknown request", `{"ClientId":1,"Input":{"Type":"watch"},"Call":1,"Output":{},"Return":2}`,
		`-:1:15: unknown type "watch" of a request; expected range, txn, leaseGrant, leaseRevoke, compact or defragment`},
	{"etcd: an answer before its call", `{"ClientId":1,"Input":{"Type":"defragment"},"Call":3,"Output":{"Revision":1},"Return":2}`,
		"-:1:78: the request has a response, but returns at 2, before its call at 3"},
	{"etcd: the answer of another request", `{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a"}},"Call":3,"Output":{"Revision":1},"Return":4}`,
		"-:1:71: the response to a range needs Range"},
	{"turnpike: unknown kind", lines("UniqueID,ClientID,Kind,Action,Payload", "1,1,Timeout,put,"), "-:2:5: unknown Kind Timeout; expected Invocation or Response"},
	{"one of our own keys that is not", `{:type :invoke :process 1 :f :read :pinyon/outt 1}`, "-:1:36: unknown key :pinyon/outt"},
	{"one of our own keys with another value", `{:type :invoke :process 1 :f :read :pinyon/id "a"}`, `-:1:36: :pinyon/id cannot be "a"`},
	{"a header that is none", "; pinyon-history times {}\n", `-:1:24: the header line is missing; the first line must be {"pinyon":"history","version":1}, plus optional fields`},
	{"a clock that is none", "; pinyon-history sundial {}\n", `-:1: expected times or lines after "; pinyon-history", got "sundial"`},
}

func TestForeignFormatsAreRefused(t *testing.T) {
	for _, c := range foreignRefusals {
		t.Run(c.name, func(t *testing.T) {
			if _, _, err := load(c.text, Options{}); err == nil || err.Error() != c.want {
				t.Errorf("\n got %v\nwant %s", err, c.want)
			}
		})
	}
}
