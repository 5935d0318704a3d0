package kvstores

import (
	"encoding/json"
	"testing"
)

func TestKvtxnValidatesRanges(t *testing.T) {
	for bug, commits := range map[string]bool{"": false, "phantom": true} {
		node, err := kvtxn().New(Config{ID: "n1", Nodes: []string{"n1"}, Bug: bug})
		if err != nil {
			t.Fatal(err)
		}
		do := func(in, want string) {
			t.Helper()
			if r := node.Do(t.Context(), Request{In: []byte(in)}); r.Outcome != OK || want != "" && string(r.Out) != want {
				t.Errorf("got %s %s, want %s", r.Out, r.Error, want)
			}
		}
		do(`[["w","a/1",1],["w","a/2",2],["w","a/3",3],["w","b/1",4]]`, "")
		do(`[["delete","a/3",null],["delete","a/3",null],["insert","a/0",5],["scan",{"prefix":"a/","where":"value % 2 == 1"},null],["scan",{"to":"b","limit":1,"reverse":true},null]]`,
			`[["delete","a/3",true],["delete","a/3",false],["insert","a/0",5],["scan",{"prefix":"a/","where":"value % 2 == 1"},[["a/0",5],["a/1",1]]],["scan",{"to":"b","limit":1,"reverse":true},[["a/2",2]]]]`)

		var steps []txnStep
		_ = json.Unmarshal([]byte(`[["scan",{"prefix":"c/"},null],["insert","c/ann",6]]`), &steps)
		ann, err := node.(*txnNode).execute(t.Context(), steps)
		do(`[["scan",{"prefix":"c/"},null],["insert","c/bob",7]]`, "")
		if at, _ := node.(*txnNode).log.commit(ann); err != nil || at != conflictTimestamp != commits {
			t.Errorf("bug %q: the second booking got the timestamp %d; %v", bug, at, err)
		}
	}
}

// Under read-skew a transaction is still read committed: its view only moves forward.
func TestKvtxnReadsAgainFromTheNewSnapshot(t *testing.T) {
	node, err := kvtxn().New(Config{ID: "n1", Nodes: []string{"n1"}, Bug: "read-skew"})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	reader := &execution{node: node.(*txnNode), seen: map[string][]json.RawMessage{}, bug: "read-skew"}
	for want := 1; want <= 2; want++ {
		node.Do(t.Context(), Request{F: "txn", In: marshal([][]any{{"append", "k", want}})})
		if reader.Snapshot, err = reader.node.catchUp(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := reader.list(`"k"`); len(got) != want {
			t.Errorf("after %d appends it read %s", want, got)
		}
	}
}
