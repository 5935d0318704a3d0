package question

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

func positionMonitors(ctx context.Context, q *Question, r *order.Rules) (all Monitors, _ error) {
	if m := q.newSameStateMonitor(ctx, r); m != nil {
		m.model.holdSpans(q, algo.SortedKeys(m.model.followers))
		all = append(all, m)
	}
	if m := q.newStretchMonitor(ctx, r); m != nil {
		all = append(all, m)
	}
	if q.placed != nil && q.placed.maySeeOwnFuture {
		latest := slices.Repeat([]int32{-1}, len(r.View.KeyName))
		all = append(all, &ownFutureMonitor{r.View, order.Session(r.View, nil, false), latest})
	}
	return all, nil
}

// sharingMachine is a deterministic machine that lets a leader stand only where its followers fit too.
type sharingMachine struct {
	spec.Machine
	view      *history.View
	followers map[int32][]int32
	// spanOf has, for each member of a span, what becomes open if that member comes first. Only learn tests spans.
	spanOf   map[int32]openSpan
	learns   bool           // Subject.Learns
	isChange map[int32]bool // placement.isChange
}

// distinguishes reports whether op may step differently from another operation with the same call and result.
func (m *sharingMachine) distinguishes(op int32) bool {
	_, isInSpan := m.spanOf[op]
	return isInSpan || m.followers[op] != nil || m.isChange[m.view.Ops[op]]
}

// misfit returns a follower that fits neither just before nor just after op, or -1. op leads from the state before to
// the state after. These differ only if the model learns from reads: a cache may hit before a miss, but not after.
func (m *sharingMachine) misfit(before, op, after int32) int32 {
	for _, other := range m.followers[op] {
		if _, fits := m.stepWithoutChange(after, other); fits {
			continue
		}
		between, fits := m.stepWithoutChange(before, other)
		if fits {
			_, fits = m.Machine.Step(between, op)
		}
		if !fits {
			return other
		}
	}
	return -1
}

func (m *sharingMachine) stepWithoutChange(state, op int32) (next int32, fits bool) {
	next, isLegal := m.Machine.Step(state, op)
	return next, isLegal && (m.view.Read[op] || mayLeaveUnchanged(m.Machine, state, op, next))
}

// Step implements spec.Machine.
func (m *sharingMachine) Step(state, op int32) (int32, bool) {
	next, isLegal := m.Machine.Step(state, op)
	return next, isLegal && m.misfit(state, op, next) < 0
}

// Class implements spec.Classer.
func (m *sharingMachine) Class(op int32) int32 {
	if m.distinguishes(op) {
		return -1 - op
	}
	return spec.ClassOf(m.Machine, op)
}

// Bytes implements spec.Sizer.
func (m *sharingMachine) Bytes() int64 { return spec.BytesOf(m.Machine) }

// MachineSharingStates is Machine for the subhistory with the rules r, changed so that any strategy for a plain step
// function gives the reads of one position the same state. spans has the leaders of the spans that it keeps too.
func (q *Question) MachineSharingStates(ctx context.Context, r *order.Rules, spans []int32) (spec.Machine, error) {
	// Only the state of a follower is tested where its leader stands. The level judges it at its own place, where it may
	// have missed fewer writes.
	if q.Level.BindsConflicts {
		// That validity needs the model's own machine. It refuses a read only for the versions that it saw, which are those
		// of its leader. Since a read changes the state of that validity, only the monitor can learn from the followers.
		m, err := q.Machine(ctx, r.View)
		return &sharingMachine{Machine: m, view: r.View, followers: q.placed.followers(r)}, err
	}
	model := q.modelForPositions(ctx, r.View)
	sharing := &sharingMachine{Machine: model, view: r.View, followers: q.placed.followers(r)}
	hasChoices := spec.CapabilitiesOf(spec.WithoutSets(model)).Nondeterministic != nil
	_, mayExcuse := model.(*pairedMachine)
	if !hasChoices && !q.Subject.Learns && len(spans) == 0 && !mayExcuse {
		return q.underValidity(sharing, r.View)
	}
	sharing.holdSpans(q, spans)
	learning := &learningMachine{sharingMachine: sharing, numbers: map[string]int32{}}
	if !mayExcuse {
		return q.underValidity(learning, r.View)
	}
	// A user's validity need not hand every read on to the machine that it wraps, and a span would then never close.
	judged, err := q.Machine(ctx, r.View)
	return &pairedMachine{first: judged, second: learning, needsBoth: true}, err
}

