package verify

// This file replays a witness on a model with keys on demand. It steps the keys, and not whole states, because the set
// of whole states grows with the product of all choices that are still open.

import (
	"slices"
	"sort"

	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// replayKeys is replay for a level at which each read sees the state at its place. It ignores Definition.Missing.
func (p *piece) replayKeys(service *ondemand.Service, placed []int32) error {
	if legal := service.Replay(placed); legal < len(placed) {
		return p.illegal(placed[legal], "the keys do not have values that allow it")
	}
	if !p.HasConflicts(p.view) {
		return nil
	}
	if legal := p.withConflicts(service).Replay(placed); legal < len(placed) {
		return p.illegal(placed[legal], "an earlier read has missed a change that it had to see")
	}
	return nil
}

// withConflicts returns the service in which a step is illegal if it breaks a pair of OnConflict.
func (p *piece) withConflicts(service *ondemand.Service) *ondemand.Marked {
	return ondemand.NewMarked(service, p.view.Read, ondemand.Conflicts{DueOf: p.dueTimes(), Sessions: p.sessionPlaces()})
}

// markedMachine lets a sweep step the whole states of such a service.
type markedMachine struct{ service *ondemand.Marked }

// Init implements spec.Machine.
func (m markedMachine) Init(int32) int32 { return ondemand.InitialState }

// Step implements spec.Machine.
func (m markedMachine) Step(state, op int32) (next int32, isLegal bool) {
	if all := m.Steps(state, op); len(all) > 0 {
		return all[0], true
	}
	return -1, false
}

// Steps implements spec.Nondeterministic.
func (m markedMachine) Steps(state, op int32) []int32 { return m.service.StatesAfter(state, op) }

// sessionPlaces expresses the pairs of OnConflict in which both are reads. It returns nil if the level has none.
func (p *piece) sessionPlaces() []ondemand.SessionPlace {
	v := p.view
	reads := slices.DeleteFunc(slices.Clone(v.Positions()), func(op int32) bool { return !v.Read[op] || v.Info[op] })
	isMonotonic := func(read int32) bool { return p.FollowsReadsOnConflict(v, read) }
	if !slices.ContainsFunc(reads, isMonotonic) {
		return nil
	}
	leveldef.SortByCall(v, reads)
	places := make([]ondemand.SessionPlace, v.N)
	for i, read := range reads {
		places[read] = ondemand.SessionPlace{Session: v.Process[read], Rank: int32(i) + 1, IsMonotonic: isMonotonic(read)}
	}
	return places
}

// dueTimes expresses the other pairs in clocks, one for each kin of reads. A write that precedes a read also
// precedes its later kin. So the time of a read is its rank among its kin, from 1, and that of a write is the number of
// these reads that it does not precede. If reads follow the writes of their sessions, that holds only within a
// process, so each process has its own clocks.
func (p *piece) dueTimes() func(op int32) []ondemand.Due {
	v := p.view
	byCall := append([]int32{}, v.Positions()...)
	leveldef.SortByCall(v, byCall)
	clocksDisagree := p.clocksDisagree(p.promises())
	type readers struct {
		kin     kin
		process int32
	}
	clockOf := map[readers]int32{}
	var reads [][]int32 // by clock
	dueOfRead := make([]ondemand.Due, v.N)
	for _, op := range byCall {
		if !v.Read[op] {
			continue
		}
		group := readers{kin: p.kinOf(op)}
		if d := p.ForOperation(v, op); d.Kind() == leveldef.MaxStale && d.SessionClasses()&leveldef.WriteRead != 0 {
			group.process = v.Process[op]
		}
		clock, isKnown := clockOf[group]
		if !isKnown || clocksDisagree {
			clock = int32(len(reads))
			clockOf[group] = clock
			reads = append(reads, nil)
		}
		reads[clock] = append(reads[clock], op)
		dueOfRead[op] = ondemand.Due{Clock: clock, Time: int32(len(reads[clock]))}
	}
	return func(op int32) (times []ondemand.Due) {
		if v.Read[op] {
			return dueOfRead[op : op+1]
		}
		for clock, kin := range reads {
			first := sort.Search(len(kin), func(i int) bool { return p.OnConflict(v, op, kin[i]) })
			times = append(times, ondemand.Due{Clock: int32(clock), Time: int32(first)})
		}
		return times
	}
}
