package anomaly

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// story is what a pattern makes of a core: an Anomaly in positions of the scope.
type story struct {
	e          *explainer
	name       Name
	code       string
	title      string           // if the name would mislead
	detail     string           // follows the name in the title
	ops        []int32          // in the order of the reasons
	cells      []int32          // of transactions: those that the reasons mention
	culprit    int32            // -1: none stands out
	failed     *Op              // a failed write to show before ops
	support    *Op              // an operation outside the core to show after ops; see addSupport
	labels     map[int32]string // of transactions
	links      []link
	context    []string
	conclusion string
	advice     []string
	doubt      string // advice, unless there is a better suspicion
	anyStart   bool   // no other initial state would explain it
	stale      *Stale
	facts      *Facts
	causes     []Cause
	tried      string
	overlap    []int32
	bound      *Bound // its After is a position
	// What to keep of a long text: the words of about, or where it differs from reason.
	about, reason string
}

// link is a Link between positions.
type link struct {
	from, to   int32
	source     Source
	why, short string
	dependency string
	key        string
	steps      [2]int // of from and to: the place among their steps, from 1; 0: none
	closes     bool
	supports   bool
	missed     bool // a value link from a reader to an update that it did not see
}

// newStory begins a story about ops, which may repeat.
func (e *explainer) newStory(name Name, culprit int32, ops ...int32) *story {
	s := &story{e: e, name: name, culprit: culprit, labels: map[int32]string{}}
	for _, x := range ops {
		if !slices.Contains(s.ops, x) {
			s.ops = append(s.ops, x)
		}
	}
	return s
}

// unnamed tells a core that fits no pattern.
func (e *explainer) unnamed() *story {
	s := e.newStory(Impossible, -1, e.shown(e.core.seeds)...)
	s.linkInOrder()
	s.conclusion = "No order that the level allows gives these results."
	if e.core.whole && e.proof.Words != "" {
		s.conclusion = sentence(firstLine(e.proof.Words))
	}
	return s
}

// shown chooses what to draw, by call: the whole core if it is small, else the
// key operations and the last few others.
func (e *explainer) shown(key []int32) []int32 {
	ops := union(e.core.ops, key)
	if len(ops) > MaxOps {
		ops = last(union(key), MaxOps)
		if len(ops) < 2 && !e.core.whole {
			ops = union(ops, last(e.returns(e.core.ops), 4))
		}
	}
	algo.Sort32Func(ops, e.byCall)
	return ops
}

// linkInOrder links the operations by hard order, without the links that follow
// from others.
func (s *story) linkInOrder() {
	before := func(a, b int32) bool { return !has(s.e.core.inFlight, a) && s.e.precedes(a, b) }
	for _, a := range s.ops {
		for _, b := range s.ops {
			if before(a, b) && every(s.ops, func(m int32) bool { return !before(a, m) || !before(m, b) }) {
				s.links = append(s.links, s.e.hardLink(a, b))
			}
		}
	}
}

