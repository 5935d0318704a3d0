package anomaly

// This file turns a story into the public Anomaly.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/transactions"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/taxonomy"
)

// write makes the Anomaly of a story.
func write(s *story.Story) *Anomaly {
	e := s.Explorer
	a := &Anomaly{Name: Name(s.Name), Code: s.Code, Title: cmp.Or(s.Title, Titled(Name(s.Name), s.Code)), Key: e.Key,
		Ops: []Op{}, Links: []Link{}, Faults: []Fault{},
		Context: readable(s.Context), Conclusion: remark.Reword(history.Readable(s.Conclusion)),
		Needs: e.Indexes(e.Core.Ops), InFlight: e.Indexes(e.Core.InFlight), DoubtsModel: s.DoubtsModel}
	a.Facts = publicFacts(s.Facts)
	a.Causes = s.Causes
	a.Stale = s.Stale
	a.cases = s.Cases
	a.Tried = history.Readable(s.Tried)
	if s.Bound != nil {
		a.Title += ": " + s.Detail
	} else if s.Detail != "" {
		a.Title += ", " + remark.Reword(s.Detail)
	}
	if s.Failed != nil {
		a.Ops = append(a.Ops, describeFailed(e.Case, s.Failed))
		a.Needs = opset.Union(a.Needs, []int32{int32(s.Failed.At)})
	}
	row := map[int32]int{}
	for _, x := range opset.Last(s.Ops, MaxOps-len(a.Ops)) {
		op := describe(e.Subject, x, opset.Has(e.Core.InFlight, x))
		text := story.FullText(e, x)
		if s.Cells != nil && e.Subject.Transactional && len(op.Text) > transactions.MaxWholeTxnText {
			op.Text = history.Readable(transactions.BriefText(s, x))
			text = op.Text
		}
		op.text = s.Excerpt(text)
		op.mayDropQuotes = s.Facts != nil // they have the whole text
		op.Culprit, row[x] = x == s.Culprit, len(a.Ops)
		a.Ops = append(a.Ops, op)
	}
	if isDrawn := func(x int32) bool { _, ok := row[x]; return ok }; algo.All(s.Overlap, isDrawn) {
		a.Overlap = algo.Map(s.Overlap, func(x int32) int { return row[x] })
	}
	for _, l := range s.Links {
		from, okFrom := row[l.From]
		if to, ok := row[l.To]; ok && okFrom {
			a.Links = append(a.Links, Link{From: from, To: to, Source: Source(l.Source), Why: history.Readable(l.Why),
				Dependency: l.Dependency, Short: l.Short, Closes: l.Closes,
				Key: history.Readable(l.Key), FromStep: l.Steps[0], ToStep: l.Steps[1], Supports: l.Supports})
		}
	}
	if s.Failed != nil {
		a.Links = append(a.Links, Link{To: row[s.Culprit], Source: Value, Short: "saw it",
			Why: wording.ToName + " saw the effect of " + wording.FromName + ", which failed"})
	}
	if e.Subject.Transactional {
		addSteps(s, a)
	}
	a.nameLinkEnds()
	if len(a.Ops) > 0 && !slices.ContainsFunc(a.Ops, func(op Op) bool { return op.Key != a.Ops[0].Key }) {
		a.Key = a.Ops[0].Key
	}
	if s.Support != nil {
		a.Needs = opset.Union(a.Needs, []int32{int32(s.Support.At)})
		if len(a.Ops) < MaxOps {
			a.Ops = append(a.Ops, describe(s.Support.Subject, s.Support.Position, false))
		}
	}
	a.Size = len(a.Needs)
	switch {
	case s.Facts != nil: // they say how much of the history they cover
	case s.IsAboutAllCases: // the Extent counts them
	case s.Cells == nil:
		a.Omitted = omitted(e, a.Size, len(a.Ops))
	case len(s.Ops) > len(a.Ops): // the rest of the core only supplies values
		a.Omitted = fmt.Sprintf("Only %d of the %d transactions are drawn.", len(a.Ops), len(s.Ops))
	}
	a.addAdvice(s)
	if a.chooseAxis(e.View.Untimed); s.Bound != nil {
		a.Bound = placeBound(e, a, *s.Bound)
	}
	if e.Case.About != nil {
		a.relateToFaults(e.Case.Subject.View, e.Case.About)
	}
	return a
}

