package analysis

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// taken is what a read returned: an array or a set of the elements, or null for none.
type taken = history.Value

func elementsOfRead(out taken) []history.Value {
	elems, _ := out.Elems()
	return elems
}

// fullReadOps are the operations of sets that grow and are read whole.
func fullReadOps() []decode.Operation[decode.ElementIn, taken] {
	return []decode.Operation[decode.ElementIn, taken]{{
		OpDoc: decode.OpDoc{F: "add", Aliases: []string{"insert", "put", "sadd", "broadcast"}},
		Takes: decode.Anything.Called("an element"), Returns: decode.Done,
		Input: decode.From(func(v history.Value) decode.ElementIn { return decode.ElementIn{F: "add", Elem: v} }),
	}, {
		OpDoc: decode.OpDoc{F: "read", Aliases: []string{"get", "members", "elements", "smembers", "final-read"}},
		Takes: unusedInput, Returns: decode.OpaqueSet.Noting("in any order"),
		Input: decode.Always(decode.ElementIn{F: "read"}), NilRead: true,
	}, {
		OpDoc: decode.OpDoc{F: "topology"},
		Takes: decode.Irrelevant.Noting("this is Maelstrom's setup"), Returns: decode.Irrelevant.Unlisted(),
		Input: decode.Always(decode.ElementIn{F: "topology"}),
	}}
}

// setAnalysis completes an analysis of such a set. As in Jepsen, a read of null is
// the empty set, unless the user said otherwise.
func setAnalysis(a Analysis, judge func(*object[decode.ElementIn, taken], setHistory)) Analysis {
	a = perKey(a, fullReadOps(), func(b *object[decode.ElementIn, taken]) {
		if s := collect(b); len(s.reads) > 0 {
			judge(b, s)
		} else {
			b.settle(spec.Vacuous, "no read returned a result")
		}
	})
	a.Traits.NilIsEmpty, a.Traits.Updates = true, []string{"add"}
	a.Traits.FindsLosses = true
	run := a.Run
	a.Run = func(h *history.Raw, o decode.Options) (*Result, error) {
		if h.Header.NilReadAssumed {
			o.NilRead = cmp.Or(o.NilRead, "absent")
		}
		return run(h, o)
	}
	return a
}

// setHistory is what was added to a set and what the reads saw.
type setHistory struct {
	added, seen tally // operations by element
	reads       []int // reads with a known answer, in the order of their calls
}

// collect reads the operations and reports what no set can answer: an element
// twice, or one that was never added by then.
func collect(b *object[decode.ElementIn, taken]) (s setHistory) {
	for _, i := range b.ops {
		switch op := &b.Ops[i]; {
		case op.In.F == "add":
			s.added.add(op.In.Elem, i)
		case b.known(i):
			s.reads = append(s.reads, i)
			for _, v := range elementsOfRead(op.Out) {
				if by := s.seen.by[v]; len(by) > 0 && by[len(by)-1] == i {
					b.report(true, "duplicated", []int{i}, "%s read %s twice", b.h.Where(i), v.Label())
				} else {
					s.seen.add(v, i)
				}
			}
		}
	}
	algo.SortStableFunc(s.reads, func(x, y int) int { return cmp.Compare(b.when.CallTime(x), b.when.CallTime(y)) })
	return s
}

// unexpected reports an element that reads saw though nobody had tried to add it.
func (s setHistory) unexpected(b *object[decode.ElementIn, taken], v history.Value, reads []int) {
	if len(s.added.by[v]) == 0 {
		b.report(true, "unexpected", reads, "%s read %s, which was never added", b.h.Where(reads[0]), v.Label())
		return
	}
	for _, r := range reads {
		b.when.budget.Check()
		if algo.All(s.added.by[v], func(add int) bool { return b.when.ReturnedBefore(r, add) }) {
			b.report(true, "unexpected", []int{r, s.added.by[v][0]}, "%s read %s before %s added it", b.h.Where(r), v.Label(), b.h.Where(s.added.by[v][0]))
			return
		}
	}
}

// failedAdds reports the elements that were read when only a failed add explains them.
func (s setHistory) failedAdds(b *object[decode.ElementIn, taken]) {
	for _, v := range s.seen.values {
		read := slices.MinFunc(s.seen.by[v], func(x, y int) int { return cmp.Compare(b.when.ReturnTime(x), b.when.ReturnTime(y)) })
		adds := slices.DeleteFunc(slices.Clone(s.added.by[v]), func(a int) bool { return b.when.ReturnedBefore(read, a) })
		if len(adds) > 0 && b.among(adds, history.Fail) == len(adds) {
			b.report(false, "recovered", append([]int{read}, adds...), "%s read %s, though its add, %s, had failed", b.h.Where(read), v.Label(), b.h.Where(adds[0]))
		}
	}
}

