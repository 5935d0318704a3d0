package models

// This file checks etcd's ranges at past revisions: each must return what the store held at its revision.
//
// A state that kept the whole past would differ for every order of the writes, so a search could never merge two. But
// the ranges of a recorded history are known in advance. Whenever the store leaves a revision, the model answers the
// ranges that ask for it, and remembers only those whose recorded answer is wrong. It refuses them when their turn
// comes. So along every order that can succeed, the state has nothing to remember.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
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
}

// etcdWithPast is a store, with the right answers to the ranges that are wrong about its past, by their ids.
type etcdWithPast struct {
	EtcdState
	corrections Map
}

// eraseEtcd pairs the operations with the model of a store that starts at the given revision. hasPast says that some
// are ranges at past revisions, so that the model was made for this very history.
func eraseEtcd(o *decode.ViewOps, start int64) (s *spec.Subject, hasPast bool, err error) {
	ops := (*decode.TypedViewOps[EtcdIn, history.Value])(o)
	past := &pastRanges{start: start, ids: map[pastRange]history.Value{}, byRevision: map[int64][]pastRange{}}
	n := o.View.N
	decoded := &spec.Decoded[EtcdIn, history.Value]{
		In: make([]EtcdIn, n), Out: make([]history.Value, n), Known: make([]bool, n),
	}
	for x := range int32(n) {
		if decoded.Known[x], err = ops.Decode(x, &decoded.In[x], &decoded.Out[x]); err != nil {
			return nil, false, err
		}
		if decoded.Known[x] {
			past.add(decoded.In[x], decoded.Out[x])
		}
	}
	if len(past.ids) == 0 {
		s, err = spec.EraseOperations(o.About, o.View, decoded, Etcd(start))
		return s, false, err
	}
	s, err = spec.EraseOperations(o.About, o.View, decoded, past.model())
	return s, true, err
}

// add takes any answered request, and keeps its new ranges that may be of a past revision. If the answer does not
// say which branch a transaction took, its results are paired with both.
func (p *pastRanges) add(in EtcdIn, out history.Value) {
	branches := []List[EtcdOp]{in.Then, in.Else}
	switch out.Get("succeeded") {
	case history.True:
		branches = branches[:1]
	case history.False:
		branches = branches[1:]
	}
	for _, branch := range branches {
		for i, op := range in.opsOf(branch) {
			if op.Revision < max(p.start, 1) || out.Get("revision") == history.Int(op.Revision) {
				continue
			}
			r := pastRange{op, elementAt(in.resultsOf(out), i)}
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

// cases is etcdCases, with what a range says of its past revision.
func (p *pastRanges) cases(in EtcdIn, out *history.Value) []spec.Case {
	cases := etcdCases(in, out)
	if cases == nil || out == nil || in.F != "range" {
		return cases
	}
	if op := in.opsOf(in.Then)[0]; p.ids[pastRange{op, *out}] != history.Absent {
		earlier := readOnlyCase(revisionIs("=", op.Revision))
		etcdListed(&earlier, op, *out)
		cases[0].Earlier = &earlier
	}
	return cases
}

// model returns Etcd, extended to check the ranges.
func (p *pastRanges) model() spec.Model[etcdWithPast, EtcdIn, history.Value] {
	plain := Etcd(p.start)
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
			Cases: p.cases,
		},
	}
}
