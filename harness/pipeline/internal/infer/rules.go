package infer

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/models"
)

// Several models often decode one history. The rules here drop one only on evidence,
// or if it means the same as another for this history. They never look at a verdict.

// registerModels take any value, so that decoding says little for them.
var registerModels = []string{"register", "cas-register", "kv"}

// narrow applies the rules, and reports whether one model is left.
func (g *guess) narrow() bool {
	if g.has("register") && hasNoValues(g.raw) { // reads that found nothing, which every model allows
		g.prefer("", oneOf("register"))
	}
	g.drop("kv", g.has("counter")) // an absent key reads as null, a new counter as 0
	g.prefer("", isTransactional)  // only these look into the steps
	g.prefer("results.edn", g.run.checkedBy)
	for _, name := range g.run.testNames() {
		g.prefer(name.source, func(e models.Entry) bool { return g.namedBy(name.text, e.Name) })
	}
	g.byConvention()
	if _, byKey := g.raw.Header.Initial.Members(); byKey && g.raw.Key(0) != "" {
		g.prefer("", oneOf("kv"))
	}
	before := g.leftNames()
	g.prefer("", func(e models.Entry) bool { return g.spokenBy(e, false) })
	if g.has("stack") && slices.Contains(before, "queue") && !g.has("queue") {
		g.passed = []string{"queue"} // which has push and pop in some languages
	}
	g.alike(registerModels...)
	g.alike("rw-register", "multi-register")
	g.alike("queue", "deque")
	if g.has("mutex") && holdersRelease(g.raw) {
		g.alike("mutex", "owner-mutex", "reentrant-mutex", "rw-mutex", "semaphore")
	}
	if g.has("set-final") && readOnceAtTheEnd(g.raw) {
		g.alike("set-final", "set-full", "set")
	}
	return len(g.left) == 1
}

// byConvention applies what Jepsen and Maelstrom mean by their operations.
func (g *guess) byConvention() {
	final := hasFinalReads(g.raw)
	g.drop("counter-final", !final && len(g.left) > 1)
	g.drop("long-fork", g.uses("txn") && len(g.left) > 1) // its workload calls them read and write
	g.drop("at-least-once-queue", g.has("total-queue"))   // nothing is acknowledged
	before := g.leftNames()
	if final || g.uses("broadcast") {
		g.prefer("", oneOf("counter-final", "set-full"))
	}
	if g.raw.Header.Completions == "jepsen" && (g.uses("drain") || g.uses("generate")) {
		g.prefer("", oneOf("total-queue", "unique-ids"))
	}
	g.passed = slices.DeleteFunc(before, g.has)
}

func isTransactional(e models.Entry) bool { return len(e.Ops) == 1 && e.Ops[0].F == "txn" }

func oneOf(list ...string) func(models.Entry) bool {
	return func(e models.Entry) bool { return slices.Contains(list, e.Name) }
}

func (g *guess) has(model string) bool { return slices.ContainsFunc(g.left, oneOf(model)) }

func (g *guess) uses(f string) bool {
	return slices.ContainsFunc(g.names, func(name string) bool { return letters(name) == f })
}

func (g *guess) drop(model string, when bool) {
	if when {
		g.left = slices.DeleteFunc(g.left, oneOf(model))
	}
}

// prefer leaves the models that have some evidence for them, if there are any.
func (g *guess) prefer(source string, evident func(models.Entry) bool) {
	if len(g.left) == 1 {
		return
	}
	kept := slices.DeleteFunc(slices.Clone(g.left), func(e models.Entry) bool { return !evident(e) })
	if len(kept) == 0 || len(kept) == len(g.left) {
		return
	}
	if g.left = kept; source != "" && !slices.Contains(g.sources, source) {
		g.sources = append(g.sources, source)
	}
}

// alike lets the first that is left stand for models that mean the same.
func (g *guess) alike(list ...string) {
	if i := slices.IndexFunc(list, g.has); i >= 0 {
		g.left = slices.DeleteFunc(g.left, oneOf(list[i+1:]...))
	}
}

// workloads are the tests of Maelstrom that are not named after their model.
var workloads = map[string]string{"g-counter": "counter-final", "pn-counter": "counter-final", "g-set": "set-full", "broadcast": "set-full", "lin-kv": "cas-register"}

