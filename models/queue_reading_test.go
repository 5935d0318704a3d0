package models_test

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
)

func TestQueueBatches(t *testing.T) {
	const three = "0 enqueue 1; 0 enqueue 2; 0 enqueue 3; "
	expect(t, [][3]string{
		{"queue", three + "1 dequeue nil > [1 2]; 1 dequeue nil > 3; 1 dequeue nil > []", "consistent"},
		{"queue", three + "1 dequeue nil > [2 1]", "violation"},
		{"queue", three + "1 dequeue nil > [1 3]", "violation"},
		{"queue", three + "1 dequeue nil > []", "violation"},
		{"queue", three + "1 dequeue nil > :info; 2 dequeue nil > [3]", "consistent"},
		{"queue", three + "1 dequeue nil > :info; 2 dequeue nil > [3]; 2 dequeue nil > [1]", "violation"},
		{"queue", "0 enqueue [1 2 3]; 0 enqueue []; 1 dequeue nil > [1 2 3]; 1 dequeue nil > []", "consistent"},
		{"unordered-queue", three + "1 dequeue nil > [3 1]; 1 dequeue nil > [2]; 1 dequeue nil > []", "consistent"},
		{"unordered-queue", three + "1 dequeue nil > [3 3]", "violation"},
		{"unordered-queue", three + "1 dequeue nil > :info; 2 dequeue nil > [3]; 2 dequeue nil > []", "consistent"},
		{"unordered-queue", three + "1 dequeue nil > :info; 2 dequeue nil > []; 2 dequeue nil > [3]", "violation"},
		{"once-queue", "0 enqueue 2; 0 enqueue 1; 1 drain nil > #{1 2}", "consistent"},
	})
}

// What Jepsen's kafka workload had done of a transaction that timed out is kept, also
// through conversions.
func TestPendingKafkaTransactions(t *testing.T) {
	const call, later = `{:type :invoke :process 0 :f :txn :value [[:send 1 5] [:send 2 6] [:poll]]}`, `
		{:type :invoke :process 1 :f :txn :value [[:send 2 7] [:poll]]}
		{:type :ok :process 1 :f :txn :value [[:send 2 [1 7]] [:poll {1 [[0 5]]}]]}
		{:type :invoke :process 2 :f :poll :value [[:poll]]}
		{:type :ok :process 2 :f :poll :value [[:poll {2 [[1 7]]}]]}`
	for done, want := range map[string]string{
		"[[:send 1 5] [:send 2 6] [:poll]]":                     "consistent",
		"[[:send 1 [0 5]] [:send 2 [2 6]] [:poll]]":             "consistent",
		"[[:send 1 [0 5]] [:send 2 [nil 6]] [:poll {}]]":        "consistent",
		"[[:send 1 [0 5]] [:send 2 [1 6]] [:poll]]":             "violation",
		"[[:send 1 [0 5]] [:send 2 [2 6]] [:poll {2 [[1 7]]}]]": "violation",
	} {
		h := loadText(t, call+"\n{:type :info :process 0 :f :txn :value "+done+"}"+later)
		for step := range 3 {
			if got := outcome("stream", h, ""); got != want {
				t.Errorf("%s, after %d conversions: %s, want %s", done, step, got, want)
			}
			var text bytes.Buffer
			if err := []func(io.Writer, *history.Raw) error{history.WriteNative, importers.WriteEDN}[step%2](&text, h); err != nil {
				t.Fatal(err)
			}
			h = loadText(t, text.String())
		}
	}
}