// write makes the Anomaly of a story.
func (e *explainer) write(s *story) *Anomaly {
	a := &Anomaly{Name: s.name, Code: s.code, Title: cmp.Or(s.title, Titled(s.name, s.code)), Key: e.key, Ops: []Op{}, Links: []Link{}, Faults: []Fault{},
		Context: readable(s.context), Conclusion: history.Readable(s.conclusion), Stale: s.stale,
		Needs: e.indexes(e.core.ops), InFlight: e.indexes(e.core.inFlight)}
	a.Facts = s.facts
	a.Causes = s.causes
	a.Tried = history.Readable(s.tried)
	if s.bound != nil {
		a.Title += ": " + s.detail
	} else if s.detail != "" {
		a.Title += ", " + s.detail
	}
	if s.failed != nil {
		a.Ops, a.Needs = append(a.Ops, *s.failed), union(a.Needs, []int32{s.failed.At})
	}
	row := map[int32]int{}
	for _, x := range last(s.ops, MaxOps-len(a.Ops)) {
		op := describe(e.s, x, has(e.core.inFlight, x))
		text := e.textOf(x)
		if s.cells != nil && e.s.Transactional && len(op.Text) > maxWholeTxnText {
			op.Text = history.Readable(s.briefText(x))
			text = op.Text
		}
		op.text = s.excerpt(text)
		op.mayDropQuotes = s.facts != nil // they have the whole text
		op.Culprit, row[x] = x == s.culprit, len(a.Ops)
		a.Ops = append(a.Ops, op)
	}
	if isDrawn := func(x int32) bool { _, ok := row[x]; return ok }; every(s.overlap, isDrawn) {
		a.Overlap = algo.Map(s.overlap, func(x int32) int { return row[x] })
	}
	for _, l := range s.links {
		from, okFrom := row[l.from]
		if to, ok := row[l.to]; ok && okFrom {
			a.Links = append(a.Links, Link{From: from, To: to, Source: l.source, Why: history.Readable(l.why), Dependency: l.dependency, Short: l.short, Closes: l.closes,
				Key: history.Readable(l.key), FromStep: l.steps[0], ToStep: l.steps[1], Supports: l.supports})
		}
	}
	if s.failed != nil {
		a.Links = append(a.Links, Link{To: row[s.culprit], Source: Value, Short: "saw it",
			Why: toName + " saw the effect of " + fromName + ", which failed"})
	}
	if e.s.Transactional {
		s.addSteps(a)
	}
	a.nameLinkEnds()
	if len(a.Ops) > 0 && !slices.ContainsFunc(a.Ops, func(op Op) bool { return op.Key != a.Ops[0].Key }) {
		a.Key = a.Ops[0].Key
	}
	if s.support != nil {
		a.Needs = union(a.Needs, []int32{s.support.At})
		if len(a.Ops) < MaxOps {
			a.Ops = append(a.Ops, *s.support)
		}
	}
	a.Size = len(a.Needs)
	switch {
	case s.facts != nil: // they say how much of the history they cover
	case s.cells == nil:
		a.Omitted = e.omitted(a.Size, len(a.Ops))
	case len(s.ops) > len(a.Ops): // the rest of the core only supplies values
		a.Omitted = fmt.Sprintf("Only %d of the %d transactions are drawn.", len(a.Ops), len(s.ops))
	}
	a.Advice = readable(append(s.advice, cmp.Or(a.addressAdvice(), s.doubt)))
	if a.chooseAxis(e.v.Untimed); s.bound != nil {
		a.Bound = e.placeBound(a, *s.bound)
	}
	if e.c.About != nil {
		a.findFaults(Faults(e.c.About))
		a.findLastAction(e.c.About.Notes)
		if move := a.sayMove(e.c.Subject.View, e.c.About); move != "" {
			a.Context = append(a.Context, move)
		}
	}
	return a
}

// readable lists the sentences that are not empty, as people read them.
func readable(sentences []string) []string {
	list := []string{}
	for _, s := range sentences {
		if s != "" {
			list = append(list, history.Readable(s))
		}
	}
	return list
}

// indexes turns positions into indexes into the history.
func (sc *scope) indexes(ops []int32) []int32 {
	at := make([]int32, len(ops))
	for i, x := range ops {
		at[i] = sc.v.Ops[x]
	}
	return at
}

func (e *explainer) omitted(size, shown int) string {
	switch {
	case size <= shown, e.core.whole && size <= MaxOps/2:
		return ""
	case e.core.whole && e.reliesOnHints:
		return fmt.Sprintf("Only some of the %d operations are shown, "+
			"since a result may depend on all earlier updates.", size)
	case e.core.whole:
		return fmt.Sprintf("Only some of the %d operations are shown. "+
			"The search for a smaller counterexample found none within its budget.", size)
	}
	return fmt.Sprintf("Not shown: %s that these results depend on.", count(size-shown, "more operation"))
}

// describe makes the Op of position x. One in flight is shown without the result
// that it got later.
func describe(s *spec.Subject, x int32, inFlight bool) Op {
	v := s.View
	op := Op{At: v.Ops[x], ID: s.ID(x), Process: v.ProcessName[v.Process[x]], Node: v.NodeName[v.Node[x]], Key: v.KeyName[v.Key[x]],
		Text: history.Readable(textOf(s, x, inFlight)), Outcome: "pending", InFlight: inFlight, Invoke: v.Invoke[x], From: v.Call[x], To: history.Never}
	if !v.Info[x] && !inFlight {
		op.Outcome, op.Return, op.To = "ok", new(v.Return[x]), v.Ret[x]
	}
	if origin, ok := s.Origin(x); ok {
		op.Line = origin.Line
	}
	if s.File != nil {
		op.File = s.File(op.ID)
	}
	if index, ok := s.Index(x); ok && v.Order == history.ByLine {
		op.Index = &index
	}
	for _, name := range v.Hints.Names() {
		if text, ok := v.Hints[name].Text(x); ok && text != op.Node {
			op.Hints = append(op.Hints, Hint{name, history.Readable(text)})
		}
	}
	return op
}

