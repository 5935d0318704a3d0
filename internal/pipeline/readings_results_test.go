package pipeline_test

// These tests are about what Pinyon says if it may have misread a result, or has not checked one.

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pinyon"
)

// reportCase is a history in the notation of sequence. Its report must contain want or, after a !, must not.
type reportCase struct{ model, script, answers, want string }

func checkReports(t *testing.T, cases []reportCase) {
	t.Helper()
	for _, c := range cases {
		got := reportOf(t, sequence(fmt.Sprintf(`"model":%q`, c.model), c.script), pinyon.Options{Answers: c.answers})
		text, isUnwanted := strings.CutPrefix(c.want, "!")
		if strings.Contains(got, text) == isUnwanted {
			t.Errorf("%s, --answer %q: %.200s: want %q, got %s", c.model, c.answers, c.script, c.want, got)
		}
	}
}

const (
	saysViolation = "not linearizable"
	saysPlainPass = "consistent: linearizable ("
)

func TestReadsOfWhatNobodyStored(t *testing.T) {
	checkReports(t, []reportCase{
		{"kv", `put "a" -; delete - 1; get - ""`, "", `there is no violation: --answer 'get:""=null'`},
		{"kv", `put "a" -; delete - 1; get - ""`, "get:*=value", saysViolation},
		{"kv", `put "a" -; get - ""`, "", saysViolation},
		{"kv", `get - null; put "a" -; delete - 1; get - ""`, "", saysViolation},
		{"kv", "get - 0; put 0 -; get - 0", "", "there is no violation: --init 0"},
		{"kv", "get - 0; incr - 1; delete - -; get - 0", "", "there is no violation: --init 0"},
		{"kv", "put 0 -; put 1 -; delete - -; get - 0", "", "there is no violation: --init 0"},
		{"kv", "put 0 -; put 1 -; get - 0", "", saysViolation},
		{"register", "read - 0; write 5 -; read - 5", "", "there is no violation: --init 0"},
		{"register", "read - 7; write 5 -; read - 5", "", saysViolation},
		{"kv", `get - "v9"; put "v1" -`, "", saysViolation},
		{"kv", `get - "MISSING"; put "v1" -`, "", "get:MISSING=null"},
		{"kv", "put 5 -; delete - -; get - 4294967295", "", "get:4294967295=null"},
		{"kv", `put 5 -; get - "timeout"; get - 5`, "", "get:timeout=info"},
		{"kv", `put "v1" -; get - "djE="`, "", "No get returned a value that was stored"},
		{"kv", `put "v1" -; get - "v1"; get - "djE="`, "", saysViolation},
		{"kv", `put 5 -; get - "5"`, "", "*:*=number"},
		{"kv", `put 5 -; put 6 -; get - "5"`, "", saysViolation},
		{"set", `add 5 -; read - ["5"]`, "", "*:*=number"},
	})
}

func TestGeneratedResultsNeedNotBeStored(t *testing.T) {
	checkReports(t, []reportCase{
		{"unique-ids", "generate - 403; generate - 404; generate - 403", "", "duplicate"},
		{"unique-ids", "generate - 403; generate - 404; generate - 403", "", "!No operation stored"},
		{"unique-ids", "generate - -1; generate - 7; generate - 7", "", "!No operation stored"},
		{"monotonic-ids", "generate - 203; read - 204; generate - 202", "", "!No operation stored"},
		{"kv", "get - 404; put 1 -; put 2 -; get - 1", "", "No operation stored 404"},
	})
}

