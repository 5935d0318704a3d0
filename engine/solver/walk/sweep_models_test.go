package walk_test

import (
	"fmt"
	"strconv"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/loggen"
	"pinyon/models"
	"pinyon/oracles"
)

// twoPendingAdditions has one free position in its log, so its read can have seen only one pending addition.
const twoPendingAdditions = `{"pinyon":"history","version":1}
{"process":0,"f":"add","in":1,"invoke":0,"return":1,"outcome":"ok","hints":{"index":1}}
{"process":0,"f":"read","out":1,"invoke":2,"return":3,"outcome":"ok","hints":{"index":1}}
{"process":1,"f":"add","in":1,"invoke":4,"outcome":"info"}
{"process":2,"f":"add","in":1,"invoke":4,"outcome":"info"}
{"process":0,"f":"add","in":1,"invoke":5,"return":6,"outcome":"ok","hints":{"index":3}}
{"process":0,"f":"read","out":%d,"invoke":7,"return":8,"outcome":"ok","hints":{"index":3}}
`

func testSweepOfCounter(t *testing.T, bindModel func(*history.Raw) (*spec.Subject, error)) {
	const log = "oracle: log\nversion: 1\nfields: {index: int}\norder_by: index\nties: write_before_read\n" +
		"unique: index\npositions: own\nreads: exact"
	for sum, want := range map[int]bool{3: false, 4: true} {
		raw := must(history.ParseNative(t.Context(), "h.jsonl", fmt.Sprintf(twoPendingAdditions, sum)))
		c := &boundCase{Case: &loggen.Case{}, level: must(consistency.LookupLevel("linearizable"))}
		c.oracles = []order.Oracle{must(oracles.Load("log.yaml", []byte(log)))}
		c.subject = must(bindModel(raw))
		rules := c.rules()
		if got := walk.RefutesByCells(c.problem(t, rules, inOrderOfHints(rules))); got != want {
			t.Errorf("a read of %d: refuted is %v, want %v", sum, got, want)
		}
	}
}

func TestSweepRefutesForAModelFile(t *testing.T) {
	const counter = "model: tally\nversion: 1\ninitial: 0\n" +
		"operations: [{f: add, next: state + input}, {f: read, output: state}]"
	testSweepOfCounter(t, func(raw *history.Raw) (*spec.Subject, error) {
		return must(models.Load("tally.yaml", []byte(counter))).Bind(raw, models.Options{})
	})
}

func TestSweepRefutesForAGoModelWithLike(t *testing.T) {
	testSweepOfCounter(t, func(raw *history.Raw) (*spec.Subject, error) {
		h := &history.Of[int64, int64]{About: raw.About}
		for i := range raw.Len() {
			op := raw.Op(i)
			amount, _ := strconv.ParseInt(op.In.Text(), 10, 64)
			sum, _ := strconv.ParseInt(op.Out.Text(), 10, 64)
			h.Ops = append(h.Ops, history.Op[int64, int64]{
				Process: op.Process, F: op.F, In: amount, Out: sum,
				Invoke: op.Invoke, Return: op.Return, Outcome: op.Outcome, Hints: op.Hints,
			})
		}
		return spec.Erase(h, spec.Model[int64, int64, int64]{
			Init:     func() int64 { return 0 },
			ReadOnly: func(amount int64, _ *int64) bool { return amount == 0 },
			Step: func(sum, amount int64, out *int64) (int64, bool) {
				return sum + amount, amount != 0 || out == nil || *out == sum
			},
			Like:  "counter",
			Items: func(amount, sum int64) (added, returned any) { return amount, sum },
		})
	})
}
