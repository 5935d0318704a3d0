package laws

// This file has the law that explanations are true, for custom models. A reference that tries every order must find
// the steps and states that an explanation shows, and an order for each cause that its sentences name.

import (
	"cmp"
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
	if o.Oracles == nil {
		o.PendingExpires = tankLimit
	}
	r, err := checkText(tankHistory(ops), o)
	if err != nil {
		t.Fatal(err)
	}
	return r.Report.Anomaly(r.Report.FirstViolation()), r
}

// confirmCauses fails unless each cause holds, and returns their sentences. mayEdit says that the model accepts edited states.
func confirmCauses(t *testing.T, ops []tankOp, a *anomaly.Anomaly, r *pinyon.Result, mayEdit bool) (told string) {
	t.Helper()
	for _, cause := range a.Causes {
		if !causeHolds(ops, cause, a.Facts, mayEdit) {
			t.Fatalf("untrue: %s %v\n%v\n%s", cause.Text, cause.Cases, r, tankHistory(ops))
		}
		told += cause.Text + " " + cause.Example + "\n"
	}
	return told
}

// requireSentences keeps a law from passing only because its sentences were never told.
func requireSentences(t *testing.T, told string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		t.Logf("%d times: %s", strings.Count(told, phrase), phrase)
		if !strings.Contains(told, phrase) {
			t.Errorf("no explanation said %q", phrase)
		}
	}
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
			}
			confirmCauses(t, ops, a, r, isYAML(o))
			if a.Name != anomaly.Impossible && a.Causes == nil {
				t.Fatalf("the name has no tested cause:\n%v", r)
			}
		}
		t.Log(told)
		for _, kind := range append([]string{"same-state", "stale"}, tankFaults...) {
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
func isPending(op tankOp) bool { return op.outcome == "info" && !op.isRead() }

// tankStep is a step of an order. Its op is negative if a cause has added it.
type tankStep struct{ op, before, after int }

// tankOrders tries every order of a history.
type tankOrders struct {
	ops []tankOp
	// step returns the levels to which an operation may lead after an order. Each of extras does that for one added step.
	step    func(order []tankStep, level, op int) []int
	extras  []func(order []tankStep, level int) []int
	late    []int // the operations that do not expire
	mayEdit bool  // faults may lead to states that no step of the model gives
}

func newTankOrders(ops []tankOp) *tankOrders {
	return &tankOrders{ops: slices.Clone(ops), step: func(_ []tankStep, level, op int) []int {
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
	placed := make([]bool, len(w.ops))
	for _, s := range order {
		if s.op >= 0 {
			placed[s.op] = true
		}
	}
	for i, other := range w.ops {
		isEarlier := other.ret < x.call || x.outcome == "ok" && precedesInLog(other, x)
		hasExpired := x.outcome == "info" && x.seq == 0 && !slices.Contains(w.late, op) && other.call > x.call+tankLimit
		if placed[i] && (i == op || hasExpired) || !placed[i] && other.outcome == "ok" && isEarlier {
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
	for op := -len(w.extras); op < len(w.ops); op++ {
		var levels []int
		if op < 0 && indexIn(order, op) < 0 {
			levels = w.extras[-op-1](order, level)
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
	return len(slices.DeleteFunc(slices.Clone(order), func(s tankStep) bool { return s.op < 0 || s.before == s.after }))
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
		if pair := citedIn(f.Race); pair != nil {
			at := indexIn(order, pair[1])
			if at < 0 || !overlap(ops[pair[0]], ops[pair[1]]) || w.step(nil, order[at].before, pair[0]) == nil {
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

func overlap(a, b tankOp) bool {
	return (a.call <= b.ret || b.outcome == "info") && (b.call <= a.ret || a.outcome == "info")
}

// wordsOfCauses has, for each kind of cause, what the sentence about one of its cases says.
var wordsOfCauses = map[string]string{
	"same-state":   "which it overlaps, ",
	"lost":         "acknowledged but never applied",
	"twice":        "applied twice",
	"failed":       "was recorded as failed",
	"late":         "more than 60 ns after",
	"stale":        "answered from the state",
	"torn":         "saw only a part of the effect of",
	"rollback":     "went back",
	"partly":       "applied only in part",
	"wrong-result": "returned a wrong result",
}

// causeHolds reports whether the sentences of a cause tell its cases, and if those happened, as many results are
// explained as it says.
func causeHolds(ops []tankOp, c anomaly.Cause, facts *anomaly.Facts, mayEdit bool) bool {
	reach, condition, _ := strings.Cut(c.Text, " are explained if")
	until := citedIn(reach) // the first result that is left unexplained, if any
	tellsReach := reach == "All results" && c.Explained == completedOf(ops)
	if until != nil {
		tellsReach = reach == fmt.Sprintf("From the first failure on, %d results, until line %d,",
			c.Explained-facts.Explained, until[0]+2)
	}
	example := cmp.Or(c.Example, condition)
	words, isKnown := wordsOfCauses[c.Kind]
	hasCount := len(c.Cases) == 1 || strings.Contains(condition, fmt.Sprintf(" %d ", len(c.Cases)))
	if !isKnown || !hasCount || !strings.Contains(example, words) || !tellsReach {
		return false
	}
	if c.Kind == "partly" && len(c.Cases) > 1 && !mayEdit { // without edited states, only one such write can be tested
		return false
	}
	if slices.ContainsFunc(citedIn(c.Others), func(op int) bool { return !slices.Contains(c.Ops, int64(op)) }) {
		return false
	}
	// Two rollbacks may go back to the same write, so the example may fit several cases.
	for told := range c.Cases {
		w := newTankOrders(ops)
		w.mayEdit = mayEdit
		isPossible := int(c.Cases[told][0]) == citedIn(example)[0]
		for i, ids := range c.Cases {
			sentence := ""
			if i == told {
				sentence = example
			}
			isPossible = isPossible && (c.F == "" || ops[ids[0]].op == c.F) && w.addFault(c.Kind, ids, sentence)
		}
		endsAsTold := func(order []tankStep, level, results int) bool {
			return results == c.Explained && controlHolds(ops, c, order) &&
				(until == nil || w.mayFollow(order, until[0]) && len(w.step(order, level, until[0])) == 0)
		}
		if isPossible && w.exists(nil, 0, endsAsTold) {
			return true
		}
	}
	return false
}

// addFault lets one case of a cause happen, and reports whether its operations can have such a fault. If there is a
// sentence about the case, the fault must also agree with its details.
func (w *tankOrders) addFault(kind string, ids []int64, sentence string) bool {
	x := int(ids[0])
	missed := int(ids[len(ids)-1]) // the first write that a race or a stale or torn read did not see
	cited := citedIn(sentence)
	maySay, isLegal, effect := w.questionsAbout(x, sentence)
	switch kind {
	case "lost":
		w.replaceStep(x, func(_ []tankStep, level int) []int { return levelsIf(isLegal(level), level) })
		return w.ops[x].outcome == "ok"
	case "twice":
		w.extras = append(w.extras, func(order []tankStep, level int) []int {
			return levelsIf(w.mayRepeat(order, x, sentence), effect(level))
		})
	case "wrong-result":
		w.replaceStep(x, func(_ []tankStep, level int) []int { return []int{level, effect(level)} })
	case "same-state":
		w.addRace(x, missed, sentence)
		return overlap(w.ops[x], w.ops[missed]) && (cited == nil || cited[1] == missed)
	case "torn":
		w.replaceStep(x, func(order []tankStep, level int) []int {
			at := indexIn(order, missed)
			onlyReads := func(seen int) bool { return isLegal(seen) && effect(seen) == seen }
			return levelsIf(at >= 0 && slices.ContainsFunc(mixesOf(order[at].before, order[at].after), onlyReads), level)
		})
		return w.mayEdit && overlap(w.ops[x], w.ops[missed]) && (cited == nil || cited[1] == missed)
	case "stale":
		w.replaceStep(x, func(order []tankStep, level int) []int {
			at := indexIn(order, missed)
			return levelsIf(at >= 0 && isLegal(order[at].before) && maySay("state of ", changesIn(order[at:]), " write"), level)
		})
		return cited == nil || cited[1] == missed
	case "failed", "late":
		return w.revive(x, kind)
	case "rollback":
		w.extras = append(w.extras, func(order []tankStep, _ int) []int {
			at := indexIn(order, x)
			if at < 0 || changesIn(order[at:]) != len(ids) {
				return nil
			}
			return levelsIf(cited == nil || w.mayFollow(order, cited[1]), order[at].before)
		})
		return maySay("undoing ", len(ids), " write")
	case "partly":
		if !w.mayEdit {
			w.step = partlyApplied(w.ops, x)
			return maySay("shows its effect")
		}
		w.replaceStep(x, func(_ []tankStep, level int) []int {
			return slices.DeleteFunc(mixesOf(level, effect(level)), func(next int) bool {
				return !isLegal(level) || !maySay("(", changeOfField(level, next), ", and nothing else)")
			})
		})
	}
	return true
}

// questionsAbout returns whether the sentence, if any, has some words, and what x does at a level.
func (w *tankOrders) questionsAbout(
	x int, sentence string,
) (maySay func(...any) bool, isLegal func(int) bool, effect func(int) int) {
	maySay = func(words ...any) bool { return sentence == "" || strings.Contains(sentence, fmt.Sprint(words...)) }
	isLegal = func(level int) bool { return newTankOrders(w.ops).step(nil, level, x) != nil }
	effect = func(level int) int {
		next, _ := applyToTank(level, w.ops[x].tankCall)
		return next
	}
	return maySay, isLegal, effect
}

func (w *tankOrders) addRace(x, missed int, sentence string) {
	maySay, isLegal, effect := w.questionsAbout(x, sentence)
	w.replaceStep(x, func(order []tankStep, level int) []int {
		at := indexIn(order, missed)
		if at < 0 {
			return nil
		}
		views := levelsIf(maySay("saw the state from before"), order[at].before)
		if w.mayEdit && maySay("saw a part of the state from before") {
			views = append(views, mixesOf(order[at].before, level)...)
		}
		var levels []int
		for _, seen := range views {
			levels = append(levels, levelsIf(isLegal(seen), effect(seen), effect(level), level)...)
			levels = append(levels, levelsIf(isLegal(seen) && w.mayEdit, mergesOf(seen, effect(seen), level)...)...)
		}
		if seen := order[at].before; isLegal(seen) && effect(seen) == seen && maySay("wrote back what it had read") {
			restored := append(levelsIf(w.mayEdit, mixesOf(seen, level)...), seen)
			if sentence != "" {
				return restored
			}
			levels = append(levels, restored...)
		}
		slices.Sort(levels)
		return slices.DeleteFunc(slices.Compact(levels), func(next int) bool {
			return next == level && !maySay("had the effect of one") || next != level && !maySay("took effect after it")
		})
	})
}

func (w *tankOrders) replaceStep(x int, step func(order []tankStep, level int) []int) {
	others := w.step
	w.step = func(order []tankStep, level, op int) []int {
		if op == x {
			return step(order, level)
		}
		return others(order, level, op)
	}
}

// mayRepeat reports whether x can take effect once more after an order, in the way that the sentence says, if any.
func (w *tankOrders) mayRepeat(order []tankStep, x int, sentence string) bool {
	saysSecondResult := strings.Contains(sentence, "returned the second result")
	if indexIn(order, x) < 0 {
		return w.mayFollow(order, x) && (sentence == "" || saysSecondResult)
	}
	hasReturned := slices.ContainsFunc(order, func(s tankStep) bool {
		return s.op >= 0 && w.ops[x].outcome == "ok" && w.ops[s.op].call > w.ops[x].ret
	})
	return !hasReturned && !saysSecondResult
}

// revive lets x take effect at any time, and reports whether it had the outcome that this kind of cause needs.
func (w *tankOrders) revive(x int, kind string) bool {
	fits := kind == "failed" && w.ops[x].outcome == "fail" || kind == "late" && isPending(w.ops[x])
	w.ops[x].outcome = "info"
	w.late = append(w.late, x)
	return fits
}

func levelsIf(isPossible bool, levels ...int) []int {
	if isPossible {
		return levels
	}
	return nil
}

// partlyApplied returns the steps of two tanks, of which only the first gets the write x. A result must fit either.
// Their levels are the high and the low digits of one number.
func partlyApplied(ops []tankOp, x int) func([]tankStep, int, int) []int {
	const base = 100 * pairBase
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