// addAdvice gives a all the advice of s that has a text. It needs a.Ops.
func (a *Anomaly) addAdvice(s *story.Story) {
	all := []taxonomy.Advice{s.NextTest}
	for _, text := range s.Advice {
		all = append(all, taxonomy.Advice{Text: text})
	}
	all = append(all, cmp.Or(taxonomy.Advice{Text: a.addressAdvice()}, s.Doubt))
	all = slices.DeleteFunc(all, func(advice taxonomy.Advice) bool { return advice.Text == "" })
	for i := range all {
		all[i].Text = remark.Reword(history.Readable(all[i].Text))
		a.Advice = append(a.Advice, all[i].Text)
	}
	a.adviceKinds = taxonomy.KindsOf(all)
}

// readable lists the sentences that are not empty, as people read them.
func readable(sentences []string) []string {
	list := []string{}
	for _, s := range sentences {
		if s != "" {
			list = append(list, remark.Reword(history.Readable(s)))
		}
	}
	return list
}

func omitted(e *cores.Explorer, size, shown int) string {
	switch {
	case size <= shown, e.Core.IsWhole && size <= MaxOps/2:
		return ""
	case e.Core.IsWhole && e.ReliesOnHints:
		return fmt.Sprintf("Only some of the %d operations are shown, "+
			"since a result may depend on all earlier updates.", size)
	case e.Core.IsWhole:
		return fmt.Sprintf("Only some of the %d operations are shown. "+
			"The search for a smaller counterexample found none within its budget.", size)
	}
	return fmt.Sprintf("Not shown: %s that these results depend on.", phrase.Count(size-shown, "more operation"))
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

// placeBound returns the Bound for the finished Anomaly a. In a story, Bound.After is a position; in the result it is
// an index into a.Ops, or -1 if the end of the bound cannot be drawn.
func placeBound(e *cores.Explorer, a *Anomaly, told story.Bound) *Bound {
	b := Bound{Text: told.Text, After: -1, Wait: told.Wait, Label: told.Label, Whole: told.Whole}
	if told.After >= 0 {
		at := e.View.Ops[told.After]
		// A span of time can be drawn only after an operation that is placed by its recorded times (Timed).
		b.After = slices.IndexFunc(a.Ops,
			func(op Op) bool { return op.At == at && op.Return != nil && (op.Timed || b.Wait == 0) })
	}
	return &b
}

// nameLinkEnds puts the names of the operations into the labels of the links. A transaction is called by its label,
// and any other operation by its verb. If that does not tell the two apart, their texts are quoted.
func (a *Anomaly) nameLinkEnds() {
	const maxQuoted = 24
	for i := range a.Links {
		l := &a.Links[i]
		first := &a.Ops[l.From]
		second := &a.Ops[l.To]
		from, to, distinct := wording.DistinctVerbs(first.Text, second.Text)
		switch {
		case first.Label != "" && second.Label != "":
			from = first.Label
			to = second.Label
		case !distinct:
			from = wording.Quote(first.Brief(maxQuoted))
			to = wording.Quote(second.Brief(maxQuoted))
		}
		if from == to {
			from += " by " + Client(first.Process)
			to += " by " + Client(second.Process)
		}
		l.Why = strings.NewReplacer(wording.FromName, from, wording.ToName, to).Replace(l.Why)
	}
}

// describe makes the Op of position x. One in flight is shown without the result
// that it got later.
func describe(s *spec.Subject, x int32, inFlight bool) Op {
	v := s.View
	cited := story.Describe(s, x)
	op := Op{At: v.Ops[x], ID: cited.ID, File: cited.File, Line: cited.Line,
		Process: cited.Process, Node: cited.Node, Key: cited.Key,
		Text: history.Readable(scope.TextOf(s, x, inFlight)), Outcome: "pending", InFlight: inFlight,
		Invoke: v.Invoke[x], From: v.Call[x], To: history.Never}
	if !v.Info[x] && !inFlight {
		op.Outcome, op.Return, op.To = "ok", new(v.Return[x]), v.Ret[x]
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

// describeFailed makes the Op of an operation that failed, which its Subject shows as pending.
func describeFailed(c *scope.Case, failed *story.Op) Op {
	op := describe(failed.Subject, failed.Position, false)
	op.Outcome = "failed"
	op.Return = new(op.Invoke)
	op.To = op.From
	if c.Returned != nil {
		*op.Return = c.Returned(int(op.At))
		op.To = *op.Return
	}
	if origin, _ := failed.Subject.Origin(failed.Position); c.Subject.View.Order == history.ByLine {
		op.To = max(op.From, int64(origin.DoneSeq))
	}
	return op
}
