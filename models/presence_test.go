package models_test

import (
	"strings"
	"testing"
)

func TestReplaceAndExists(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"kv", `a replace k 5 "NOT_STORED"; a exists k - 0; a put k 6 -; a replace k 7 "STORED"; a get k - 7`, "consistent"},
		{"kv", "a replace k 5 true", "violation"},
		{"kv", "a replace k 5 404; a get k - 5", "violation"},
		{"kv", "a put k 5 -; a replace k 6 false", "violation"},
		{"kv", "p replace k 5 ?; a get k - 5", "violation"},
		{"kv", "a put k 4 -; p replace k 5 ?; a get k - 5", "consistent"},
		{"kv", `a put k 5 -; a setxx k 6 "OK"; a setxx j 6 null; a exists k - 200; a exists j - 404`, "consistent"},
		{"kv", "a put k 5 -; a replace k 6 -", "got nothing"},
		{"kv", "a put k 5 -; a replace k 6 409", "got 409"},
		{"kv", "a put k 5 -; a replace k 6 412", "got 412"},
		{"kv", `a put k 5 -; a replace k 6 "EXISTS"`, `got "EXISTS"`},
		{"kv", "a put k 1 -; a replace k [1,2] true; a get k - 2", "as cas"},
		{"kv", "a exists k - true", "violation"},
		{"kv", "a put k 5 -; a exists k - false", "violation"},
		{"kv", `a put k 5 -; a replace k 6 true; a scan - - [["k",5]]`, "violation"},
	})
	expectNative(t, `,"initial":0`, [][3]string{
		{"kv", "a exists k - false; a put k 0 -; a exists k - true; a replace k 5 true; a get k - 5", "consistent"},
		{"kv", "a replace k 5 false; a get k - 5", "violation"},
		{"kv", "a put k 5 -; a exists k - false", "violation"},
	})
}

func TestRefusedRelease(t *testing.T) {
	for model, granted := range map[string]string{"owner-mutex": "-", "fenced-mutex": "7"} {
		held := "a lock k - " + granted + "; "
		expectNative(t, "", [][3]string{
			{model, "b unlock k - false; " + held + `b unlock k - "no"; a unlock k - true; a unlock k - false`, "consistent"},
			{model, held + "a unlock k - false", "violation"},
			{model, held + "b unlock k - false; b lock k - " + strings.Replace(granted, "7", "8", 1), "violation"},
			{model, `a lock k {"owner":"x"} ` + granted + `; a unlock k {"owner":"y"} false; a unlock k - -`, "consistent"},
			{model, `a lock k {"owner":"x"} ` + granted + `; b unlock k {"owner":"x"} false`, "violation"},
		})
	}
	expectNative(t, `,"initial_unknown":true`, [][3]string{
		{"owner-mutex", "a unlock k - false; b unlock k - -", "consistent"},
		{"owner-mutex", "a unlock k - false; a unlock k - -", "violation"},
	})
	expectNative(t, "", [][3]string{
		{"owner-mutex", "a lock k - -; b unlock k - 0", "may mean that it did not succeed"},
		// Here false may mean that holds remain.
		{"reentrant-mutex", "a lock k - -; a lock k - -; a unlock k - false; a unlock k - true", "got false"},
		// A holder of one mode may be refused when it releases the other.
		{"rw-mutex", "a rlock k - -; a wunlock k - false", "got false"},
		// A refused acquire does not change the owner of its client either.
		{"owner-mutex", `a lock k {"owner":"x"} true; a lock k {"owner":"y"} false; a unlock k - -`, "consistent"},
	})
}

func TestReleaseOfALeaseAnswersYes(t *testing.T) {
	expectNative(t, "", [][3]string{
		{"lease:ttl=5s", `a release k - "yes"`, "violation"},
		{"lease:ttl=5s", `a acquire k - -; a release k - "yes"; a release k - "OK"`, "consistent"},
	})
}

