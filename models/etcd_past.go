package models

// This file checks etcd's ranges at past revisions: each must return what the store held at its revision.
//
// A state that kept the whole past would differ for every order of the writes, so a search could never merge two. But
// the ranges of a recorded history are known in advance. Whenever the store leaves a revision, the model answers the
// ranges that ask for it, and remembers only those whose recorded answer is wrong. It refuses them when their turn
// comes. So along every order that can succeed, the state has nothing to remember.
//
// The function Etcd makes a model before there is a history, so its states do keep the whole past (keepingPast).

import (
	"cmp"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
)

// pastRange is a range that names a revision, with its recorded result. It may be part of a transaction.
type pastRange struct {
	op  EtcdOp
	out history.Value
}

// pastRanges are the different ranges of a history that may be of a past revision.
type pastRanges struct {
	start      int64 // the initial revision; nothing is known of earlier ones
	ids        map[pastRange]history.Value
	byRevision map[int64][]pastRange
	// beforeStart has, for each range whose result is about a revision before the start, the position of its request.
	beforeStart []int32
}

// etcdWithPast is a store, with the right answers to the ranges that are wrong about its past, by their ids.
type etcdWithPast struct {
	EtcdState
	corrections Map
}

// findPastRanges collects the ranges of the calls, for a store that starts at the given revision.
func findPastRanges(calls *etcdCalls, start int64) *pastRanges {
	past := &pastRanges{start: start, ids: map[pastRange]history.Value{}, byRevision: map[int64][]pastRange{}}
	for x, in := range calls.In {
		if calls.Known[x] {
			past.add(int32(x), in, calls.Out[x])
		}
	}
	return past
}

// warnOfRangesBeforeStart adds a warning to s, the subject of h, if some ranges could not be checked.
func (p *pastRanges) warnOfRangesBeforeStart(s *spec.Subject, h *history.Raw) {
	if len(p.beforeStart) == 0 {
		return
	}
	s.Warnings = append(s.Warnings, remark.PastUnchecked.Warning(
		"ranges at revisions before the start were not checked",
		fmt.Sprintf("%s read a revision before the initial one, %d, such as %s. The history does not show what the "+
			"store held then, so those results were not checked. Record the store from revision 1, or read only "+
			"later revisions", phrase.Count(len(p.beforeStart), "range"), p.start,
			decode.Where(h, int(s.View.Ops[p.beforeStart[0]])))))
}

// add takes any answered request, at position x, and keeps its new ranges that may be of a past revision. If the answer
// does not say which branch a transaction took, its results are paired with both.
func (p *pastRanges) add(x int32, in EtcdIn, out history.Value) {
	branches := []List[EtcdOp]{in.Then, in.Else}
	switch out.Get("succeeded") {
	case history.True:
		branches = branches[:1]
	case history.False:
		branches = branches[1:]
	}
	for _, branch := range branches {
		for i, op := range in.opsOf(branch) {
			r := pastRange{op, elementAt(in.resultsOf(out), i)}
			if 0 < op.Revision && op.Revision < p.start && r.out != history.Absent {
				p.beforeStart = append(p.beforeStart, x)
			}
			if op.Revision < max(p.start, 1) || out.Get("revision") == history.Int(op.Revision) {
				continue
			}
			if _, known := p.ids[r]; !known && r.out != history.Absent {
				p.ids[r] = history.Int(int64(len(p.ids)))
				p.byRevision[op.Revision] = append(p.byRevision[op.Revision], r)
			}
		}
	}
}

// correction finds a range of the request that is wrong about the past of s. It returns the range's revision and the
// right result, which is Absent if there is no such range.
func (p *pastRanges) correction(s etcdWithPast, in EtcdIn, out *history.Value) (revision int64, right history.Value) {
	if out == nil || s.corrections == (Map{}) {
		return 0, history.Absent
	}
	ops, _ := s.branch(in)
	results := in.resultsOf(*out)
	for i, op := range ops {
		if right := s.corrections.Get(p.ids[pastRange{op, elementAt(results, i)}]); right != history.Absent {
			return op.Revision, right
		}
	}
	return 0, history.Absent
}

// correctionsAfter returns the corrections of s, with those to the ranges at its present revision.
func (p *pastRanges) correctionsAfter(s etcdWithPast) Map {
	for _, r := range p.byRevision[s.Revision] {
		if answer := s.look(r.op, r.out); !fits(r.out, answer) {
			right, _ := history.Object(answer...) // the names differ
			s.corrections = s.corrections.put(p.ids[r], right)
		}
	}
	return s.corrections
}

