package laws

// This file has the law that explanations are true, for custom models. A reference that tries every order must find
// the steps and states that an explanation shows, and an order for each cause that its sentences name.

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/internal/testkit/effort"
)

// explainTank returns the explanation of a history, or nil if it is no violation.
func explainTank(t *testing.T, ops []tankOp, o pinyon.Options) (*anomaly.Anomaly, *pinyon.Result) {
	o.PendingExpires = tankLimit
	r, err := checkText(tankHistory(ops), o)
	if err != nil {
		t.Fatal(err)
	}
	return r.Report.Anomaly(r.Report.FirstViolation()), r
}

func TestExplanationsOfCustomModelsAreTrue(t *testing.T) {
	effort.Slow(t)
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		told := map[string]int{}
		for i := range 10 * *histories {
			ops, _ := runTank(*firstSeed+uint64(i), 12, tankFaults[i%len(tankFaults)])
			a, r := explainTank(t, ops, o)
			if a == nil {
				continue
			}
			if a.Facts == nil || !factsHold(ops, a.Facts) {
				t.Fatalf("the facts are missing or untrue:\n%v\n%s", r, tankHistory(ops))
			}
			for _, cause := range a.Causes {
				told[cause.Kind]++
				if !causeHolds(ops, cause.Text) {
					t.Fatalf("untrue: %s\n%v\n%s", cause.Text, r, tankHistory(ops))
				}
			}
			if a.Name != anomaly.Impossible && a.Causes == nil {
				t.Fatalf("the name has no tested cause:\n%v", r)
			}
		}
		t.Log(told)
		for _, kind := range append([]string{"same-state"}, tankFaults...) {
			if told[kind] == 0 {
				t.Errorf("no explanation named the cause %q", kind)
			}
		}
	})
}

// In a longer history, the planted fault is among the causes, and usually the only one.
func TestPlantedCausesAreNamed(t *testing.T) {
	effort.Slow(t)
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		alone := 0
		for i := range *histories / 4 {
			fault := tankFaults[i%len(tankFaults)]
			ops, planted := runTank(*firstSeed+uint64(i), 150, fault)
			a, r := explainTank(t, ops, o)
			// A rollback loses the writes that it undoes, and some of them may cancel each other.
			isPlanted := func(c anomaly.Cause) bool {
				return (c.Kind == fault || fault == "rollback" && c.Kind == "lost") && slices.Contains(c.Ops, int64(planted))
			}
			switch {
			case a == nil || fault == "rollback" && slices.ContainsFunc(ops[planted:min(planted+12, len(ops))], isPending):
			case !slices.ContainsFunc(a.Causes, isPlanted):
				t.Errorf("seed %d: the fault %q on line %d is not named:\n%v", i, fault, planted+2, r)
			case len(a.Causes) == 1:
				alone++
			}
		}
		if 2*alone < *histories/4 {
			t.Errorf("only %d faults were named alone", alone)
		}
	})
}

// isPending tells the writes that need no rollback to vanish.
func isPending(op tankOp) bool { return op.outcome == "info" && op.op != "level" }

// tankStep is a step of an order. Its op is -1 if a cause has added it.
type tankStep struct{ op, before, after int }

// tankOrders tries every order of a history.
type tankOrders struct {
	ops []tankOp
	// step returns the levels to which an operation may lead after an order. extra does that for the one added step.
	step  func(order []tankStep, level, op int) []int
	extra func(order []tankStep) []int
	late  int // the operation that does not expire, or -1
}

func newTankOrders(ops []tankOp) *tankOrders {
	return &tankOrders{ops: slices.Clone(ops), late: -1, step: func(_ []tankStep, level, op int) []int {
		if next, result := applyToTank(level, ops[op].tankCall); ops[op].outcome != "ok" || result == ops[op].result {
			return []int{next}
		}
		return nil
	}}
}

func indexIn(order []tankStep, op int) int {
	return slices.IndexFunc(order, func(s tankStep) bool { return s.op == op })
}

func (w *tankOrders) mayFollow(order []tankStep, op int) bool {
	x := w.ops[op]
	for i, other := range w.ops {
		isPlaced := indexIn(order, i) >= 0
		hasExpired := x.outcome == "info" && op != w.late && other.call > x.call+tankLimit
		if isPlaced && (i == op || hasExpired) || !isPlaced && other.outcome == "ok" && other.ret < x.call {
			return false
		}
	}
	return x.outcome == "ok" || isPending(x)
}

// exists reports whether some continuation of an order passes the test, which also gets its level and its results.
func (w *tankOrders) exists(order []tankStep, level int, test func(order []tankStep, level, results int) bool) bool {
	results := 0
	for _, s := range order {
		if s.op >= 0 && w.ops[s.op].outcome == "ok" {
			results++
		}
	}
	if test(order, level, results) {
		return true
	}
	for op := -1; op < len(w.ops); op++ {
		var levels []int
		if op < 0 && w.extra != nil && indexIn(order, -1) < 0 {
			levels = w.extra(order)
		} else if op >= 0 && w.mayFollow(order, op) {
			levels = w.step(order, level, op)
		}
		for _, next := range levels {
			if w.exists(append(order, tankStep{op, level, next}), next, test) {
				return true
			}
		}
	}
	return false
}

func completedOf(ops []tankOp) int {
	return len(slices.DeleteFunc(slices.Clone(ops), func(op tankOp) bool { return op.outcome != "ok" }))
}

var citedLine = regexp.MustCompile(`line (\d+)`)