func TestQuotedPositions(t *testing.T) {
	const put = `0 put {"key" "a" "value" "7"} > {"revision" "2"}; `
	expect(t, [][3]string{
		{"log", `0 append :a > "0"; 0 append :b > "1"; 1 get "1" > :b; 1 read "1" > [:b]`, "consistent"},
		{"log", `0 append :a > "0"; 0 append :b > "0"`, "violation"},
		{"versioned-kv", `0 put [:a "0"] > "1"; 0 put [:b "1"]; 1 get nil > [:b "2"]`, "consistent"},
		{"versioned-kv", `0 put [:a "0"] > "1"; 1 get nil > [:a "2"]`, "violation"},
		{"etcd", put + `1 range {"start" "a"} > {"count" "1" "kvs" [{"key" "a" "value" "7" "mod_revision" "2"}]}`, "consistent"},
		{"etcd", put + `1 range {"start" "a"} > {"kvs" [{"key" "a" "value" "7" "mod_revision" "3"}]}`, "violation"},
		{"etcd", put + `1 txn {"compare" [{"key" "a" "mod_revision" "2"}]} > {"succeeded" true}`, "consistent"},
	})
}

func TestMessageIDs(t *testing.T) {
	var rows [][3]string
	for _, model := range []string{"queue", "unordered-queue", "priority-queue", "deque", "total-queue", "once-queue", "at-least-once-queue"} {
		for _, id := range []string{`"id-7f3a"`, "0", `"1700000000000-0"`, `"f-9ErrQ2mXwaitZ81b"`, `#uuid "1c9c6a1e-58f1-4c1b-9d55-7a2f0c3e9b22"`, `{:MessageId "m1"}`} {
			rows = append(rows,
				[3]string{model, "0 enqueue :a > " + id + "; 1 dequeue nil > :a; 1 dequeue nil", "consistent"},
				[3]string{model, "0 enqueue :a > " + id + "; 1 dequeue nil", "violation"})
		}
		// As in Knossos, a completion may name the element.
		rows = append(rows, [3]string{model, "0 enqueue 1 > 2; 1 dequeue nil > 2; 1 dequeue nil", "consistent"})
	}
	expect(t, rows)
}

// The results 0 and 1 of an enqueue are read alike whether or not they happen to equal its element.
func TestCountsAndPositionsOfEnqueues(t *testing.T) {
	var rows [][3]string
	for _, element := range []string{"1", "7"} {
		for _, refused := range []string{"2", "0"} {
			if element == "1" && refused == "0" {
				continue // every enqueue then returns its own element, as in Jepsen
			}
			counts := "0 enqueue " + element + " > 1; 0 enqueue " + refused + " > 0; 1 dequeue nil > " + element
			rows = append(rows,
				[3]string{"queue:capacity=1", counts + "; 1 dequeue nil", "consistent"},
				[3]string{"queue:capacity=1", counts + "; 1 dequeue nil > " + refused, "violation"},
				[3]string{"total-queue", counts + "; 1 dequeue nil", "got false"})
		}
	}
	expect(t, rows)
}

// Unlike Jepsen's format, the native one tells a missing result from one that equals the element.
func TestCountsOfEnqueuesInTheNativeFormat(t *testing.T) {
	for _, test := range []struct{ model, initial, script, want string }{
		{"queue:capacity=2", "[]", "offer 7 1; enqueue 0; dequeue null 7; dequeue null 0", "consistent"},
		{"queue:capacity=1", "[5]", "enqueue 5 0; dequeue null 5; enqueue 7 1; enqueue 8 0", "consistent"},
		{"queue:capacity=1", "[]", `enqueue 7 1; enqueue 8 0; enqueue 9 "0"`, "consistent"},
		{"queue:capacity=1", "[]", "enqueue 1 1; enqueue 2 0; dequeue null 1; dequeue null 2", "violation"},
	} {
		text := fmt.Sprintf(`{"pinyon":"history","version":1,"initial":%s}`+"\n", test.initial)
		for i, operation := range strings.Split(test.script, "; ") {
			words := strings.Fields(operation) // the name, the input, and perhaps the output
			text += fmt.Sprintf(`{"process":0,"invoke":%d,"return":%d,"outcome":"ok","f":%q,"in":%s`, 2*i, 2*i+1, words[0], words[1])
			if len(words) > 2 {
				text += `,"out":` + words[2]
			}
			text += "}\n"
		}
		if got := outcome(test.model, loadText(t, text), ""); !strings.Contains(got, test.want) {
			t.Errorf("%s: %s: %s; want %s", test.model, test.script, got, test.want)
		}
	}
}
