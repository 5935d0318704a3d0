package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/leveldef"
)

func TestClockEqualsDefinition(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		h := &history.Records{}
		h.Header.Ties = history.Ties(random.IntN(2))
		h.Header.ClockError.All = random.Int64N(4)
		if random.IntN(2) == 0 {
			h.Header.ClockError.ByNode = map[string]int64{"0": random.Int64N(4), "1": random.Int64N(4), "2": 0}
		}
		for p := range 4 {
			call := 1 + random.Int64N(10)
			op := history.Op[history.Value, history.Value]{Process: p, Node: fmt.Sprint(random.IntN(3)),
				Invoke: call, Return: call + random.Int64N(3)}
			if random.IntN(8) == 0 {
				op.Outcome = history.Info
			}
			h.Ops = append(h.Ops, op)
			h.Origins = append(h.Origins, history.Origin{Seq: int32(2 * p), DoneSeq: int32(2*p + 3)})
		}
		h.Order = history.OrderBy(random.IntN(5) / 4)
		v := history.NewView(h)
		for _, clock := range []*history.Clock{v.Clock(), history.Pack(h).Clock()} {
			for a := range v.N {
				for b := range v.N {
					want := leveldef.Before(v, int32(a), int32(b))
					if clock.ReturnedBefore(a, b) != want || clock.Skew(a, b) > clock.MaxSkew() {
						t.Fatalf("%d before %d should be %v in %+v", a, b, want, h)
					}
				}
			}
		}
	}
}

// historyOfNodes writes a history with the given fields in its header. Each operation is "NODE CALL FIELDS", has a
// process of its own, and takes 10 ns.
func historyOfNodes(header string, ops ...string) string {
	text := `{"pinyon":"history","version":1,` + header + "}\n"
	for p, op := range ops {
		var node, fields string
		var call int
		_, _ = fmt.Sscan(op, &node, &call, &fields)
		text += fmt.Sprintf(`{"process":%d,"node":%q,"invoke":%d,"return":%d,"outcome":"ok",%s}`+"\n",
			p, node, call, call+10, fields)
	}
	return text
}

func checkTimed(t *testing.T, text string, o pinyon.Options) *pinyon.Result {
	t.Helper()
	o.Stdin = strings.NewReader(text)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return r
}

// Each history is a violation if the node X is a, or has a good clock, and not if it has a bad one. The operations of
// the node far are there to mislead code that looks only at the first or the last operation.
func TestClockErrorsByNodeEverywhere(t *testing.T) {
	for header, ops := range map[string][]string{
		`"model":"register"`:       {`a 0 "f":"write","in":1`, `X 500 "f":"read","out":null`},
		`"model":"monotonic-ids"`:  {`a 0 "f":"next","out":9`, `X 500 "f":"next","out":3`, `far 600 "f":"next","out":4`},
		`"model":"counter-bounds"`: {`far 0 "f":"add","in":2`, `a 20 "f":"add","in":1`, `X 500 "f":"read","out":0`},
		`"model":"counter-final"`: {`far 0 "f":"add","in":2`, `a 20 "f":"add","in":1`,
			`X 500 "f":"read","out":2,"hints":{"final":1}`},
		`"model":"set-final"`: {`a 0 "f":"add","in":1`, `far 20 "f":"add","in":2`, `X 500 "f":"read","out":[2]`},
		`"model":"set-full"`: {`far 0 "f":"read","out":[1]`, `a 20 "f":"add","in":1`, `X 500 "f":"read","out":[]`,
			`far 600 "f":"add","in":2`, `far2 700 "f":"read","out":[2]`},
		`"model":"total-queue"`: {`a 0 "f":"enqueue","in":1`, `far 20 "f":"enqueue","in":2`,
			`X 500 "f":"drain","out":[2]`},
		`"model":"register","level":"eventual"`: {`a 0 "f":"write","in":1`, `far 20 "f":"read","out":1`,
			`X 500 "f":"read","out":null,"hints":{"final":1}`},
	} {
		for _, c := range []struct {
			node     string
			errorOfA int
			violates bool
		}{{"a", 1000, true}, {"good", 100, true}, {"good", 1000, false}, {"bad", 100, false}} {
			errors := fmt.Sprintf(`,"clock_error":{"a":%d,"good":100,"bad":1000,"far":5000,"far2":5000}`, c.errorOfA)
			text := strings.ReplaceAll(historyOfNodes(header+errors, ops...), "X", c.node)
			if r := checkTimed(t, text, pinyon.Options{}); (r.Kind == pinyon.Violation) != c.violates {
				t.Errorf("%s%v", text, r)
			}
		}
	}
}

