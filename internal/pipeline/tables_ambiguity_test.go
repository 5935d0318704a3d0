package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
)

func withModel(name string) pinyon.Options { return pinyon.Options{Model: name} }

func TestAmbiguousStatementsAskForAChoice(t *testing.T) {
	const late = "1,,select,k; 2,,select,k; 1,8,upsert,k,1; 1,8,commit; 2,9,upsert,k,2; 2,9,commit"
	snapshot := atLevel("snapshot-isolation")
	tableKind{"session,id,op,key,value,result,status", sqlLog.mapping + ",txn=id", "rw-register"}.check(t, []tableCase{
		{name: "late id", rows: late, want: "refused", says: "autocommit=off"},
		{name: "joined", rows: late, mapping: "autocommit=off", options: snapshot, want: "violation"},
		{name: "apart", rows: late, mapping: "autocommit=on", options: snapshot, want: "consistent"},
	})
	const commits = "1,begin; 1,insert,k,4; 1,commit,,,0; 2,begin; 2,select,k,,4; 2,commit,,,1"
	sqlLog.check(t, []tableCase{
		{name: "commit numbers", rows: commits, want: "refused", says: "committed="},
		{name: "0 failed", rows: commits, mapping: "committed=1", want: "violation"},
		{name: "both succeeded", rows: commits, mapping: "committed=0|1", want: "consistent"},
	})
}

func TestSavepoints(t *testing.T) {
	const undone = "1,begin; 1,insert,k,1; 1,savepoint a; 1,update,k,2; 1,savepoint b; 1,rollback to a; 1,commit; "
	sqlLog.check(t, []tableCase{
		{name: "undone write", rows: undone + "2,select,k,,2", want: "violation"},
		{name: "kept write", rows: undone + "2,select,k,,1", want: "consistent"},
		{name: "released", rows: "1,begin; 1,savepoint a; 1,release a; 1,rollback to a", want: "refused", says: ":5:"},
	})
}

func TestCellsAreReadByTheirOperation(t *testing.T) {
	const busy = "1,0,1,lock,m,,,OK; 2,2,3,lock,m,,,TAKEN"
	const stale = "1,1700000000000,1700000000001,put,k,1; 1,1700000005000,1700000005001,get,k,,null"
	bound := pinyon.Options{MaxStaleness: "1s"}
	const finals = "1,0,9,put,k,1; 2,0,9,put,k,2; 1,20,21,get,k,,1,%s; 2,20,21,get,k,,2,true"
	marked := tableKind{"session,start,end,op,key,value,result,last,status", callLog.mapping + ",hint.final=last", "kv"}
	marked.check(t, []tableCase{
		{name: "final", rows: fmt.Sprintf(finals, "true"), options: atLevel("eventual"), want: "violation"},
		{name: "not final", rows: fmt.Sprintf(finals, "no"), options: atLevel("eventual"), want: "consistent"},
		{name: "unknown mark", rows: fmt.Sprintf(finals, "soon"), options: atLevel("eventual"), want: "refused"},
	})
	callLog.check(t, []tableCase{
		{name: "unknown status", rows: busy, mapping: "ok=OK|TAKEN", options: withModel("mutex"), want: "refused"},
		{name: "refusal", rows: busy, mapping: "refused=TAKEN", options: withModel("mutex"), want: "consistent"},
		{name: "grant", rows: busy, mapping: "accepted=TAKEN", options: withModel("mutex"), want: "violation"},
		{name: "no unit", rows: stale, options: bound, want: "refused", says: "unit=ms"},
		{name: "unit", rows: stale, mapping: "unit=ms", options: bound, want: "violation"},
		{name: "stat", rows: "1,0,1,create,d,f,7; 1,2,3,stat,d,f,,ENOENT", mapping: "fail=ENOENT",
			options: withModel("namespace"), want: "violation"},
		{name: "refused cas", rows: "1,0,1,put,k,1; 2,2,3,cas,k,[4|5],false; 1,4,5,get,k,,null",
			options: pinyon.Options{Level: "session", FailCas: "drop"}, want: "violation"},
		{name: "stream", rows: "1,0,1,begin; 1,2,3,send,t,a,0; 1,4,5,abort; 2,6,7,poll,t,,[[0|'a']]",
			options: withModel("stream"), want: "violation", says: "aborted"},
	})
	const counts = "1,incr,k,1; 1,incr,k,2; 1,get,k,2"
	untimedCalls.check(t, []tableCase{
		{name: "amount or reply", rows: counts, want: "violation", says: "column-guessed"},
		{name: "reply", rows: counts, mapping: "op.incr=increment-and-get", want: "consistent"},
		{name: "amount", rows: counts, mapping: "op.incr=incr-by", want: "violation"},
		{name: "alias", rows: "1,add,,5; 1,add,,6; 1,remove,,6", options: withModel("queue"), want: "violation"},
	})
	tableKind{"session,op,a,b,value", "process=session,f=op,key=a+b,in=value,out=value", "kv"}.check(t, []tableCase{
		{name: "key of two columns", rows: "1,put,x,,1; 1,put,,x,2; 1,get,x,,1", want: "consistent"},
	})
}

func TestRangesInAnySpelling(t *testing.T) {
	sqlLog.check(t, []tableCase{
		{name: "condition", rows: "1,insert,5,1; 1,select,floor = 2 or floor = 3", want: "refused", says: "a range"},
		{name: "literal", rows: "1,insert,5,1; 1,select,floor = 2", mapping: "keys=literal", want: "consistent"},
		{name: "real braces", rows: "1,insert,{u}:1,1; 1,select,{u}:2", want: "consistent"},
		{name: "bound", rows: "1,select,{'from':'2'}; 1,insert,5,1", want: "refused", says: "another type"},
	})
}

func TestTextFormats(t *testing.T) {
	const header = `{"pinyon":"history","version":1,"model":"rw-register"}` + "\n"
	txn := func(steps string) string {
		return `{"process":0,"f":"txn","in":` + steps + `,"out":` + steps + `,"invoke":1,"return":2,"outcome":"OK"}`
	}
	for text, want := range map[string]string{
		"# made by hand\n\n" + header + "\n" + txn(`[["r","a",null],["w","a",1]]`): "consistent",
		header + txn(`[["r",{"under":"a"},null],["w","a",1]]`):                     "looks like a range",
		"w(5,0,9,9)\nr(5,0,1,1)\nw(5,1,1,1)\nr(5,0,2,2)\nw(5,2,2,2)\n":             "violation",
		"r 1 0\nw 1 1\n===\nr 1 0\nw 1 2\n":                                        "violation",
		"r 1 0\nw 1 1\n---\nr 1 1\nw 1 2\n":                                        "consistent",
		"[a==? a:=1]\n---\n[a==? a:=2]\n":                                          "violation",
		"// the second did not commit\n[a==? a:=1]\n---\n[a==? a:=2]! [a==1]\n":    "consistent",
	} {
		path := filepath.Join(t.TempDir(), "history")
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		r, err := pinyon.CheckFile(t.Context(), path, atLevel("snapshot-isolation"))
		if got := fmt.Sprint(r.Kind, err); !strings.Contains(got, want) {
			t.Errorf("%s\ngot %s, want %s", text, got, want)
		}
	}
}