// namedBy reports whether the name of a test points to a model. It counts the longest
// names of models that it contains, and each stands for its whole family: Jepsen's
// tests called set, counter or queue mostly promise less than those models.
func (g *guess) namedBy(test, model string) bool {
	for workload, meant := range workloads {
		if mentions(test, workload) && g.has(meant) {
			return model == meant
		}
	}
	found := slices.DeleteFunc(g.leftNames(), func(name string) bool { return !mentions(test, name) })
	return slices.ContainsFunc(longest(found), func(name string) bool { return mentions(model, name) })
}

// mentions reports whether text has the words of name, in a row.
func mentions(text, name string) bool {
	spaced := func(s string) string { return " " + strings.Join(wordsOf(s), " ") + " " }
	return strings.Contains(spaced(text), spaced(name))
}

// longest drops the names that are part of another.
func longest(list []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(name string) bool {
		return slices.ContainsFunc(list, func(other string) bool { return other != name && mentions(other, name) })
	})
}

// likeRegister returns an error if a write returns another value, or if reads return
// collections, none of which was ever written. Such an object is not a register,
// whatever its operations are called.
func likeRegister(h *history.Raw) error {
	read, first := map[history.Value]bool{}, -1
	for i := range h.Len() {
		switch in, out := h.In(i), h.Out(i); {
		case out == in || history.IsCas(h.F(i)):
		case out.Kind() == in.Kind() && slices.Contains([]string{"write", "put", "set"}, letters(h.F(i))):
			return h.Errorf(i, "%s returns another value than it was given, which is unlike a register", h.F(i))
		case slices.Contains([]history.Kind{history.KindArray, history.KindSet, history.KindObject, history.KindMap}, out.Kind()):
			if read[out] = true; first < 0 {
				first = i
			}
		}
	}
	if first < 0 || read[h.Header.Initial] {
		return nil
	}
	for i := range h.Len() {
		in := h.In(i)
		if pair, _ := in.Elems(); len(pair) == 2 && history.IsCas(h.F(i)) {
			in = pair[1]
		}
		if read[in] {
			return nil
		}
	}
	return h.Errorf(first, "%s returns collections that nobody wrote, which is unlike a register", h.F(first))
}

func isNil(v history.Value) bool { return v == history.Absent || v == history.Null }

// hasNoValues reports whether no operation has an input or a result.
func hasNoValues(h *history.Raw) bool {
	for i := range h.Len() {
		if !isNil(h.In(i)) || !isNil(h.Out(i)) {
			return false
		}
	}
	return true
}

// hasFinalReads reports whether some operation is marked as Maelstrom's last reads are.
func hasFinalReads(h *history.Raw) bool {
	for i := h.Len() - 1; i >= 0; i-- {
		_, _, hints := h.Details(i)
		if slices.ContainsFunc(hints, func(hint history.Hint) bool {
			return letters(hint.Name) == "final" && !slices.Contains([]string{"0", "false"}, letters(hint.Value.Label()))
		}) {
			return true
		}
	}
	return false
}

// holdersRelease reports whether each client acquires and releases each lock in turn,
// and stops at a timeout. No lock is then taken twice or released by another.
func holdersRelease(h *history.Raw) bool {
	type hold struct {
		client history.Value
		key    string
	}
	type state struct {
		held, stopped bool
		since         int64
	}
	states := map[hold]state{}
	for i := range h.Len() {
		f := letters(h.F(i))
		if h.Outcome(i) == history.Fail || strings.HasPrefix(f, "try") && h.Out(i) == history.False {
			continue
		}
		who := hold{h.ClientOf(h.Process(i)), h.Key(i)}
		s, known := states[who]
		if !isNil(h.In(i)) { // an owner, or permits
			return false
		}
		if s.stopped || s.held != (f == "release" || f == "unlock") || known && h.Order == history.ByTime && h.Invoke(i) < s.since {
			return false
		}
		states[who] = state{!s.held, h.Outcome(i) == history.Info, h.Return(i)}
	}
	return true
}

// readOnceAtTheEnd reports whether a set has one completed read, after all else has returned.
func readOnceAtTheEnd(h *history.Raw) bool {
	v, read := history.NewView(h), -1
	for x, i := range v.Ops {
		if k := h.Out(int(i)).Kind(); k == history.KindArray || k == history.KindSet {
			if read >= 0 {
				return false
			}
			read = x
		}
	}
	for x := 0; read >= 0 && x < v.N; x++ {
		if x != read && (v.Call[x] >= v.Call[read] || !v.Info[x] && v.Ret[x] >= v.Call[read]) {
			return false
		}
	}
	return read >= 0
}
