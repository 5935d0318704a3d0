package question

// This file says which session guarantees a comparison of exact positions must apply. A level either consists of such
// guarantees, or promises them together with a bound on staleness. In the second case they are already hard order.

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// sessionRule is some session guarantees, with the operations that they are about.
type sessionRule struct {
	views.Guarantees
	looks        order.Filter // see levels.Looks
	isPromised   order.Filter // selects the reads that have the guarantees
	followsReads order.Filter // selects the reads that have monotonic-reads, by this rule or another
}

// sessionRules returns the rules of l, whose hard order is in r.
func sessionRules(l levels.Level, r *order.Rules) (rules []sessionRule) {
	v := r.View
	isRead := func(op int32) bool { return v.Read[op] }
	if g := l.Guarantees; g != nil {
		followsReads := func(int32) bool { return g.MonotonicReads }
		return []sessionRule{{Guarantees: *g, looks: levels.Looks(v, *g), isPromised: isRead, followsReads: followsReads}}
	}
	for _, source := range r.Hard {
		name := levels.GuaranteeOf(source)
		if name == "" || !hasOneKeyEach(v) {
			continue
		}
		rule := sessionRule{looks: isRead, isPromised: readsWith(r, name), followsReads: readsWith(r, levels.MonotonicReads)}
		rule.MonotonicReads = name == levels.MonotonicReads
		rule.ReadYourWrites = name == levels.ReadYourWrites
		rules = append(rules, rule)
	}
	return rules
}

// readsWith selects the reads to which the hard order of r promises a guarantee.
func readsWith(r *order.Rules, guarantee string) order.Filter {
	at := slices.IndexFunc(r.Hard, func(s order.Source) bool { return levels.GuaranteeOf(s) == guarantee })
	if at < 0 {
		return func(int32) bool { return false }
	}
	clock := r.Hard[at].Relation.(*order.Clock)
	return func(op int32) bool { return clock.In[op] != order.InNever }
}

// releasePromises takes the edges of the setbacks out of the promised guarantees in r.
//
// An operation that is ahead must still precede the later reads that have no position, so those edges become a source
// of their own. Under monotonic-reads they would lead on to the read that went back, and findSetbacks has joined them
// to it instead.
func (p *placement) releasePromises(r *order.Rules) {
	v := r.View
	followsReads := readsWith(r, levels.MonotonicReads)
	for _, source := range r.Hard {
		if len(p.Ahead) == 0 || levels.GuaranteeOf(source) == "" {
			continue
		}
		clock := source.Relation.(*order.Clock)
		toUnplaced := *clock
		toUnplaced.Out = slices.Repeat([]int64{order.OutNever}, v.N)
		toUnplaced.In = slices.Repeat([]int64{order.InNever}, v.N)
		for op, index := range v.Ops {
			if p.Unplaced[index] {
				toUnplaced.In[op] = clock.In[op]
			}
			readIndex, isAhead := p.Ahead[index]
			if !isAhead {
				continue
			}
			if read, _ := slices.BinarySearch(v.Ops, readIndex); !followsReads(int32(read)) {
				toUnplaced.Out[op] = clock.Out[op]
			} else if _, isReadAhead := p.Ahead[readIndex]; !v.Read[op] && !isReadAhead {
				// The read saw the same state, and binds the later ones in the place of the write.
				toUnplaced.Out[read] = clock.In[read]
			}
			clock.Out[op] = order.OutNever
		}
		if len(p.Unplaced) > 0 && slices.Min(toUnplaced.Out) != order.OutNever {
			source.Relation = &toUnplaced
			r.Hard = append(r.Hard, source)
		}
	}
	for _, source := range r.Hard {
		if levels.GuaranteeOf(source) != "" {
			p.ReleaseStretches(v, source)
		}
	}
}

// warnOfInexactSetback qualifies a violation in which a client went back by hints that were not compared as exact
// positions. They then order two reads even if their key did not change in between, which the promise alone would allow.
func (q *Question) warnOfInexactSetback(v *spec.Verdict) {
	if v.Kind != spec.Violation || len(q.Oracles) == 0 || !q.Level.IsInOneOrder() && !q.Level.PromisesSessions(q.View) {
		return
	}
	var advice string
	switch {
	case !hasOneKeyEach(q.View):
		advice = "This model joins several keys, so any step back in the hints counts. To judge by the results alone, " +
			"use --oracle none"
	case q.placed == nil:
		advice = "If a read sees exactly the writes up to its position, use an oracle with reads: exact, which lets a " +
			"client go back where its key is the same"
	case len(q.oraclesOf(func(s *order.Source) bool { return s.Positions != nil })) < len(q.Oracles):
		advice = "Only exact positions can show that a step back is harmless. Check again with only the oracles that " +
			"have reads: exact"
	default:
		return
	}
	byKey := q.View.Keys()
	mayBeHarmless := func(p spec.Part) bool { return p.Proof != nil && q.isSetbackWithoutChange(p.Proof.Cycle, byKey) }
	if !slices.ContainsFunc(v.Parts, mayBeHarmless) {
		return
	}
	const brief = "the key may not have changed where the client went back"
	text := "the oracle puts a read before an earlier call of its client, but " + brief + ". " + advice
	v.AddRemarks(remark.SetbackInexact.Warning(brief, text))
}

// isSetbackWithoutChange reports whether a cycle has an edge of a promised guarantee, and neither has nor spans a write
// that certainly changed the key of that edge. byKey has the operations of each key.
func (q *Question) isSetbackWithoutChange(cycle []spec.Edge, byKey [][]int32) bool {
	v := q.View
	at := slices.IndexFunc(cycle, func(e spec.Edge) bool {
		return slices.ContainsFunc(q.Rules.Hard, func(s order.Source) bool {
			isGuarantee := levels.GuaranteeOf(s) != "" || q.Level.IsInOneOrder() && !s.Hint && s.Name == order.SessionName
			return isGuarantee && v.Read[e.To] && s.Precedes(e.From, e.To)
		})
	})
	if at < 0 {
		return false
	}
	isHinted := func(a, b int32) bool {
		return a != b && slices.ContainsFunc(q.Rules.Hard, func(s order.Source) bool { return s.Hint && s.Precedes(a, b) })
	}
	return !slices.ContainsFunc(byKey[v.Key[cycle[at].To]], func(w int32) bool {
		isChange := !v.Read[w] && !v.Info[w] && !q.Rules.MayBeIdle(w)
		return isChange && slices.ContainsFunc(cycle, func(e spec.Edge) bool {
			return e.From == w || isHinted(e.From, w) && isHinted(w, e.To)
		})
	})
}