func TestAnswersThatMayBeInverted(t *testing.T) {
	const testAndSet = "try-lock - false; try-lock - true"
	const exchanges = "write 0 -; cas [0,1] 0; cas [1,0] 1"
	checkReports(t, []reportCase{
		{"mutex", testAndSet, "", "there is no violation: --answer try-lock:false=ok,true=refused"},
		{"mutex", testAndSet, "try-lock:false=value", saysViolation},
		{"counter", "add 5 null; decrement - 5; decrement - 4; get - 3", "", "Say which reading is right"},
		{"counter", "add 5 null; decrement - 5; decrement - 4; get - 3", "", "--map op.decrement=get-and-decrement"},
		{"counter", "add 5 null; decrement - 5; incr - 4", "", "--map op.decrement=get-and-decrement --map op.incr=get-and-add"},
		{"counter", "add 5 null; decrement-and-get - 5", "", saysViolation},
		{"kv", "put 1 -; put-if-absent 2 true; get - 1", "", "put-if-absent:false=ok,true=refused"},
		{"kv", "put 1 -; put-if-absent 2 true; get - 2", "", saysViolation},
		{"set", `remove "a" false; add "a" false`, "add:false=ok,true=refused", saysPlainPass},
		{"mutex", "try-lock - true; try-lock - true", "", saysViolation},
		{"mutex", "try-lock - 16; try-lock - 0", "try-lock:0=ok,16=refused", saysViolation},
		{"cas-register", "write 1 -; cas [1,2] false", "", saysViolation},
		{"kv", "put 1 -; exists - 0", "", "exists:0=ok,1=refused"},
		{"cas-register", exchanges, "", "cas:*=old"},
		{"cas-register", "write false -; cas [false,true] false; read - true", "", "cas:*=old"},
		{"cas-register", `write 0 -; cas [0,4] "ok"; write 1 -; cas [0,3] 1; read - 1`, "", "cas:ok=ok,*=old"},
		{"versioned-kv", `put ["a",0] 1; put ["b",0] -1`, "", "put:..-1=refused,*=value"},
		{"versioned-kv", `put ["a",0] 0; put ["b",0] 3`, "", "put:0=ok,*=refused"},
		{"mutex", "try-lock - 1; release - 1; release - null", "", "release:null=fail"},
		{"owner-mutex", "try-lock - 0; release - 1", "", "release:0=ok,*=fail"},
		{"owner-mutex", "try-lock - 1; release - 1", "", saysViolation},
		{"cas-register", exchanges, "cas:*=old", saysPlainPass},
		{"cas-register", exchanges + "; cas [0,1] 7", "cas:*=old", saysViolation},
		{"kv", "put-if-absent 5 null; put-if-absent 6 5; get - 5", "put-if-absent:*=old", "consistent"},
		{"cas-register", "write false null; cas [false,true] false; read - true", "cas:*=old", "consistent"},
		{"kv", "put 1 null; replace 2 1; get - 2", "replace:*=old", "the meaning old is for"},
		{"kv", "put-if-absent 5 null; put-if-absent 6 null", "put-if-absent:*=old", saysViolation},
	})
}

// However a client says no, a success that is always 1 may be the count of changed rows.
func TestRowCountIsNoVersion(t *testing.T) {
	var cases []reportCase
	for _, model := range []string{"versioned-kv", "versioned-kv:gaps"} {
		for refusal, statements := range map[string]string{
			`"conflict"`:      "conflict=refused,*=ok",
			`"version-error"`: "version-error=refused,*=ok",
			`"maybe"`:         "maybe=value,*=ok",
			"false":           "*=ok",
			"null":            "null=refused,*=ok",
			"-1":              "..-1=refused,*=ok",
		} {
			script := `put ["a",0] 1; put ["b",1] 1; put ["c",1] ` + refusal + `; get - ["b",2]`
			lostUpdate := `put ["a",0] 1; put ["b",1] 1; put ["c",1] ` + refusal + `; put ["d",1] 1`
			cases = append(cases,
				reportCase{model, script, "", "there is no violation: --answer 'put:" + statements + "'"},
				reportCase{model, script, "put:" + statements, "consistent: "},
				reportCase{model, script, "put:*=value", saysViolation},
				reportCase{model, lostUpdate, "", saysViolation})
		}
	}
	const wrongVersion = `put ["a",0] 1; put ["b",1] 2; put ["c",1] "conflict"; put ["d",2] 2`
	checkReports(t, append(cases,
		reportCase{"versioned-kv", wrongVersion, "", saysViolation},
		reportCase{"versioned-kv", `put ["a",3] "no-key"; put ["a",0] 1; put ["b",1] 1`, "", "put:no-key=value,*=ok"},
		reportCase{"versioned-kv", `put ["a",0] 0; put ["b",1] 0; put ["c",1] "conflict"`, "", "there is no violation"}))
}

