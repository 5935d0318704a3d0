package laws

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/simulated"
)

// This file gives TestSentencesAreTrue violations that the bugs of the simulated stores seldom cause, such as a read of
// another key's value, and other spellings of answers.

// distortable matches the models whose reads return plain values.
var distortable = regexp.MustCompile(`^(kv|register|cas-register|cache|queue|stack|deque|priority-queue|set|counter)(:|$)`)

var twoPieces = regexp.MustCompile(`(\d+\D)(\d+\D)"$`)

// distort changes one result of a correct history. It reports false if there is none to change.
func distort(h *simulated.History, rng *rand.Rand) bool {
	var reads []*simulated.Op
	for i := range h.Ops {
		o := op{Op: &h.Ops[i]}
		if o.ok() && (isTake(o) || isPeek(o) || o.F == "get" || o.F == "read") {
			reads = append(reads, o.Op)
		}
		if o.ok() && o.F == "remove" && h.Store.Model == "set" && rng.IntN(2) == 0 {
			o.Out = `"OK"`
		}
	}
	if reads == nil {
		return false
	}
	victim := reads[rng.IntN(len(reads))]
	candidates := []string{"null", twoPieces.ReplaceAllString(victim.Out, `$2$1"`)}
	for i := range h.Ops {
		switch o := (op{Op: &h.Ops[i]}); {
		case o.F == victim.F && o.ok():
			candidates = append(candidates, o.Out)
		case offered(o) != "" && h.Store.Model != "set":
			candidates = append(candidates, offered(o))
		}
	}
	candidates = slices.DeleteFunc(candidates, func(out string) bool { return out == victim.Out })
	if len(candidates) == 0 {
		return false
	}
	// The first two are the rarest kinds, so they get more than their share.
	victim.Out = candidates[rng.IntN(min(len(candidates), 1+rng.IntN(12)))]
	return true
}

var anOutput = regexp.MustCompile(`"out":-?\d+`)

// checkDistorted returns the explanation of a distorted history, or nil if that is no violation.
func (x *trial) checkDistorted() *reading {
	h := x.correct()
	if x.analysis || !distortable.MatchString(x.store.Model) || !distort(h, rand.New(rand.NewPCG(x.seed, 4))) {
		return nil
	}
	text, level := h.String(), ""
	switch {
	case strings.Contains(x.store.Model, "queue") || x.store.Model == "stack":
		text = strings.ReplaceAll(text, `"out":null`, `"out":"empty"`)
	case x.store.Model == "counter" && !h.UnknownStart:
		text = anOutput.ReplaceAllString(text, `$0,"hints":{"final":1}`)
		level = "eventual"
	}
	r, err := checkText(text, pinyon.Options{Level: level})
	if err != nil || r.Kind != pinyon.Violation { // the model may refuse a result of the wrong type
		return nil
	}
	return &reading{trial: x, h: h, text: text, level: level, r: r, Anomaly: r.Report.Anomaly(r.Report.FirstViolation())}
}

// asInt returns the integer in a text, or 0 if it is none.
func asInt(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func isPeek(o op) bool { return strings.HasPrefix(o.F, "peek") }

// offered is the value that o would have written if it had succeeded, or "".
func offered(o op) string {
	unanswered := *o.Op
	unanswered.Outcome = history.Info
	if value := writes(op{Op: &unanswered}); value != "null" {
		return value
	}
	return ""
}

// isSeenFrom reports whether a result that returned after that of x shows the element that w added.
func (r *reading) isSeenFrom(x, w op) bool {
	return r.onKey(w, func(o op) bool { return o.id != w.id && o.ok() && o.Return > x.Return && shows(o, w) }) > 0
}

var distortionClaims = []*claim{
	// Without the words "to this key", the sentence speaks of all keys, and of the calls that were refused.
	says(`Nobody wrote VALUE, yet OP saw it`, func(r *reading, m meanings) bool {
		x, value := m.op[0], m.word[0]
		return r.r.Report.Subject.Transactional || !slices.ContainsFunc(r.all(), func(o op) bool {
			isRefused := o.ok() && o.Key == x.Key && o.id != x.id && !x.before(o) && offered(o) == value
			return isRefused || value != "null" && mayWrite(o, value)
		})
	}),
	says(`OP answered that it changed nothing, yet OP saw VALUE, which nobody else wrote`, func(r *reading, m meanings) bool {
		w, x, value := m.op[0], m.op[1], m.word[0]
		return w.ok() && offered(w) == value && writes(w) == "" &&
			r.onKey(x, func(o op) bool { return mayWrite(o, value) }) == 0
	}),
	says(`\(line WORD\) has that value, but is on key WORD\.$`, func(r *reading, m meanings) bool {
		return slices.ContainsFunc(r.all(), func(o op) bool {
			return o.line == asInt(m.word[0]) && strings.Trim(o.Key, `"`) == m.word[1] && o.Key != r.culprit().Key &&
				o.Outcome != history.Fail && writes(o) != ""
		})
	}),
	says(`yet .+ did not see OP`, func(r *reading, m meanings) bool {
		missed := m.op[0]
		return missed.F != "append" || !strings.Contains(r.culprit().result(), strings.Trim(missed.In, `"`))
	}),
	says(`OP returned GAPbefore OP was called, yet .+ (?:The element never came out|missed that update)`,
		func(r *reading, m meanings) bool {
			// A transaction adds several elements, and the sentence does not say which one is lost.
			return r.Anomaly.Name != "lost element" || m.op[0].F == "txn" || !r.isSeenFrom(m.op[1], m.op[0])
		}),
	says(`(?:acknowledged adds|first settled read) bring the count to VALUE`, func(r *reading, m meanings) bool {
		x := r.culprit()
		sum := asInt(r.store.Initial)
		for _, add := range r.all() {
			isLate := r.onKey(x, func(o op) bool { return o.F == "read" && o.ok() && !add.before(o) }) > 0
			if add.Key == x.Key && add.ok() && add.F != "read" && (!isLate || !strings.Contains(r.about, "first settled")) {
				sum += asInt(add.In)
			}
		}
		return sum == asInt(m.word[0])
	}),
}
