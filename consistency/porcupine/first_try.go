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
func (p *partition) firstTry(b budget.Budget, m *Model) *firstTry {
	try := spareFirstTries.Get().(*firstTry)
	try.trail.start(b.Context(), m, p.ops)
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
	// lastType is that of the latest state, and mayHaveSlices is about that type.
	lastType      reflect.Type
	mayHaveSlices bool
}

func (t *trail) start(ctx context.Context, m *Model, ops []Operation) {
	t.ctx = ctx
	t.model = m
	t.ops = ops
	t.live = append(slices.Grow(t.live, len(ops)+1), t.clip(m.Init()))
	t.mostLive = 1
}

func (t *trail) Step(depth, op int32) (isLegal, isUnchanged bool) {
	defer spec.BlamePanicOn(op)
	isLegal, next := t.model.step(t.ctx, t.live[depth], t.ops[op].Input, t.ops[op].Output)
	if isLegal {
		t.live = append(t.live[:depth+1], t.clip(next))
		t.mostLive = max(t.mostLive, len(t.live))
	}
	return isLegal, false
}

// clip removes the spare capacity from the slices of a state. Many models append to one, which could otherwise overwrite
// another stored state.
func (t *trail) clip(state any) any {
	if typ := reflect.TypeOf(state); typ != t.lastType {
		t.lastType = typ
		t.mayHaveSlices = typ != nil && govalue.HasCollections(typ)
	}
	if !t.mayHaveSlices {
		return state
	}
	if v := reflect.ValueOf(state); v.Kind() == reflect.Slice && v.Len() < v.Cap() { // the usual case, made quick
		return v.Slice3(0, v.Len(), v.Len()).Interface()
	}
	return govalue.Clip(state)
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