// Two sends of one value timed out. The first to be called follows the poll on its own node, but the other one's node
// has another clock, so it may be the record that the poll received.
func TestFirstCallDoesNotStandForOtherNodes(t *testing.T) {
	for node, violates := range map[string]bool{"a": true, "b": false} {
		text := historyOfNodes(`"model":"stream","clock_error":{"a":1000,"b":1000}`, `a 0 "f":"poll","out":[[0,7]]`) +
			`{"process":1,"node":"a","f":"send","in":7,"invoke":100,"outcome":"info"}` + "\n" +
			`{"process":2,"node":"` + node + `","f":"send","in":7,"invoke":200,"outcome":"info"}`
		if r := checkTimed(t, text, pinyon.Options{}); (r.Kind == pinyon.Violation) != violates {
			t.Errorf("node %s: %v", node, r)
		}
	}
}

// The read is stale if the rule puts the write before it. 490 ns lie between the two.
func TestRulesAllowForClockError(t *testing.T) {
	for _, rule := range []string{"a.return < b.invoke", "a.return < b.ts", "!(b.invoke <= a.return)",
		"a.invoke + 10 < b.invoke", "b.invoke - a.return > 0", "a.ts < b.return - 20"} {
		oracle := filepath.Join(t.TempDir(), "timed.yaml")
		definition := "oracle: timed\nversion: 1\nfields: {ts: int}\nhard: ['" + rule + "']\n"
		if err := os.WriteFile(oracle, []byte(definition), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			clockError, node string
			violates         bool
		}{
			{"489", "b", true}, {"490", "b", false},
			{`{"a":400,"b":89}`, "b", true}, {`{"a":400,"b":90}`, "b", false},
			{`{"a":400,"b":90}`, "a", !strings.Contains(rule, "ts")}, // a hint may come from any clock
		} {
			text := historyOfNodes(`"model":"register","level":"sequential","clock_error":`+c.clockError,
				`a 0 "f":"write","in":1,"hints":{"ts":0}`, c.node+` 500 "f":"read","out":null,"hints":{"ts":500}`)
			r := checkTimed(t, text, pinyon.Options{Oracles: []string{oracle}})
			if (r.Kind == pinyon.Violation) != c.violates {
				t.Errorf("%s, %+v: %v", rule, c, r)
			}
		}
	}
}

func TestGoOraclesAllowForClockError(t *testing.T) {
	byTime := pinyon.NewOracle("by-time", func(a, b pinyon.Operation[any, any, struct{ TS int }]) pinyon.Ordering {
		switch {
		case a.Return < b.Call:
			return pinyon.HardBefore
		case b.Return < a.Call:
			return pinyon.HardAfter
		}
		return pinyon.Unordered
	})
	for clockError, violates := range map[string]bool{"489": true, "490": false} {
		text := historyOfNodes(`"model":"register","level":"sequential","clock_error":`+clockError,
			`a 0 "f":"write","in":1,"hints":{"ts":0}`, `b 500 "f":"read","out":null,"hints":{"ts":500}`)
		r := checkTimed(t, text, pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{byTime}}})
		if (r.Kind == pinyon.Violation) != violates {
			t.Errorf("clock error %s: %v", clockError, r)
		}
	}
}