func TestPassSaysWhichResultsWereNotChecked(t *testing.T) {
	const lengths = `enqueue "a" 1; enqueue "b" 1; dequeue - "a"`
	const oldValues = `put "a" null; put "b" "z"; get - "b"`
	checkReports(t, []reportCase{
		{"queue", lengths, "", "but results of enqueue were not fully checked"},
		{"queue", lengths, "enqueue:1=ok", saysPlainPass},
		{"queue", `enqueue "a" "m-71"; enqueue "b" "m-39"; dequeue - "a"`, "", saysPlainPass},
		{"set", `add "a" 201; add "a" 201; contains "a" true`, "", "but not with --answer add:201=1"},
		{"set", `add "a" 201; add "a" 201; add "a" 200; contains "a" true`, "", "results of add were not fully checked"},
		{"kv", `put "a" 201; put "b" 201; get - "b"`, "", "results of put were not fully checked"},
		{"kv", `put "a" 200; put "b" 200; get - "b"`, "", saysPlainPass},
		{"kv", oldValues, "put:*=ignored", "results of put were not fully checked"},
		{"kv", `put "a" "new"; put "b" "old"; get - "b"`, "put:new=ok,old=ok", "results of put were not fully checked"},
		{"kv", `put "a" -; get - ["a",7]; get - ["a",6]`, "get:*=.0", "results of get were not fully checked"},
		{"kv", `put "a" -; get - ["a",true]; get - ["a",true]`, "get:*=.0", saysPlainPass},
		{"kv", oldValues + `; get - "a"`, "put:*=ignored", "!not fully checked"},
		// A * about one operation comes before a later statement about all.
		{"kv", `del - "yes"; replace 1 "no"`, "del:*=ignored,*:yes=ok,no=refused", "consistent"},
	})
}

func TestStatementAboutAnUnknownOperationIsNeverLost(t *testing.T) {
	const complaint = `no operation is named "lokc"`
	checkReports(t, []reportCase{
		{"mutex", "lock - true", "lokc:0=ok", "but a statement of --answer had no effect"},
		{"mutex", "lock - true; lock - true", "lokc:0=ok", "warning: "},
		{"mutex", "lock - 0; lock - 16", "lokc:0=ok", complaint},
	})
}

func TestViolationNeedsAModelThatIsNotInDoubt(t *testing.T) {
	const header, pushes = `"source":"test"`, "push 1 -; push 2 -; "
	for script, want := range map[string]string{
		pushes + "pop - 1": "If it is queue, there is no violation: --model queue",
		pushes + "pop - 3": saysViolation,
		pushes + "pop - 2": saysPlainPass,
	} {
		if got := reportOf(t, sequence(header, script), pinyon.Options{}); !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got %s", script, want, got)
		}
	}
}

func TestWarningIfAReadingWasNotTried(t *testing.T) {
	// The first reading fails at once. Under the other, the order of the writes takes a search.
	text := sequence(`"model":"cas-register"`, "read - 0")
	for i := range 12 {
		const write = `{"process":%d,"f":"write","in":%d,"invoke":10,"return":90,"outcome":"ok"}` + "\n"
		const swap = `{"process":%d,"f":"cas","in":[%d,%d],"out":true,"invoke":10,"return":90,"outcome":"ok"}` + "\n"
		text += fmt.Sprintf(write+swap, 10+i, 1+i%3, 30+i, 1+i%3, 1+(i+1)%3)
	}
	got := reportOf(t, text, pinyon.Options{MaxStates: 3})
	if !strings.Contains(got, "unknown: a violation is suspected") || !strings.Contains(got, "pass --init 0") {
		t.Errorf("want an unknown verdict that names the reading, got %s", got)
	}
	// However long the history is, a reading that could change the exit status is tried.
	deletes := strings.Repeat("put 1 -; delete - true; ", 5001) + "get - null"
	checkReports(t, []reportCase{
		{"kv", deletes, "", saysPlainPass},
		{"kv", deletes + "; delete - true", "", "but not with --answer delete:true=value"},
		{"kv", deletes, "delete:true=ignored", saysPlainPass},
	})
}

func TestStalenessSaysWhichDesignItAssumed(t *testing.T) {
	text := timedHistory(`1-2 put a 1 "version":1`, `3-4 put a 2 "version":2`, `5-6 get a 2 "version":2`,
		"7-8 delete a - -", `9-10 put a 1 "version":1`, `11-12 get a 1 "version":1`)
	for _, o := range []pinyon.Options{{}, withOracle("key-version")} {
		for _, level := range []string{"", "sequential"} {
			o.Staleness = true
			o.Level = level
			got := reportOf(t, text, o)
			use := "With hints (oracle key-version)"
			if level == "sequential" && o.Oracles != nil {
				// That level passes under a design in which the versions run against real time, so they give no lags.
				use = "The hints of 1 key were left out"
				if strings.Contains(got, "1 stale read") {
					t.Errorf("a fresh read counts as stale: %s", got)
				}
			}
			if !strings.Contains(got, use) || !strings.Contains(got, "The hints fit if") {
				t.Errorf("level %q: the design is not named: %s", level, got)
			}
		}
	}
}