func TestNumbersInTablesCanBeAppendedTo(t *testing.T) {
	const thenText = `a put k "b" -; a append k "a" -; a get k - "ba"`
	for _, row := range [][3]string{
		{"", `a put k 10 -; a append k "a" -; a get k - "10a"`, "consistent"},
		{"", `a put k 1 1; a get k - 1; a append k 0 -; a cas k [10,7] 1; a swap k 8 7; a get k - 8`, "consistent"},
		{"", `a put k 10 10; a append k "a" -; a get k - 10`, "violation"},
		{"", `a put k 10 -; a append k "a" -; a put n 1 -; a add n 1 2`, "consistent"},
		{"", `a put k 10 -; a incr k - 11; a append k "a" -`, "cannot check both"},
		{"", `a put k 10 -; a scan - - [["k",10]]; ` + thenText, "consistent"},
		{"", `a put k 10 -; a scan - - [["k",10]]; a append k "a" -; a scan - - [["k","10a"]]`, "consistent"},
		{"", `a put k 10 -; a scan - - [["k",11]]; a append k "a" -`, "violation"},
		{"", `a put k 10 -; a scan - {"where":"value>5"} [["k",10]]; a append k "a" -`, "selects by value"},
		{"", `a put k 10 -; a cas k {"from":10,"to":11} true; a append k "a" -; a get k - "11a"`, "consistent"},
		{"", `a put k 1.50 -; a append k "a" -; a get k - "1.50a"`, "does not keep its spelling"},
		{"", `a put k 1.50 -; ` + thenText, "consistent"},
		{"", `a put k 1 -; a add k 1 2; ` + thenText, "consistent"},
		{"", thenText + `; a put k 1 -; a add k 1 2`, "consistent"},
		{"", `a put k 1 -; p add k 1 ?; ` + thenText, "cannot check both"},
		{"", `a put k "v" -; a append k 0 -; a get k - "v0"`, "consistent"},
		{`,"initial":0`, `a get k - 0; a put k "v" -; a append k "-" -; a get k - "v-"`, "consistent"},
		{`,"initial":0`, `a get k - 0; a put k "b" -; a append k "a" -; a get k - "ba"`, "consistent"},
	} {
		h := nativeScript(t, row[0], row[1])
		h.Format = "table"
		if got := outcome("kv", h, ""); !strings.Contains(got, row[2]) {
			t.Errorf("%s: got %s, want %s", row[1], got, row[2])
		}
	}
}

func TestOnlyDefiniteRefusalsOfStreamsAreErrors(t *testing.T) {
	const sent = `a send p "x" 0; b poll p - [[0,"x"]]; `
	for want, results := range map[string][]string{
		"consistent": {`"NO_ERROR"`, `"NONE"`, `{"error":"NONE"}`, `{"error":0}`, `"node-1"`, `"notifications"`,
			`{"member":"m1","leader":false}`},
		"no effect as fail": {"false", `"error"`, `"CommitFailedException"`, `"UNKNOWN_MEMBER_ID"`, `{"ok":false}`,
			`{"error":"REBALANCE_IN_PROGRESS"}`, `{"status":409}`, `"OFFSET_OUT_OF_RANGE"`, `"INVALID_REQUEST"`},
	} {
		for _, result := range results {
			expectNative(t, "", [][3]string{
				{"stream", sent + "b commit p 1 " + result, want},
				{"stream", sent + `b subscribe - "g" ` + result, want},
			})
		}
	}
}

// The values of stream and watch that have shapes are read in full.
func TestShapesOfStreamsAndWatches(t *testing.T) {
	const event = `w watch - {"prefix":"k","revision":"2"} [[{"key":"k","revision":2,"value":5}]]`
	const put = `[{"op":"put","key":"k","value":5}]`
	expectNative(t, "", [][3]string{
		{"stream", `a send p "x" 0; b commit p 1 "REBALANCE_FAILED"; b committed p - null`, "record a call that had no effect as fail"},
		{"stream", `a send p "x" 0; b seek p 0 false`, "got false"},
		{"stream", `a send p "x" 0; b subscribe - {"group":"g","auto":false} "OK"; b seek p 0 0; b poll p - [[0,"x"]]`, "consistent"},
		{"watch", `a txn - {"success":` + put + `} {"revision":2}; ` + event, "consistent"},
		{"watch", `a txn - {"compare":[{"key":"k","version":1}],"then":` + put + `} {"succeeded":"False","revision":2}; ` + event, "violation"},
		{"watch", `a delete - {"key":"a","range_end":"z"} 2`, "one delete for each key"},
		{"watch", `a delete - {"key":"a","from_key":true} 2`, "one delete for each key"},
		{"watch", `a txn - {"then":[{"op":"delete","key":"/","end":"0"}]} {"revision":2}`, "one delete for each key"},
		{"watch", `a txn - {"then":[{"op":"put","key":"k","ignore_value":true}]} 2`, "without ignore_value"},
		{"watch", `a delete - {"kee":"a"} 2`, "since the operation has no key"},
		{"watch", `w watch - {"key":"k","revision":2,"resourceVersion":1} []`, "revision or resourceVersion"},
	})
}
