package levels

// This file has the validity of a model with keys on demand, at a level that puts a write before the reads of its key.
// Such a model is one object, and the keys of an operation depend on the state in which it runs. So an edge from a
// write to a read binds only if, in the order at hand, the two conflict: the write changes a key that the read has read.
// An edge between two reads binds only if a write between them changes a key that both have read.

import (
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// orderFunc is the type of Level.Order.
type orderFunc = func(v *history.View, r *order.Rules) error

// conflictValidity returns the validity under which the clocks of toReads bind the operations that conflict.
//
// It has EagerReads although a read may lead to another state, as it may over sets of states. A search then takes that
// read as a choice.
func conflictValidity(toReads orderFunc) spec.Validity {
	over := func(base spec.Machine, v *history.View) (spec.Machine, error) {
		clocks, err := WithDeadlines(v, toReads)
		if err != nil {
			return nil, err
		}
		m := &conflictMachine{base: base, view: v}
		for _, source := range clocks {
			if GuaranteeOf(source) == MonotonicReads {
				m.sessions = sessionPlaces(source.Relation.(*order.Clock))
			} else {
				m.clocks = append(m.clocks, source)
			}
		}
		if spec.CapabilitiesOf(base).Nondeterministic != nil {
			return conflictChoices{m}, nil
		}
		return m, nil
	}
	return spec.Validity{Name: "RVal by key", EagerReads: true, Over: over}
}

// sessionPlaces translates the clock of monotonic reads. It returns nil if the clock puts nothing before any read.
func sessionPlaces(c *order.Clock) []ondemand.SessionPlace {
	if !slices.ContainsFunc(c.In, func(at int64) bool { return at != order.InNever }) {
		return nil
	}
	places := make([]ondemand.SessionPlace, len(c.Out))
	for x, at := range c.Out {
		if at != order.OutNever {
			places[x] = ondemand.SessionPlace{Session: c.Within[x], Rank: int32(at) + 1, IsMonotonic: c.In[x] != order.InNever}
		}
	}
	return places
}

// WithDeadlines returns the sources of an order, and those that it has for the pending writes that expire.
func WithDeadlines(v *history.View, levelOrder orderFunc) ([]order.Source, error) {
	r := order.NewRules(v)
	if err := levelOrder(v, r); err != nil || v.PendingExpires <= 0 {
		return r.Hard, err
	}
	deadlines, err := order.Expiry(v, time.Duration(v.PendingExpires), levelOrder)
	return append(r.Hard, deadlines...), err
}

// conflictMachine is a machine under conflictValidity. Its states are those of an ondemand.Marked.
type conflictMachine struct {
	base     spec.Machine
	view     *history.View
	clocks   []order.Source // from writes to reads
	sessions []ondemand.SessionPlace
	built    *ondemand.Marked // see marked
}

// conflictChoices is a conflictMachine over a nondeterministic model.
type conflictChoices struct{ *conflictMachine }

// ConflictOrder lets the engine apply the rule by itself.
func (m *conflictMachine) ConflictOrder() (base spec.Machine, clocks []order.Source, sessions []ondemand.SessionPlace) {
	return m.base, m.clocks, m.sessions
}

// marked returns the service with the rule. It is built on first use, since many machines never take a step.
func (m *conflictMachine) marked() *ondemand.Marked {
	if m.built == nil {
		conflicts := ondemand.Conflicts{DueOf: dueTimes(m.view, m.clocks), Sessions: m.sessions}
		m.built = ondemand.NewMarked(spec.ServiceOf(m.base), m.view.Read, conflicts)
	}
	return m.built
}

// dueTimes returns the times of each operation on the clocks. Each group of a clock is a clock of its own. A time is the
// number of writes that have ended before it, so reads that must follow the same writes lead to the same state.
func dueTimes(v *history.View, clocks []order.Source) func(op int32) []ondemand.Due {
	ends := make([][]int64, len(clocks))
	for i, source := range clocks {
		out := slices.Clone(source.Relation.(*order.Clock).Out)
		ends[i] = slices.DeleteFunc(out, func(end int64) bool { return end == order.OutNever })
		algo.Sort64(ends[i])
	}
	var times []ondemand.Due
	return func(op int32) []ondemand.Due {
		times = times[:0]
		for i, source := range clocks {
			clock := source.Relation.(*order.Clock)
			group := clock.GroupOf(op)
			at := clock.Out[op]
			if v.Read[op] {
				at = clock.In[op]
			}
			if group >= 0 && at != order.OutNever && at != order.InNever {
				earlier, _ := slices.BinarySearch(ends[i], at)
				times = append(times, ondemand.Due{Clock: group*int32(len(clocks)) + int32(i), Time: int32(earlier)})
			}
		}
		return times
	}
}

// Init implements spec.Machine.
func (m *conflictMachine) Init(int32) int32 { return ondemand.InitialState }

// Step implements spec.Machine.
func (m *conflictMachine) Step(state, op int32) (next int32, isLegal bool) {
	s := m.marked()
	step := s.Step(s.ValuesIn(state), op)
	if len(step.Next) == 0 {
		return -1, false
	}
	return s.After(state, step.Next[0]), true
}

// Steps implements spec.Nondeterministic.
func (m conflictChoices) Steps(state, op int32) []int32 { return m.marked().StatesAfter(state, op) }

// Replay implements spec.Replayer.
func (m *conflictMachine) Replay(ops []int32) int { return m.marked().Replay(ops) }

// Bytes implements spec.Sizer.
func (m *conflictMachine) Bytes() int64 {
	if m.built == nil {
		return spec.BytesOf(m.base)
	}
	return spec.BytesOf(m.base) + m.built.Bytes()
}

// Why implements spec.Explainer.
func (m *conflictMachine) Why(state, op int32) string {
	service := spec.ServiceOf(m.base)
	values := m.marked().ValuesIn(state)
	step := service.Step(ondemand.Unmarked(values), op)
	if key, isFound := m.marked().Setback(values, op, step); isFound {
		return fmt.Sprintf("a later read of its client has seen an older version of the key %q", service.Name(key))
	}
	for _, changes := range step.Next {
		if key, isFound := m.marked().MissedKey(values, op, changes); isFound {
			return fmt.Sprintf("it changes the key %q, and an earlier read had to see that change", service.Name(key))
		}
	}
	return service.Why(ondemand.Unmarked(values), op)
}

// Describe implements spec.Describer.
func (m *conflictMachine) Describe(state int32) string {
	service := spec.ServiceOf(m.base)
	values := ondemand.Unmarked(m.marked().ValuesIn(state))
	changes := make([]ondemand.Change, service.KeyCount())
	for key := range service.KeyCount() {
		changes[key] = ondemand.Change{Key: key, Value: values(key)}
	}
	return spec.DescribeState(m.base, service.After(ondemand.InitialState, changes))
}

// DescribeKeys implements spec.KeyDescriber.
func (m *conflictMachine) DescribeKeys(state, from, op int32) string {
	values := ondemand.Unmarked(m.marked().ValuesIn(state))
	return spec.ServiceOf(m.base).DescribeKeysOf(values, ondemand.Unmarked(m.marked().ValuesIn(from)), op)
}