func TestEmptyResultDoesNotShowTheFormOfValues(t *testing.T) {
	const message = `enqueue 3 -; dequeue - [{"id":53,"body":3}]; dequeue - []`
	const batch = `enqueue 3 -; enqueue 4 -; dequeue - [{"body":3},{"body":4}]; dequeue - []`
	checkReports(t, []reportCase{
		{"queue", message, "", "there is no violation: --answer 'dequeue:*=.0.body'"},
		{"queue", message, "dequeue:*=.0.body", saysPlainPass},
		{"queue", batch, "", "there is no violation: --answer 'dequeue:*=.*.body'"},
		{"queue", batch, "dequeue:*=.*.body", saysPlainPass},
		{"queue", "enqueue 2 -; " + batch, "dequeue:*=.*.body", saysViolation},
		{"queue", "enqueue 2 -; dequeue - [2]; " + message, "", saysViolation},
		{"kv", `put "" -; get - ""; put "v1" -; get - "djE="`, "", "No get returned a value that was stored"},
		{"set", `read - []; add "a" -; read - [{"member":"a"}]`, "", "No read returned a value that was stored"},
		{"set", `add "a" -; read - ["a"]; read - [{"member":"a"}]`, "", saysViolation},
		{"set", `add "a" -; read - ["z"]`, "", saysViolation},
		{"log", `append "a" -; read 0 [{"offset":0,"value":"a"}]`, "", "No read returned a value that was stored"},
	})
}

func TestPassNeverRestsSilentlyOnAnEcho(t *testing.T) {
	const removed, strict = `add "a" true; remove "a" "a"; `, "remove:null=refused,*=ok"
	const lostAdd, sums = removed + `add "b" true; remove "b" null`, "add 3 3; add 2 2; get - 5"
	checkReports(t, []reportCase{
		{"set", removed + `remove "a" "a"`, "", "but not with --answer '" + strict},
		{"set", removed + `remove "a" "a"`, strict, saysViolation},
		{"set", lostAdd, "", "but not with --answer '" + strict},
		{"set", lostAdd, strict, saysViolation},
		{"set", lostAdd, "remove:null=value,*=value", saysPlainPass},
		{"set", removed + `remove "a" null`, "", saysPlainPass},
		{"set", `add 1 true; remove 1 1; remove 1 1`, "", "but not with --answer '" + strict},
		{"set", `add "a" null; add "b" "b"; contains "a" true`, "", "results of add were not fully checked"},
		{"kv", `put "a" null; put "b" "b"; get - "b"`, "", "results of put were not fully checked"},
		{"kv", `put "a" "a"; put "b" "b"; get - "b"`, "", saysPlainPass},
		{"counter", sums, "", "but not with --map op.add=add-and-get"},
		{"counter", sums, "add:*=value", saysPlainPass},
		{"counter", "add 3 3; get - 3", "", saysPlainPass},
		{"queue", `enqueue "a" 999; dequeue - "a"`, "enqueue:*=value", "results of enqueue were not fully checked"},
		{"kv", `put "a" "OK"; put "b" null; get - "b"`, "put:*=value", "results of put were not fully checked"},
		{"queue", `enqueue "a" 999; dequeue - "a"`, "*:*=value", "results of enqueue were not fully checked"},
		{"queue", `enqueue "a" 999; dequeue - "a"`, "enqueue:1..=ok,*=value", saysPlainPass},
	})
}