// sameStateMonitor steps a sharingMachine along an order.
type sameStateMonitor struct {
	model  *sharingMachine
	rules  *order.Rules
	placed *placement
	keys   []*sharedKey // nil before the first operation of a key
}

// sharedKey is how far a sameStateMonitor has come with one key. Clones share it, so it is never changed.
type sharedKey struct {
	known knowledge
	// alone is the state that the order gives the model if it learns nothing from the followers.
	alone int32
	// lastWaiting is the latest follower that was in known.waiting, or -1.
	lastWaiting int32
}

// newSameStateMonitor returns nil if no operation of r has a leader.
func (q *Question) newSameStateMonitor(ctx context.Context, r *order.Rules) *sameStateMonitor {
	followers := q.placed.followers(r)
	if len(followers) == 0 {
		return nil
	}
	sharing := &sharingMachine{Machine: q.modelForPositions(ctx, r.View), view: r.View, followers: followers}
	return &sameStateMonitor{sharing, r, q.placed, make([]*sharedKey, len(r.View.KeyName))}
}

// Admit implements Monitor. The obstacle is a follower that does not fit.
func (m *sameStateMonitor) Admit(op int32) (obstacle int32, ok bool) {
	key := m.rules.View.Key[op]
	before := m.keys[key]
	if before == nil {
		initial := m.model.Init(key)
		before = &sharedKey{known: knowing(initial), alone: initial, lastWaiting: -1}
	}
	alone, isLegal := m.model.Machine.Step(before.alone, op)
	if !isLegal { // the level lets this read return anything, and ignores its hints
		return -1, true
	}
	known, misfit, ok := m.model.learn(before.known, op)
	switch {
	case misfit >= 0:
		return misfit, false
	case !ok:
		return before.lastWaiting, false
	}
	after := &sharedKey{known: known, alone: alone, lastWaiting: before.lastWaiting}
	if len(known.waiting) > 0 {
		after.lastWaiting = known.waiting[len(known.waiting)-1]
	}
	m.keys[key] = after
	return -1, true
}

func (m *sameStateMonitor) Clone() Monitor {
	return &sameStateMonitor{m.model, m.rules, m.placed, slices.Clone(m.keys)}
}

func (m *sameStateMonitor) AppendState(state []byte) []byte {
	for _, key := range m.keys {
		if key == nil {
			state = binary.AppendVarint(state, -1)
		} else {
			state = key.known.appendTo(binary.AppendVarint(state, int64(key.alone)))
		}
	}
	return state
}

func (m *sameStateMonitor) Distinguishes(op int32) bool { return m.model.distinguishes(op) }

func (m *sameStateMonitor) Explain(_, follower int32, text func(int32) string) spec.Finding {
	return *m.placed.disagreement(m.rules, m.withLeader(follower), text).Finding
}

// withLeader returns the leader of a follower, and the follower.
func (m *sameStateMonitor) withLeader(follower int32) []int32 {
	indexes := m.rules.View.Ops
	leader, _ := slices.BinarySearch(indexes, m.placed.leaderOf[indexes[follower]])
	return []int32{int32(leader), follower}
}

// ownFutureMonitor refuses a read of a version that its own process writes later.
type ownFutureMonitor struct {
	view    *history.View
	session order.Source
	latest  []int32 // by key: its last write, or -1
}

// Admit implements Monitor. The obstacle is that write.
func (m *ownFutureMonitor) Admit(op int32) (obstacle int32, ok bool) {
	latest := &m.latest[m.view.Key[op]]
	switch {
	case m.view.Read[op] && *latest >= 0 && m.session.Precedes(op, *latest):
		return *latest, false
	case !m.view.Read[op] && (m.view.Idle == nil || !m.view.Idle[op]):
		*latest = op
	}
	return -1, true
}

func (m *ownFutureMonitor) Clone() Monitor {
	return &ownFutureMonitor{m.view, m.session, slices.Clone(m.latest)}
}

func (m *ownFutureMonitor) AppendState(state []byte) []byte { return appendNumbers(state, m.latest) }
func (m *ownFutureMonitor) Distinguishes(int32) bool        { return true }

func (m *ownFutureMonitor) Explain(read, write int32, text func(int32) string) spec.Finding {
	words := fmt.Sprintf("%s saw %s, which its own process called later", text(read), text(write))
	return spec.Finding{Name: taxonomy.FutureRead, Text: words}
}

func appendNumbers(state []byte, numbers []int32) []byte {
	for _, n := range numbers {
		state = binary.AppendVarint(state, int64(n))
	}
	return state
}