// A lease of 100 ns is granted at the time 1000, and again by a call that returns at 1091.
func TestEveryCheckGivesTimesWithClockError(t *testing.T) {
	type acquire struct{ pinyon.Times }
	lease := pinyon.Model[time.Duration, acquire, bool]{
		Name: "short-lease",
		Init: func() time.Duration { return 0 },
		Step: func(expires time.Duration, in acquire, _ *bool) (time.Duration, bool) {
			return in.Call + 100*time.Nanosecond, in.Return >= expires
		},
	}
	level, _ := consistency.LookupLevel("linearizable")
	for clockError, want := range map[int64]pinyon.Kind{8: pinyon.Violation, 9: pinyon.Consistent} {
		h := &history.Of[acquire, bool]{Ops: []history.Op[acquire, bool]{
			{Process: 0, Invoke: 1000, Return: 1010}, {Process: 1, Invoke: 1081, Return: 1091},
		}}
		h.Header.ClockError.All = clockError
		if r, err := pinyon.Check(t.Context(), h, lease, pinyon.Options{}); err != nil || r.Kind != want {
			t.Errorf("pinyon.Check, clock error %d: %v, %v", clockError, r, err)
		}
		v, err := consistency.Check(t.Context(), h, lease, level, consistency.Options{})
		if err != nil || v.Kind != want {
			t.Errorf("consistency.Check, clock error %d: %v, %v", clockError, v, err)
		}
		if h.Ops[0].In != (acquire{}) {
			t.Error("the caller's history was changed")
		}
		text := historyOfNodes(fmt.Sprintf(`"model":"lease:ttl=100ns","clock_error":%d`, clockError),
			`a 1000 "f":"acquire","out":true`, `b 1081 "f":"acquire","out":true`)
		if r := checkTimed(t, text, pinyon.Options{}); r.Kind != want {
			t.Errorf("the built-in lease, clock error %d: %v", clockError, r)
		}
	}
}

func TestModelGetsClockErrorIfLinesDecideTheOrder(t *testing.T) {
	const text = `{:process 0 :type :invoke :f :acquire :value nil :time 1000}
{:process 0 :type :ok :f :acquire :value true :time 1001}
{:process 1 :type :invoke :f :acquire :value nil :time 1090}
{:process 1 :type :ok :f :acquire :value true :time 1091}
`
	o := pinyon.Options{Model: "lease:ttl=100ns", ClockError: new(50 * time.Nanosecond)}
	wantWarning(t, checkTimed(t, text, o), pinyon.Consistent, "no effect on the order of events")
	*o.ClockError = 0
	wantWarning(t, checkTimed(t, text, o), pinyon.Violation, "")
}

func TestOraclesInGoAndYAMLAllowForTheSameClockError(t *testing.T) {
	inSession := func(a, b seqOperation) bool { return a.Process == b.Process && a.Return < b.Call }
	beforeHint := func(a, b seqOperation) bool { return a.Return < time.Duration(b.Hints.Seq) }
	for _, c := range []struct {
		rule               string
		before             func(a, b seqOperation) bool
		reader, clockError string
		want               pinyon.Kind
	}{
		{"a.process == b.process && a.return < b.invoke", inSession, "0", "9000", pinyon.Violation},
		{"a.return < b.seq", beforeHint, "1", "488", pinyon.Violation},
		{"a.return < b.seq", beforeHint, "1", "490", pinyon.Consistent},
		{"a.return < b.seq", beforeHint, "0", "490", pinyon.Consistent},
	} {
		text := historyOfNodes(`"model":"register","level":"serializable","clock_error":`+c.clockError,
			`a 0 "f":"write","in":1,"hints":{"seq":0}`, `a 500 "f":"read","out":null,"hints":{"seq":500}`,
			`a 50000 "f":"read","out":1,"hints":{"seq":50000}`)
		text = strings.Replace(text, `"process":1`, `"process":`+c.reader, 1)
		for _, o := range []pinyon.Options{seqFile(t, "hard: ['"+c.rule+"']"), withSeqOracle(false, c.before)} {
			if r := checkTimed(t, text, o); r.Kind != c.want {
				t.Errorf("%s, clock error %s: %v", c.rule, c.clockError, r)
			}
		}
	}
}
