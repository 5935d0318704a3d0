package pipeline_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
)

// sequence writes a native history whose operations follow each other. They are separated by "; ", and each is
// "f input output", with values in JSON and - for none. header has the fields after the version.
func sequence(header, script string) string {
	var text strings.Builder
	fmt.Fprintf(&text, `{"pinyon":"history","version":1,%s}`+"\n", header)
	for i, op := range strings.Split(script, "; ") {
		words := strings.Fields(op)
		fmt.Fprintf(&text, `{"process":%d,"f":%q,"invoke":%d,"return":%d`, i, words[0], 10*i, 10*i+5)
		for n, field := range []string{"in", "out"} {
			if words[n+1] != "-" {
				fmt.Fprintf(&text, `,%q:%s`, field, words[n+1])
			}
		}
		text.WriteString(`,"outcome":"ok"}` + "\n")
	}
	return text.String()
}

// reportOf returns what the command would print for a file with this text.
func reportOf(t *testing.T, text string, o pinyon.Options) string {
	t.Helper()
	r, _ := checkFileAllowing(t.Context(), savedAs(t, "h.jsonl", text), o)
	return r.String()
}

func TestOtherReadingsOfResults(t *testing.T) {
	const positions = "enqueue 5 0; enqueue 5 1; dequeue - 5; dequeue - 5; enqueue 6 0"
	const emptied = "enqueue 5 -; dequeue - 5; dequeue - -1"
	for _, c := range []struct{ model, script, answers, want string }{
		{"queue:capacity=2", positions, "", "there is no violation: --answer 'enqueue:*=ok'"},
		{"queue:capacity=2", positions, "enqueue:*=ok", "linearizable, but results of enqueue were not fully checked"},
		{"queue:capacity=2", positions, "enqueue:0..=ok", "consistent: linearizable ("},
		{"queue:capacity=2", positions, "enqueue:0=refused,*=ok", "wrongly full"},
		{"queue:capacity=4", "enqueue 7 0; enqueue 0 0; dequeue - 7; dequeue - 0", "", "consistent: linearizable, but results"},
		{"queue:capacity=2", "enqueue 5 0; enqueue 7 1; dequeue - 5; dequeue - 7; enqueue 6 0", "", "'enqueue:*=ok'"},
		{"queue:capacity=2", "enqueue 0 0; enqueue 1 1; dequeue - 0; dequeue - 1; enqueue 2 0", "", "'enqueue:*=ok'"},
		{"queue", "enqueue 1 200; enqueue 2 200; enqueue 3 399; enqueue 4 400; dequeue - 1", "", "consistent"},
		{"queue", "enqueue 4 429; enqueue 1 200; enqueue 2 200; enqueue 3 202; dequeue - 1", "", "300..599=fail"},
		{"stream", `send "a" 200; send "b" 200`, "", "Every send returned 200"},
		{"stream", `send "a" 200; send "b" 200`, "send:*=value", "offset"},
		{"queue", emptied, "", "contradicts the model every time"},
		{"total-queue", emptied, "", "dequeue:-1=null"},
		{"queue", emptied, "dequeue:..-1=null", "consistent: linearizable ("},
		{"queue", emptied, "dequeue:*=value", "not linearizable"},
		{"queue", emptied + "; dequeue - 5", "", "the explanation may be about the wrong operations"},
		{"queue", "enqueue -1 -; dequeue - -1; dequeue - -1", "", "not linearizable"},
		{"queue", "dequeue - -1; enqueue -1 -", "", "not linearizable"},
		// A store's own error may stand in the place of a value.
		{"kv", `put 5 -; get - "BUSY"; get - 5`, "", "there is no violation: --answer get:BUSY=info"},
		{"kv", `put "a" -; get - "unavailable"; get - "a"`, "", "--answer get:unavailable=info"},
		{"kv", `put 5 -; get - "LOADING\u0020data"; get - 5`, "", "is an error, there is no violation"},
		{"kv", `put 5 -; get - "BUSY"; get - 5`, "get:*=value", "value nobody wrote"},
		{"kv", `put 5 -; put 6 -; get - "BUSY"; get - 5`, "", "not linearizable"},
		{"kv", `put "node1-1" -; get - "node1-7"; get - "node1-1"`, "", "value nobody wrote"},
		{"kv", `put "apple" -; get - "cherry"; get - "apple"`, "", "value nobody wrote"},
		{"kv", `put "apple" -; get - "busy"; get - "apple"`, "", "is an error, there is no violation"},
		{"kv", `put "a" -; get - "ghost"; get - "a"`, "", "value nobody wrote"},
		// A pass needs the other reading too, unless the history speaks against it.
		{"mutex", "lock - 256; unlock - -; lock - 0", "", "If 0 is a refusal, there is a violation"},
		{"mutex", "lock - null", "", "but not with --answer"},
		// A violation under every reading stands.
		{"mutex", "lock - 256; lock - 0; lock - 512", "", "two lock holders"},
		{"counter", "incr - 200; incr - 200; read - 1", "", "not linearizable"},
		{"counter", "incr - 200; incr - 503; read - 1", "incr:200=ignored,500..599=info", "consistent"},
		{"counter", "incr - 200; incr - 429; read - 2", "incr:200=ignored,429=fail", "not linearizable"},
		{"namespace", `create "f" 0; create "f" -17`, `create:0=ok,-17="EEXIST"`, "consistent"},
		{"kv", `put "5" -; incr - 6; get - "6"`, "*:*=number", "consistent"},
		{"kv", "put 5 7", "", "--answer can say"},
		{"kv", "put 5 -", "put", "--answer: expected OPERATION:RESULT=MEANING"},
		{"kv", "put 5 -", "put:0=fine", `unknown meaning "fine"`},
	} {
		text := sequence(fmt.Sprintf(`"model":%q`, c.model), c.script)
		if got := reportOf(t, text, pinyon.Options{Answers: c.answers}); !strings.Contains(got, c.want) {
			t.Errorf("%s, --answer %q: %s: want %q, got %s", c.model, c.answers, c.script, c.want, got)
		}
	}
}