func TestAdviceAboutAResultLeadsSomewhere(t *testing.T) {
	const rowCounts = `put ["a",0] {"rows":1}; put ["b",1] {"rows":1}; get - ["b",2]`
	const item = `add 4 -; get - {"Item":{"N":"4"}}`
	checkReports(t, []reportCase{
		{"counter", item, "get:*=.Item.N", "add --answer 'get:*=number'"},
		{"counter", item, "get:*=.Item.N,get:*=number", saysPlainPass},
		{"counter", item, "get:*=number,*=.Item.N", saysPlainPass},
		{"counter", "add 1 -; " + item, "get:*=.Item.N,*=number", saysViolation},
		{"counter", "add 3 3; add 2 5", "", "pass --map op.add=add-and-get"},
		{"versioned-kv", rowCounts, "put:*=.rows", "put the statement in place of the path"},
		{"versioned-kv", rowCounts, `put:{"rows":1}=ok`, "consistent"},
		{"kv", `put 1 -; put 2 -; get - "boom"; get - {"v":1}`, "get:*=.v,*=fail", saysViolation},
		{"kv", `put 404 -; get - {"v":404}`, "get:404=null,*=.v", saysPlainPass},
		{"kv", `get - "None"; put 10 -; get - "Some(10)"`, "", "!Some(10)=null"},
		{"counter", "add 3 0; add 2 3", "", "--map op.add=get-and-add"},
		{"kv", "put 7 null; put 8 7", "", "pass --map op.put=swap"},
		{"kv", "put 7 null; put 8 7", "", "If --map already renames this operation, put the new name there"},
		{"kv", "put 7 null; delete - 7", "", "pass --map op.delete=get-and-delete"},
		{"queue", "enqueue 5 1; enqueue 6 0", "", "got 0;"},
		{"queue:capacity=1", `enqueue 1 true; dequeue - ["Some",1]`, "", "'dequeue:*=.1'"},
		{"counter", "add 1 -; get - 1.0", "", "pass --numeric equal"},
		{"counter", "add 1 -; get - 1.5", "", "!--numeric"},
		{"versioned-kv", `put ["a",0] 1; get - ["a",{"version":1}]`, "", "docs/guides/converting-a-log.md"},
	})
}

// Without its result, a get-or-put of a cache may have found an entry, or may have stored its own after a miss.
func TestGetOrPutOfACacheWithoutItsResult(t *testing.T) {
	const calls, ignored = `get-or-put "a" "a"; get-or-put "b" "a"; `, "get-or-put:*=ignored"
	checkReports(t, []reportCase{
		{"cache", calls + `get - "a"`, "", "there is no violation: --answer 'get-or-put:*=ignored'"},
		{"cache", calls + `get - "a"`, ignored, "consistent"},
		{"cache", calls + `get - "b"`, ignored, "consistent"},
		{"cache", calls + `get - "a"; get - "b"`, ignored, saysViolation},
		{"cache", calls + `get - "b"; get - "a"`, ignored, saysViolation},
		{"cache", calls + `put "c" -; get - "b"`, ignored, saysViolation},
		{"cache", calls + `get - null; get - "b"`, ignored, saysViolation},
	})
}

func TestAdviceNeverRepeatsTheCommandThatFailed(t *testing.T) {
	path := savedAs(t, "counts.csv", "client,op,key,start,end,result\n0,get,k,1,2,-1\n1,incr,k,3,4,1\n")
	_, err := checkFileAllowing(t.Context(), path, pinyon.Options{})
	drafted := regexp.MustCompile(`--map '(\S+),in.incr=\?'`).FindStringSubmatch(fmt.Sprint(err))
	if drafted == nil {
		t.Fatalf("want a draft, got %v", err)
	}
	_, err = checkFileAllowing(t.Context(), path, pinyon.Options{Model: "kv", Map: drafted[1]})
	if err == nil || strings.Contains(err.Error(), "Here is a draft") {
		t.Errorf("want only the question about the results, got %v", err)
	}
}

func TestResultsThatContradictTheNameOfTheirOperation(t *testing.T) {
	const newValues = "fetch-add 2 2; fetch-add 3 5; get - 5"
	checkReports(t, []reportCase{
		{"counter", newValues, "", "--map op.fetch-add=increment"},
		{"counter", newValues, "fetch-add:*=value", saysViolation},
		{"counter", "add-and-get 2 0; add-and-get 3 2", "", "--map op.add-and-get=get-and-add"},
		{"counter", "fetch-add 2 0; fetch-add 3 0", "", saysViolation},
	})
	text := sequence(`"model":"owner-mutex"`, "lock - true; unlock - false; lock - true")
	text = strings.Replace(text, `"process":1`, `"process":0`, 1)
	if got := reportOf(t, text, pinyon.Options{}); !strings.Contains(got, "no violation: --answer unlock:false=ok") {
		t.Errorf("an unlock that always returns false: want a question, got %s", got)
	}
}
