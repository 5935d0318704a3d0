package porcupine

// This file is the first stage of a check (check.go): the engine's search in call order, directly on the user's model.

import (
	"context"
	"reflect"
	"slices"
	"sync"

	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// firstTry is the search of one partition.
type firstTry struct {
	search engine.CallOrder
	trail  trail
}

// spareFirstTries has those whose partitions are decided. To allocate one takes longer than to decide a short partition.
var spareFirstTries = sync.Pool{New: func() any { return new(firstTry) }}

// firstTry runs the call-order search for as long as it makes quick progress, and sets p.result, which is Unknown if it
// gave up. Most partitions are so easy that this takes less time than translating them for the engine.
func (p *partition) firstTry(b budget.Budget, m *Model, initial any) *firstTry {
	try := spareFirstTries.Get().(*firstTry)
	try.trail.start(b.Context(), m, initial, p.ops)
	n := len(p.ops)
	old := &try.search.Calls
	if cap(old.Ops) < n {
		*old = engine.Calls{Ops: make([]int32, n), In: make([]int64, n), Out: make([]int64, n)}
	}
	calls := engine.Calls{
		Ops: old.Ops[:n], In: old.In[:n], Out: old.Out[:n], Trail: &try.trail, MaxAlike: maxBucketSize, StepWork: b.StepWork(),
	}
	if m.Hash != nil {
		calls.MaxAlike = 1
	}
	for i := range p.ops {
		calls.Ops[i] = int32(i)
		calls.In[i] = p.ops[i].Call
		calls.Out[i] = p.ops[i].Return
	}
	try.search.Begin(calls)
	p.setResult(try.search.FirstTry(b))
	return try
}

// recycle ends the use of try, and drops its references to the user's values.
func (try *firstTry) recycle() {
	t := &try.trail
	clear(t.live[:t.mostLive])
	clear(t.kept)
	*t = trail{live: t.live[:0], kept: t.kept[:0]}
	spareFirstTries.Put(try)
}

// trail implements spec.Trail for a partition.
type trail struct {
	ctx        context.Context
	model      *Model
	ops        []Operation
	live, kept []any // the states by depth, and those that Keep has stored
	mostLive   int   // the greatest length that live has had

	// These say whether a step could have damaged a state that the search still needed; see protection.go.
	parts        govalue.Parts // of all states so far
	lastType     reflect.Type  // of the latest state, or member of a set, that parts covers
	stepsSets    bool
	stepped      int32 // a step has been taken from each depth below this
	hasRetreated bool  // some state has been used for a second step
	hasBranched  bool  // some set has had several members
}

func (t *trail) start(ctx context.Context, m *Model, initial any, ops []Operation) {
	t.ctx = ctx
	t.model = m
	t.ops = ops
	t.stepsSets = m.stepsSets()
	t.live = append(slices.Grow(t.live, len(ops)+1), initial)
	t.mostLive = 1
	t.noteParts(initial)
}

func (t *trail) Step(depth, op int32) (isLegal, isUnchanged bool) {
	defer spec.BlamePanicOn(op)
	t.hasRetreated = t.hasRetreated || depth < t.stepped
	t.stepped = depth + 1
	isLegal, next := t.model.step(t.ctx, t.live[depth], t.ops[op].Input, t.ops[op].Output)
	if isLegal {
		t.live = append(t.live[:depth+1], next)
		t.mostLive = max(t.mostLive, len(t.live))
		if t.stepsSets || reflect.TypeOf(next) != t.lastType {
			t.noteParts(next)
		}
	}
	return isLegal, false
}

// noteParts adds the parts of a state to t.parts. For a set of states, it takes those of the members.
func (t *trail) noteParts(state any) {
	if !t.stepsSets {
		t.noteType(reflect.TypeOf(state))
		return
	}
	members, _ := state.([]any)
	t.hasBranched = t.hasBranched || len(members) > 1
	for _, member := range members {
		t.noteType(reflect.TypeOf(member))
	}
}

func (t *trail) noteType(typ reflect.Type) {
	if typ != t.lastType {
		t.lastType = typ
		t.parts |= govalue.PartsOfType(typ)
	}
}

func (t *trail) Keep(depth int32) int32 {
	t.kept = algo.AppendDoubling(t.kept, t.live[depth])
	return int32(len(t.kept) - 1)
}

func (t *trail) Same(depth, kept int32) bool {
	if t.model.Equal != nil {
		return t.model.Equal(t.live[depth], t.kept[kept])
	}
	return defaultEqual(t.live[depth], t.kept[kept])
}

// Hash may differ for equal states, if the model has no Hash and its Equal ignores some content. That costs only time.
func (t *trail) Hash(depth int32) uint64 {
	if t.model.Hash != nil {
		return t.model.Hash(t.live[depth])
	}
	hash, _ := contentHash(t.live[depth])
	return hash
}