// setFull is Jepsen's set-full.
func setFull() Analysis {
	return setAnalysis(Analysis{
		Name: "set-full",
		Doc: "A grow-only set that is read repeatedly. Once an element was acknowledged or read, reads may miss it for a while (stale) but not permanently (lost). " +
			"Unknown if no element is stable.",
		Traits: traits.Of{
			Workload: traits.Workload{Unique: true},
			Inference: traits.Inference{Checker: ":stable", Tests: []string{"g-set", "broadcast"}, Ties: []traits.Tie{
				{Stage: traits.ByConvention, Wins: true, If: func(h *history.Raw) bool { return hasFinalReads(h) || uses(h, "broadcast") }},
				LikeSetFinal,
			}},
		},
	}, judgeSetFull)
}

func judgeSetFull(b *object[decode.ElementIn, taken], s setHistory) {
	for _, v := range s.seen.values {
		s.unexpected(b, v, s.seen.by[v])
	}
	s.failedAdds(b)
	stable := algo.Count(s.added.values, func(v history.Value) bool { return s.element(b, v) })
	if stable == 0 {
		b.settle(spec.Unknown, "no element is stable (present in every read from some point on)")
	}
}

// element judges one element and reports whether it stays: no read that was
// invoked after the last that saw it missed it.
func (s setHistory) element(b *object[decode.ElementIn, taken], v history.Value) (stays bool) {
	b.when.budget.Check()
	saw := algo.Set(s.seen.by[v])
	var shown firstReturns // the operations that were the first to show that v is there
	for _, i := range slices.Concat(s.added.by[v], s.seen.by[v]) {
		if b.Ops[i].Outcome == history.OK {
			shown = shown.with(b.when, i, i)
		}
	}
	present, absent := -1, -1 // the last reads that saw and missed it
	for k := len(s.reads) - 1; k >= 0 && (absent < 0 || present < 0 && len(saw) > 0); k-- {
		switch i := s.reads[k]; {
		case saw[i] && present < 0:
			present = i
		case !saw[i] && absent < 0:
			absent = i
		}
	}
	stays = present >= 0 && (absent < 0 || b.when.CallTime(absent) < b.when.CallTime(present))
	known := -1 // an operation that showed v before absent was called
	blame := func(read int) {
		if k := slices.IndexFunc(shown, func(t tagged) bool { return b.when.ReturnedBefore(t.op, read) }); k >= 0 {
			known = shown[k].op
			absent = read
		}
	}
	if absent >= 0 {
		blame(absent)
	}
	// Of the reads at the end that all missed v, an earlier one may have a better clock than the last.
	for k := len(s.reads) - 1; b.when.ByNode() && len(shown) > 0 && known < 0 && k >= 0 && !saw[s.reads[k]]; k-- {
		blame(s.reads[k])
	}
	switch {
	case known < 0:
	case stays:
		b.report(false, "stale", []int{absent, known}, "%s missed %s, which was known since %s; later reads saw it", b.h.Where(absent), v.Label(), b.h.Where(known))
	default:
		b.report(true, "lost", []int{absent, known}, "%s missed %s, which was known since %s, and no later read saw it", b.h.Where(absent), v.Label(), b.h.Where(known))
	}
	return stays
}

// setFinal is Jepsen's set.
func setFinal() Analysis {
	return setAnalysis(Analysis{
		Name:   "set-final",
		Doc:    "A grow-only set that is read at the end. The last read must contain every acknowledged element, and none that was never added.",
		Traits: traits.Of{Workload: traits.Workload{Unique: true, Remains: true}, Inference: traits.Inference{Checker: ":recovered"}},
	}, judgeSetFinal)
}

func judgeSetFinal(b *object[decode.ElementIn, taken], s setHistory) {
	final := s.reads[0]
	for _, r := range s.reads {
		if b.when.ReturnTime(r) >= b.when.ReturnTime(final) {
			final = r
		}
	}
	in := map[history.Value]bool{}
	for _, v := range elementsOfRead(b.Ops[final].Out) {
		if in[v] {
			continue
		}
		in[v] = true
		adds := s.added.by[v]
		s.unexpected(b, v, []int{final})
		if k := slices.IndexFunc(adds, func(a int) bool { return b.Ops[a].Outcome == history.Info }); k >= 0 && b.among(adds, history.OK) == 0 {
			b.report(false, "recovered", append([]int{final}, adds...), "%s read %s, though its add, %s, was never acknowledged", b.h.Where(final), v.Label(), b.h.Where(adds[k]))
		}
	}
	s.failedAdds(b)
	for _, v := range s.added.values {
		adds := s.added.by[v]
		for _, a := range adds {
			if !in[v] && b.Ops[a].Outcome == history.OK && b.when.ReturnedBefore(a, final) {
				b.report(true, "lost", append([]int{final}, adds...), "%s missed %s, whose add, %s, was acknowledged", b.h.Where(final), v.Label(), b.h.Where(a))
				break
			}
		}
	}
}

// LikeSetFinal lets set-final stand for another set, where a history cannot tell them apart.
var LikeSetFinal = traits.Tie{YieldsTo: "set-final", If: readOnceAtTheEnd}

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