func textOf(s *spec.Subject, x int32, inFlight bool) string {
	if (inFlight || s.View.Info[x]) && s.CallText != nil {
		return s.CallText(x)
	}
	return s.ShownText(x)
}

// chooseAxis draws by recorded times if they agree with the clock that decides.
func (a *Anomaly) chooseAxis(untimed bool) {
	for _, x := range a.Ops {
		for _, y := range a.Ops {
			if untimed || x.Return != nil && cmp.Compare(x.To, y.From) != cmp.Compare(*x.Return, y.Invoke) {
				return
			}
		}
	}
	for i := range a.Ops {
		op := &a.Ops[i]
		if op.Timed, op.From = true, op.Invoke; op.Return != nil {
			op.To = *op.Return
		}
	}
}

// findFaults keeps the last few faults that were in force between the first call
// and the last return, and names the last operation whose node one of them hit.
func (a *Anomaly) findFaults(all []Fault) {
	const most = 4
	from, to := int64(history.Never), int64(-history.Never)
	for _, op := range a.Ops {
		from, to = min(from, op.Invoke), max(to, op.End())
	}
	for _, f := range all {
		if f.From <= to && from <= f.To {
			a.Faults = append(a.Faults, f)
		}
	}
	a.Faults = a.Faults[max(0, len(a.Faults)-most):]
	for _, op := range slices.Backward(a.Ops) {
		hit := slices.DeleteFunc(slices.Clone(a.Faults), func(f Fault) bool {
			return op.Return == nil || !slices.Contains(f.Nodes, op.Node) || !f.overlaps(op)
		})
		if len(hit) > 0 {
			a.Context = slices.Insert(a.Context, 0, a.sayOverlap(op, hit))
			return
		}
	}
}

// sayOverlap says that op overlapped the faults hit. It does not say that op was served during them, which a killed or
// paused node cannot have done. If they had healed before the impossible result was asked for, it says so too, since a
// reader would otherwise blame that result on a fault in progress.
func (a *Anomaly) sayOverlap(op Op, hit []Fault) string {
	texts := slices.Compact(algo.Map(hit, func(f Fault) string { return f.Text }))
	text := fmt.Sprintf("Node %s served %s, which overlapped a fault: %s.",
		op.Node, a.ref(op), strings.Join(texts, "; "))
	if slices.ContainsFunc(hit, Fault.IncludesRestart) {
		text += " The fault includes the restart, so the node was not down for all of it."
	}
	healed := slices.Max(algo.Map(hit, func(f Fault) int64 { return f.To }))
	if shown := a.Showing(); shown.Culprit && shown.Timed && shown.Invoke > healed {
		which := "that fault"
		if len(hit) > 1 {
			which = "those faults"
		}
		gap := Duration(shown.Invoke - healed)
		text += fmt.Sprintf(" But %s was called %s after %s had healed.", a.ref(shown), gap, which)
	}
	return text
}

// ref names op so that no other of a.Ops is meant.
func (a *Anomaly) ref(op Op) string {
	isOp := func(o Op) bool { return o.At == op.At }
	alike := slices.DeleteFunc(slices.Clone(a.Ops), func(o Op) bool { return isOp(o) || o.Quoted() != op.Quoted() })
	switch {
	case len(alike) == 0:
		return op.Quoted()
	case !slices.ContainsFunc(alike, func(o Op) bool { return o.Process == op.Process }):
		return op.Quoted() + " by " + Clip(Client(op.Process), quoted)
	}
	return op.Quoted() + " (" + Places(a.Ops)[slices.IndexFunc(a.Ops, isOp)] + ")"
}

// Quoted returns the text of the operation for a sentence: shortened, and in quotes.
func (op Op) Quoted() string {
	op.mayDropQuotes = false
	return quote(op.Brief(quoted))
}