// etcdCasesSince returns etcdCases, extended by what a range says of a past revision, for a store that starts at the
// given one.
func etcdCasesSince(start int64) func(in EtcdIn, out *history.Value) []spec.Case {
	return func(in EtcdIn, out *history.Value) []spec.Case {
		cases := etcdCases(in, out)
		if cases == nil || out == nil || in.F != "range" {
			return cases
		}
		for _, op := range in.opsOf(in.Then) { // there is one
			if op.Revision >= max(start, 1) && out.Get("revision") != history.Int(op.Revision) {
				earlier := readOnlyCase(revisionIs("=", op.Revision))
				etcdListed(&earlier, op, *out)
				cases[0].Earlier = &earlier
			}
		}
		return cases
	}
}

// model returns etcdOfPresent, extended to check the ranges.
func (p *pastRanges) model() spec.Model[etcdWithPast, EtcdIn, history.Value] {
	plain := etcdOfPresent(p.start)
	return spec.Model[etcdWithPast, EtcdIn, history.Value]{
		Name: plain.Name, Family: plain.Family,
		ReadOnly: plain.ReadOnly, Effect: plain.Effect, Refusable: plain.Refusable, Text: plain.Text,
		Init:     func() etcdWithPast { return etcdWithPast{EtcdState: plain.Init()} },
		Describe: func(s etcdWithPast) string { return describeEtcd(s.EtcdState) },
		Step: func(s etcdWithPast, in EtcdIn, out *history.Value) (etcdWithPast, bool) {
			if _, right := p.correction(s, in, out); right != history.Absent {
				return s, false
			}
			next, ok := plain.Step(s.EtcdState, in, out)
			if ok && next.Revision != s.Revision {
				s.corrections = p.correctionsAfter(s)
			}
			s.EtcdState = next
			return s, ok
		},
		Why: func(s etcdWithPast, in EtcdIn, out *history.Value) string {
			if revision, right := p.correction(s, in, out); right != history.Absent {
				return fmt.Sprintf("at revision %d, the range held %s", revision, right.Label())
			}
			return ""
		},
		Revisions: &spec.Revisions[etcdWithPast, EtcdIn, history.Value]{
			Start: func(s etcdWithPast) (int64, []spec.Change) { return plain.Revisions.Start(s.EtcdState) },
			Cases: etcdCasesSince(p.start),
		},
	}
}

// etcdSnapshot is the keys of a store at one revision.
type etcdSnapshot struct {
	keys    Tree[EtcdKey]
	isKnown bool // false for a revision before the start
}

// etcdStepFunc is the step function of the model etcd.
type etcdStepFunc = func(s EtcdState, in EtcdIn, out *history.Value) (EtcdState, bool)

// keepingPast extends a step function so that it saves the keys of each revision in the state, and checks the ranges
// at past revisions against them.
func keepingPast(step etcdStepFunc) etcdStepFunc {
	return func(s EtcdState, in EtcdIn, out *history.Value) (EtcdState, bool) {
		next, ok := step(s, in, out)
		if !ok || out != nil && !s.fitsPast(in, *out) {
			return s, false
		}
		if next.Revision != s.Revision {
			next.past = s.past.with(singlePlace(s.Revision), etcdSnapshot{keys: s.Keys, isKnown: true})
		}
		return next, true
	}
}

// fitsPast reports whether the ranges of a request at past revisions returned what s.past has for them.
func (s EtcdState) fitsPast(in EtcdIn, out history.Value) bool {
	ops, _ := s.branch(in)
	results := in.resultsOf(out)
	for i, op := range ops {
		result := elementAt(results, i)
		isOfPast := 0 < op.Revision && op.Revision < s.Revision
		showsKeys := cmp.Or(result.Get("kvs"), result.Get("count"), result.Get("more")) != history.Absent
		if !isOfPast || !showsKeys {
			continue
		}
		then := s.past.at(op.Revision)
		if !then.isKnown {
			panic(fmt.Sprintf("the model etcd cannot check a range at revision %d, which is before its start; "+
				"leave kvs, count and more out of that answer", op.Revision))
		}
		if !fits(result, EtcdState{Keys: then.keys}.look(op, result)) {
			return false
		}
	}
	return true
}
