package importers

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/compare"
)

func porcupineOp(client int, in, out string, call, ret int64) string {
	return fmt.Sprintf(`{"ClientId":%d,"Input":%s,"Call":%d,"Output":%s,"Return":%d}`+"\n", client, in, call, out, ret)
}

const (
	clientRead = "[0 :invoke :read nil] [0 :ok :read 1] "
	plainRows  = "f=f,in=v,out=r,invoke=a,return=b"
)

// ordinaryFiles gives a part of what each file is read as, or of its error.
var ordinaryFiles = []struct{ name, text, mapping, want string }{
	{"a nemesis that invokes", clientRead + "[:nemesis :invoke :add 1] [:nemesis :ok :add 1]", "", "note add @2 1\nnote add @3 1"},
	{"a nemesis by another name", clientRead + "[:monkey :invoke :kill-node 1]", "", "note kill-node @2"},
	{"a named client with a pending write", clientRead + "[:setup :invoke :write 1]", "", ":setup write(1) info"},
	{"a named client that completes", clientRead + "[:a :invoke :start 1] [:a :ok :start 1]", "", ":a start(1) ok"},
	{"Unix times in EDN", `{:type :info :process :nemesis :f :kill} {:type :invoke :process 0 :f :read :time 1770000000000000005}
		{:type :ok :process 0 :f :read :value 1 :time "1770000000000000009"}`, "", "0 read() = 1 ok @0..4\nnote kill @0"},
	{"renamed events", "[0 :invoke :Look nil] [0 :ok :Look nil]", "op.LOOK=read,op.read=write", "0 read() = null ok"},
	{"renamed native operations", lines(`{"pinyon":"history","version":1}`, `{"process":0,"f":"SWAP","in":[1,2],"invoke":1,"return":2,"outcome":"fail"}`),
		"op.swap=cas", "0 cas([1,2]) fail @1..2 refused"},
	{"etcd versions, none returned", "[0 :invoke :read [3 [nil nil]]] [0 :ok :read [3 [nil nil]]]", "", "0 read 3() = null ok"},
	{"Porcupine: a missing key", porcupineOp(0, `{"Op":"get","Key":"x","Value":""}`, `{"Value":""}`, 1, 2), "", `model kv, initially ""`},
	{"Porcupine: an empty queue", porcupineOp(0, `{"Op":"dequeue","Value":0}`, "0", 1, 2), "", "dequeue() = null"},
	{"Porcupine: a queue that holds 0", porcupineOp(0, `{"Op":"enqueue","Value":0}`, "0", 1, 2) + porcupineOp(0, `{"Op":"dequeue","Value":0}`, "0", 3, 4), "", "dequeue() = 0"},
	{"Porcupine: no client ids", porcupineOp(0, `{"Op":"write","Value":1}`, "0", 1, 5) + porcupineOp(0, `{"Op":"read","Value":0}`, "1", 2, 4), "", "1 write(1) ok @1..5\n2 read() = 1"},
	{"Porcupine: an error field", porcupineOp(0, `{"Op":"put","Value":1}`, `{"Value":0,"Err":"timeout"}`, 1, 2), "", "outcome="},
	{"Porcupine: an unmapped code", porcupineOp(0, `{"Op":2,"Value":1}`, "0", 1, 2), "op.1=put", "unknown operation 2"},
	{"Porcupine: a Found flag", porcupineOp(0, `{"Op":"get","Value":0}`, `{"Value":0,"Found":false}`, 1, 2) + porcupineOp(0, `{"Op":"get","Value":0}`, `{"Value":0,"Found":true}`, 3, 4), "",
		"= null ok @1..2\n0 get() = 0 ok @3..4\nmodel kv, initially ,"},
	{"Porcupine: only a flag", porcupineOp(0, `{"Op":"contains","Value":3}`, `{"Ok":true}`, 1, 2), "", "contains(3) = true"},
	{"Porcupine: additions to its mapping", porcupineOp(0, `{"Op":0,"Value":0}`, "-1", 1, 2), "op.0=get,nil=-1,unit=us", "get() = null ok @1000..2000"},
	{"a unit for EDN", clientRead, "unit=ms", "only op.NAME applies"},
	{"null is not a client", "p,f,v,r,a,b\nnull,put,1,,1,2\nnull,put,2,,3,4\n", plainRows + ",process=p", "1 put(1) ok @1..2\n2 put(2)"},
	{"native lines in an array", `[{"pinyon":"history","version":1}]`, "", "one object per line"},
	{"an unknown array", `[{"who":1}]`, "", "--map"},
	{"an empty outcome", "f,v,r,a,b,s\nput,1,,1,2,\n", plainRows + ",outcome=s,info=", "put(1) info"},
	{"an error without an outcome", "f,v,r,a,b,e\nput,1,,1,2,timeout\n", plainRows + ",error=e", "nothing checks its error timeout"},
	{"an exponent with a leading zero", "f,v,r,a,b\nput,1,,1.5e+08,1.25e+09\n", plainRows, "@150000000..1250000000"},
	{"turnpike: a client with two calls", "UniqueID,ClientID,Kind,Action\n0,3,Invocation,a\n1,3,Invocation,b\n", "", "last client 3;"},
}

func TestOrdinaryFiles(t *testing.T) {
	for _, c := range ordinaryFiles {
		h, rep, err := load(c.text, Options{Map: c.mapping})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%smodel %s, initially %s, last client %s; %v", compare.Show(h), h.Header.Model, rep.Defaults.Initial.Text(),
				h.ClientOf(h.Process(h.Len()-1)).Label(), rep.Remarks)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s:\ngot  %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestVersionsClaimTheirOracle(t *testing.T) {
	h, _, err := load("[0 :invoke :write [nil 2]] [0 :ok :write [1 2]]", Options{})
	if err != nil || fmt.Sprint(h.Header.Oracles) != "[key-version:idle-writes=new]" ||
		compare.Show(h) != "0 write(2) ok @0..1 version=1\n" {
		t.Errorf("%+v, %v", h, err)
	}
}

func TestPositionsInAnyOrder(t *testing.T) {
	s := ingest.NewSource("", "ab\n\ncde\nf", &Options{})
	for i := range 100 {
		for _, at := range []int{i / 10, i % 10} {
			above := strings.Split(s.Text[:at], "\n")
			if line, col := s.Line(at), s.Col(at); int(line) != len(above) || col != len(above[len(above)-1])+1 {
				t.Fatalf("offset %d is not %d:%d", at, line, col)
			}
		}
	}
}