func TestOtherReadingsOfAJepsenFile(t *testing.T) {
	events := func(process int, f, called, returned, more string, time int) string {
		const line = `{"process":%d,"type":%q,"f":%q,"value":%s,"time":%d%s}` + "\n"
		return fmt.Sprintf(line+line, process, "invoke", f, called, time, more, process, "ok", f, returned, time+1, more)
	}
	lost := events(0, "write", "1", "1", "", 0) + events(1, "read", "null", "1", "", 10) + events(1, "read", "null", "null", "", 20)
	early := events(1, "read", "null", "null", "", 0) + events(0, "write", "1", "1", "", 10) + events(1, "read", "null", "1", "", 20)
	joined := events(0, "read", "null", "1", "", 30) + events(1, "write", "1", "1", "", 10)
	future := events(1, "write", "1", "1", "", 30) + events(0, "read", "null", "1", "", 10)
	keyed := events(0, "write", "1", "1", `,"key":"a"`, 0) + events(0, "write", "2", "2", `,"key":"b"`, 10) +
		events(1, "read", "null", "1", `,"key":"a"`, 20)
	for n, c := range []struct {
		text    string
		options pinyon.Options
		want    string
	}{
		{lost, pinyon.Options{}, "consistent: linearizable, but not with --nil-read absent"},
		{lost, pinyon.Options{NilRead: "unknown"}, "consistent: linearizable ("},
		{early, pinyon.Options{}, "consistent: linearizable ("},
		{joined, pinyon.Options{}, "there is no violation: --order time"},
		{future, pinyon.Options{}, "but not with --order time"},
		{future, pinyon.Options{Order: "file"}, "consistent: linearizable ("},
		{keyed, pinyon.Options{}, "there is no violation: --keyed field"},
		{keyed, pinyon.Options{Keyed: "field"}, "consistent"},
		{keyed, pinyon.Options{Keyed: "no"}, "stale read"},
	} {
		c.options.Format = "elle-json"
		if got := reportOf(t, c.text, c.options); !strings.Contains(got, c.want) {
			t.Errorf("case %d: want %q, got %s", n, c.want, got)
		}
	}
}

func TestStatedAnswersAreInHeadersAndProofs(t *testing.T) {
	const script = "try-lock - 0; try-lock - 16; unlock - 0"
	const answers = "*:0=ok,*=refused"
	bare := savedAs(t, "bare.jsonl", sequence(`"model":"mutex"`, script))
	if _, err := checkFileAllowing(t.Context(), bare, pinyon.Options{}); !errors.Is(err, pinyon.ErrMalformed) {
		t.Errorf("without answers: want no verdict, got %v", err)
	}
	stated := savedAs(t, "stated.jsonl", sequence(`"model":"mutex","answers":"`+answers+`"`, script))
	for path, o := range map[string]pinyon.Options{bare: {Answers: answers}, stated: {}} {
		r, err := checkFileAllowing(t.Context(), path, o)
		if err != nil || r.Kind != spec.Consistent {
			t.Fatalf("%s: %v", path, r)
		}
		proof, err := r.Proof()
		if err != nil || proof.Answers != answers {
			t.Fatalf("%s: the proof is %+v, %v", path, proof, err)
		}
		text, _ := json.Marshal(proof)
		verified, _, err := pinyon.VerifyFile(t.Context(), path, savedAs(t, "proof.json", string(text)), pinyon.Options{})
		if err != nil || verified.Answer != verify.Accepted {
			t.Errorf("%s: %+v, %v", path, verified, err)
		}
	}
}
