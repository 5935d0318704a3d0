package clients

// This file keeps track of the nodes that are paused or cut off, and of what they have missed.
//
// Moving clients visit such a node just before it comes back, so that it finds their calls waiting before it has caught
// up. The most telling calls carry news, which is a value that the store first returned while the node was away, such
// as the id of a new session.

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
)

// valuesPerGeneration bounds the memory of a continuous run. Two generations of returned values are kept.
const valuesPerGeneration = 10_000

// Absences lists the nodes that are paused or cut off. Its zero value is ready for use by several clients at once.
type Absences struct {
	mutex   sync.Mutex
	current []*absence
	// These say when the store first returned each value.
	firstReturned, previousGeneration map[history.Value]time.Time
}

// absence is the effect of one fault.
type absence struct {
	nodes       []string
	since, back time.Time
}

// Begin says that some of the clients' nodes are away from now until the given time.
func (a *Absences) Begin(nodes []string, back time.Time) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if len(nodes) > 0 {
		a.current = append(a.unfinished(), &absence{nodes: nodes, since: time.Now(), back: back})
	}
}

// unfinished drops the absences that are over, and returns the others. The caller holds the mutex.
func (a *Absences) unfinished() []*absence {
	a.current = slices.DeleteFunc(a.current, func(away *absence) bool { return !time.Now().Before(away.back) })
	return a.current
}

func (a *Absences) has(node string) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return slices.ContainsFunc(a.unfinished(), func(away *absence) bool { return slices.Contains(away.nodes, node) })
}

// endingWithin returns an absence that ends within the given time, or nil.
func (a *Absences) endingWithin(limit time.Duration) *absence {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	for _, away := range a.unfinished() {
		if time.Until(away.back) <= limit {
			return away
		}
	}
	return nil
}

// carriesNews reports whether the input of op has a value that the store first returned during an absence.
func (a *Absences) carriesNews(op workload.Operation, away *absence) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return slices.ContainsFunc(scalarsOf(op.In), func(v history.Value) bool { return a.firstReturnOf(v).After(away.since) })
}

// noteOutput records the values in the result of any client's call.
func (a *Absences) noteOutput(out history.Value) {
	values := scalarsOf(out)
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.firstReturned == nil || len(a.firstReturned) >= valuesPerGeneration {
		a.previousGeneration = a.firstReturned
		a.firstReturned = map[history.Value]time.Time{}
	}
	now := time.Now()
	for _, v := range values {
		a.firstReturned[v] = cmp.Or(a.firstReturnOf(v), now)
	}
}

// firstReturnOf returns the zero time for a value that is not known. The caller holds the mutex.
func (a *Absences) firstReturnOf(v history.Value) time.Time {
	return cmp.Or(a.firstReturned[v], a.previousGeneration[v])
}

// scalarsOf returns the strings and integers in v. Of a long list, it takes the last, which are usually the newest.
func scalarsOf(v history.Value) (scalars []history.Value) {
	const maxElements = 8
	_, isText := v.Str()
	if _, isInteger := v.Int64(); isText || isInteger {
		return []history.Value{v}
	}
	elements, _ := v.Elems()
	for _, element := range elements[max(0, len(elements)-maxElements):] {
		scalars = append(scalars, scalarsOf(element)...)
	}
	members, _ := v.Members()
	for _, member := range members {
		scalars = append(scalars, scalarsOf(member.Value)...)
	}
	return scalars
}
