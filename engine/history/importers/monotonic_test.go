package importers

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
)

// jepsenOp returns the call and the completion of an operation, each as a line of EDN.
func jepsenOp(process int, f, called, outcome, completed string) string {
	const line = "{:process %d, :type :%s, :f :%s, :value %s}\n"
	return fmt.Sprintf(line, process, "invoke", f, called) + fmt.Sprintf(line, process, outcome, f, completed)
}

func TestMonotonicBecomesTransactions(t *testing.T) {
	text := jepsenOp(0, "inc", "3", "fail", "3") +
		"{:process :nemesis, :type :info, :f :start, :value nil}\n" +
		jepsenOp(0, "inc", "3", "ok", "{}") +
		jepsenOp(0, "inc", "3", "ok", "{3 1}") +
		jepsenOp(1, "inc", "4", "info", "4") +
		jepsenOp(0, "read", "{4 nil, 3 nil}", "ok", "{3 1, 4 -1}") +
		jepsenOp(0, "read", "{4 nil}", "info", "{4 nil}")
	want := lines(
		`0 inc([["add",3,1]]) fail @0..1 refused`,
		`0 inc([["add",3,1]]) ok @3..4`,
		`0 inc([["r",3,null],["add",3,1]]) = [["r",3,0],["add",3,1]] ok @5..6`,
		`1 inc([["add",4,1]]) info @7`,
		`0 read([["r",3,null],["r",4,null]]) = [["r",3,1],["r",4,-1]] ok @9..10`,
		`0 read([["r",4,null]]) info @11`,
		`note start @2 null`)
	// The first of the small batches does not show the workload yet.
	for _, o := range []Options{{}, {Batch: 2}, {Model: "txn-counter"}} {
		h, _, err := load(text, o)
		if err != nil {
			t.Fatal(err)
		}
		if got := compare.Show(h); got != want {
			t.Errorf("with %+v, got\n%swant\n%s", o, got, want)
		}
		if h.Header.Model != "txn-counter" || h.Header.Initial != history.Int(-1) {
			t.Errorf("with %+v, the header is %+v", o, h.Header)
		}
	}
}

func TestMonotonicInJSON(t *testing.T) {
	h, _, err := load(lines(
		`{"process":0,"type":"invoke","f":"inc","value":2}`,
		`{"process":0,"type":"ok","f":"inc","value":{"2":0}}`,
		`{"process":0,"type":"invoke","f":"read","value":{"2":null}}`,
		`{"process":0,"type":"ok","f":"read","value":{"2":0}}`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	want := lines(
		`0 inc([["r",2,null],["add",2,1]]) = [["r",2,-1],["add",2,1]] ok @0..1`,
		`0 read([["r",2,null]]) = [["r",2,0]] ok @2..3`)
	if got := compare.Show(h); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestOtherIncrementsAreNotMonotonic(t *testing.T) {
	monotonic := jepsenOp(0, "inc", "0", "ok", "{0 0}") + jepsenOp(0, "read", "{0 nil}", "ok", "{0 0}")
	for name, c := range map[string]struct {
		text    string
		options Options
	}{
		"a counter":         {text: jepsenOp(0, "inc", "1", "ok", "1") + jepsenOp(0, "read", "nil", "ok", "1")},
		"counters by key":   {text: jepsenOp(0, "inc", "[0 1]", "ok", "[0 1]") + jepsenOp(0, "read", "[0 nil]", "ok", "[0 1]")},
		"wrapped results":   {text: jepsenOp(0, "inc", "1", "ok", "{:n 1}") + jepsenOp(0, "read", "{:n nil}", "ok", "{:n 1}")},
		"reads of balances": {text: jepsenOp(0, "read", "nil", "ok", "{0 5, 1 5}")},
		"a later write":     {text: monotonic + jepsenOp(0, "write", "{0 1}", "ok", "{0 1}"), options: Options{Batch: 2}},
		"another model":     {text: monotonic, options: Options{Model: "kv"}},
	} {
		h, _, err := load(c.text, c.options)
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if h.Header.Model != "" || strings.Contains(compare.Show(h), `["r",`) {
			t.Errorf("%s: read as transactions:\n%s", name, compare.Show(h))
		}
	}
}

func TestMalformedMonotonic(t *testing.T) {
	const (
		ofIncrement = "must be {0 N}, where N is the integer that it wrote, or {}"
		ofRead      = "must be a map of integer keys to integers"
	)
	for _, c := range []struct{ f, called, completed, want string }{
		{"inc", "nil", "{0 0}", "must be an integer, which is the key"},
		{"inc", "0", "0", ofIncrement},
		{"inc", "0", "{1 0}", ofIncrement},
		{"inc", "0", "{0 0, 1 0}", ofIncrement},
		{"inc", "0", "{0 nil}", ofIncrement},
		{"inc", "0", "{0 -9223372036854775808}", ofIncrement},
		{"read", "{:x nil}", "{0 0}", "must be a map of integer keys, such as"},
		{"read", "{0 nil}", "nil", ofRead},
		{"read", "{0 nil}", "{0 nil}", ofRead}, // the model would take nil for 0
		{"read", "{0 nil}", "{0 1.5}", ofRead},
	} {
		text := jepsenOp(0, "read", "{0 nil}", "ok", "{0 -1}") + jepsenOp(0, c.f, c.called, "ok", c.completed)
		if _, _, err := load(text, Options{}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}