// citedIn returns the operations that a text cites.
func citedIn(text string) (ops []int) {
	for _, match := range citedLine.FindAllStringSubmatch(text, -1) {
		line, _ := strconv.Atoi(match[1])
		ops = append(ops, line-2)
	}
	return ops
}

func changesIn(order []tankStep) int {
	return len(slices.DeleteFunc(slices.Clone(order), func(s tankStep) bool { return s.before == s.after }))
}

func factsHold(ops []tankOp, f *anomaly.Facts) bool {
	w := newTankOrders(ops)
	refuses := func(order []tankStep, level int, told anomaly.Step) bool {
		op := citedIn(told.Place)[0]
		return w.mayFollow(order, op) && w.step(order, level, op) == nil
	}
	for _, other := range f.OtherStates {
		if !w.exists(nil, 0, func(order []tankStep, level, _ int) bool {
			return other == fmt.Sprint(f.State, " -> ", level) && refuses(order, level, f.Refused[0])
		}) {
			return false
		}
	}
	isLonger := func(_ []tankStep, _, results int) bool { return results > f.Explained }
	isAsTold := func(order []tankStep, level, results int) bool {
		if results != f.Explained || strconv.Itoa(level) != f.State {
			return false
		}
		for _, told := range f.Refused {
			_, result := applyToTank(level, ops[citedIn(told.Place)[0]].tankCall)
			if !refuses(order, level, told) || !strings.Contains(told.Note, fmt.Sprint("should have returned ", result)) {
				return false
			}
		}
		for _, told := range slices.Backward(f.Steps) {
			at := indexIn(order, citedIn(told.Place)[0])
			if at < 0 || changesIn(order[at+1:]) != told.Omitted {
				return false
			}
			s := order[at]
			isIdle := told.Note == "no change" || told.Note == "this result was still right"
			if told.Note != fmt.Sprint(s.before, " -> ", s.after) && (!isIdle || s.before != s.after) {
				return false
			}
			order = order[:at]
		}
		return true
	}
	return f.Results == completedOf(ops) && w.exists(nil, 0, isAsTold) && !w.exists(nil, 0, isLonger)
}

// causeHolds reads the sentence of a cause, and reports whether all results are explained if it happened.
func causeHolds(ops []tankOp, text string) bool {
	w := newTankOrders(ops)
	plain := w.step
	cited := citedIn(text)
	x := cited[0]
	effect := func(level int) int {
		next, _ := applyToTank(level, ops[x].tankCall)
		return next
	}
	replace := func(target int, step func(order []tankStep, level int) []int) {
		w.step = func(order []tankStep, level, op int) []int {
			if op == target {
				return step(order, level)
			}
			return plain(order, level, op)
		}
	}
	ifLegal := func(level, op int, levels ...int) []int { return levels[:len(levels)*len(plain(nil, level, op))] }
	switch says := func(words string) bool { return strings.Contains(text, words) }; {
	case !says("All results are explained if "):
		return false
	case says("acknowledged but never applied") && ops[x].outcome == "ok":
		replace(x, func(_ []tankStep, level int) []int { return ifLegal(level, x, level) })
	case says("applied twice, and returned the second result"):
		w.extra = func(order []tankStep) []int {
			switch {
			case indexIn(order, x) >= 0 || !w.mayFollow(order, x):
				return nil
			case len(order) == 0:
				return []int{effect(0)}
			}
			return []int{effect(order[len(order)-1].after)}
		}
	case says("applied twice"):
		replace(x, func(_ []tankStep, level int) []int { return ifLegal(level, x, effect(effect(level))) })
	case says("alone returned a"):
		replace(x, func(_ []tankStep, level int) []int { return []int{level, effect(level)} })
	case says("which overlap, both saw the same state") && max(ops[x].call-ops[cited[1]].ret, ops[cited[1]].call-ops[x].ret) <= 0:
		replace(cited[1], func(order []tankStep, level int) []int {
			if at := indexIn(order, x); at >= 0 {
				return append(ifLegal(order[at].before, cited[1], level), plain(nil, order[at].before, cited[1])...)
			}
			return nil
		})
	case says("was recorded as failed") && ops[x].outcome == "fail", says("more than 60 ns after") && isPending(ops[x]):
		w.ops[x].outcome = "info"
		w.late = x
	case says("went back"):
		w.extra = func(order []tankStep) []int {
			at := indexIn(order, x)
			if at >= 0 && w.mayFollow(order, cited[1]) && says(fmt.Sprint("undoing ", changesIn(order[at:]), " write")) {
				return []int{order[at].before}
			}
			return nil
		}
	case says("applied only in part"):
		w.step = partlyApplied(ops, x)
	default:
		return false
	}
	return w.exists(nil, 0, func(_ []tankStep, _, results int) bool { return results == completedOf(ops) })
}

// partlyApplied returns the steps of two tanks, of which only the first gets the write x. A result must fit either.
// Their levels are the high and the low digits of one number.
func partlyApplied(ops []tankOp, x int) func([]tankStep, int, int) []int {
	const base = 10_000
	return func(_ []tankStep, both, op int) (levels []int) {
		with, oneResult := applyToTank(both/base, ops[op].tankCall)
		without, otherResult := applyToTank(both%base, ops[op].tankCall)
		switch result := ops[op].result; {
		case ops[op].outcome == "ok" && result != oneResult && result != otherResult:
			return nil
		case op == x:
			return []int{with*base + both%base}
		case ops[op].outcome == "ok" && ops[op].op == "drain" && result == 0: // it was refused, so it changed nothing
			return []int{both, with*base + without}
		}
		return []int{with*base + without}
	}
}
