package verify

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// inOrder checks that placed respects the level and the relations, which together are p.extra.
func (p *piece) inOrder(placed []int32, relations []Relation) error {
	if err := p.inLevelOrder(placed); err != nil || p.extra == nil {
		return err
	}
	inSubject := make([]int32, len(placed))
	for i, x := range placed {
		if p.extra(x, x) {
			return p.misplaced(x, x)
		}
		inSubject[i] = p.part[x]
	}
	inPiece := func(op int32) int32 { return int32(slices.Index(p.part, op)) }
	for i := range relations {
		pair, err := relations[i].findMisplaced(inSubject)
		if err != nil {
			return err
		}
		if pair != nil {
			return p.misplaced(inPiece(pair[0]), inPiece(pair[1]))
		}
	}
	return nil
}

// inLevelOrder checks that placed respects the level. It is as strict as a test of all pairs.
func (p *piece) inLevelOrder(placed []int32) error {
	if err := p.sessions(placed); err != nil {
		return err
	}
	return p.times(placed)
}

// pairs checks that no operation of placed precedes an earlier one, or itself.
func (p *piece) pairs(placed []int32, precedes func(a, b int32) bool) error {
	for i, late := range placed {
		for _, early := range placed[:i+1] {
			if precedes(late, early) {
				return p.misplaced(late, early)
			}
		}
	}
	return nil
}

// misplaced is the error that late stands behind early, which it precedes.
func (p *piece) misplaced(late, early int32) error {
	why := "by the level"
	switch {
	case p.InSession(p.view, late, early):
		why = "by session"
	case p.InTime(p.view, late, early):
		why = "by real time"
	case p.extra != nil && p.extra(late, early):
		why = "by the oracles"
	}
	if late == early {
		return fmt.Errorf("%s precedes itself %s", p.name(late), why)
	}
	return fmt.Errorf("%s is ordered after %s, which it precedes %s", p.name(late), p.name(early), why)
}

// sessions checks the session part of the level. A level per operation has both pairs across keys, and pairs that bind
// only within a key.
func (p *piece) sessions(placed []int32) error {
	if p.Kind() != leveldef.ByOperation {
		return p.walkSessions(placed, p.PerKey())
	}
	isOutside := func(x int32) bool { return isOutsideSession(p.Definition, p.view, x) }
	if err := p.walkSessions(slices.DeleteFunc(slices.Clone(placed), isOutside), false /* byKey */); err != nil {
		return err
	}
	return p.walkSessions(placed, true /* byKey */)
}

// isOutsideSession reports whether d is a level per operation that exempts x from the order of its whole session. The
// promise of a read may still order x within its key.
func isOutsideSession(d leveldef.Definition, v *history.View, x int32) bool {
	return d.Kind() == leveldef.ByOperation && (d.Entitled(v, x).Sessionless || d.ForOperation(v, x).PerKey())
}

// walkSessions goes along each session, or along its part for each key. It checks each operation against two of the
// earlier ones that got an answer: the write and the read that are placed last.
func (p *piece) walkSessions(placed []int32, byKey bool) error {
	type session struct{ process, key int32 }
	v := p.view
	bySession := map[session][]int32{}
	var all []session // in a fixed order, so that the same proof always gets the same error
	place := make([]int, v.N)
	for i, x := range placed {
		place[x] = i
		s := session{process: v.Process[x]}
		if byKey {
			s.key = v.Key[x]
		}
		if bySession[s] == nil {
			all = append(all, s)
		}
		bySession[s] = append(bySession[s], x)
	}
	for _, s := range all {
		list := bySession[s]
		leveldef.SortByCall(v, list)
		lasts := [2]int32{-1, -1} // writes, reads: the one placed last among those with an answer
		before := lasts           // the same, without the siblings of x
		for i, x := range list {
			read := v.Read != nil && v.Read[x]
			if i == 0 || !v.Siblings(list[i-1], x) {
				before = lasts
			}
			for _, last := range before {
				if last >= 0 && place[x] < place[last] && p.InSession(v, last, x) {
					return p.misplaced(last, x)
				}
			}
			class := 0
			if read {
				class = 1
			}
			if old := lasts[class]; !v.Info[x] && (old < 0 || place[x] > place[old]) {
				lasts[class] = x
			}
		}
	}
	return nil
}

// kin are operations that differ, as the right side of the level's real-time
// part, in nothing but their call.
type kin struct {
	read, instant bool
	node, key     int32
	promised      spec.Entitlement
}

// nodes is how many nodes the level tells apart.
func (p *piece) nodes() int32 {
	if p.view.ClockError.ByNode != nil || p.Kind() == leveldef.CosmosRegions {
		return int32(len(p.view.NodeName))
	}
	return 1
}

// promised is what x is promised at a level per operation.
func (p *piece) promised(x int32) (e spec.Entitlement) {
	if p.Kind() == leveldef.ByOperation {
		e = p.Entitled(p.view, x)
	}
	return e
}

// promises are the different ones of all operations.
func (p *piece) promises() (list []spec.Entitlement) {
	list = append(list, spec.Entitlement{})
	for x := range int32(p.view.N) {
		if e := p.promised(x); !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	return list
}

// manyPromises is the number of different ones above which pairs are checked.
const manyPromises = 64

// kinOf drops what the level does not look at.
func (p *piece) kinOf(x int32) kin {
	v := p.view
	k := kin{read: v.Read != nil && v.Read[x], instant: v.Call[x] == v.Ret[x], key: -1, promised: p.promised(x)}
	if p.nodes() > 1 {
		k.node = v.Node[x]
	}
	if p.followsOwnKey(k) {
		k.key = v.Key[x]
	}
	return k
}

// followsOwnKey reports whether real time puts only operations of the same key before those of a kin.
func (p *piece) followsOwnKey(k kin) bool {
	_, hasPromise := k.promised.Promised()
	return p.PerKey() || k.read && (hasPromise || p.Kind() == leveldef.RegularSequential)
}

// times checks the real-time part of the level along placed. Among kin, the
// one with the latest call is preceded by whatever precedes any of them; so it
// is enough to ask, for each operation, about the latest of each kin placed
// before it.
func (p *piece) times(placed []int32) error {
	if p.Timeless() {
		return nil
	}
	v := p.view
	promises := p.promises()
	if p.clocksDisagree(promises) || len(promises) > manyPromises {
		// With two clocks that disagree, there is no latest.
		return p.pairs(placed, func(a, b int32) bool { return p.Timely(v, a, b) })
	}
	// If an object has several keys, a read is also listed under each of its own, since only their writes precede it.
	type kinOnKey struct {
		kin
		joinedKey int32
	}
	joinedKeys := func(x int32, k kin) []int32 {
		const anyKey = -1
		if !k.read || !v.JoinsKeys() {
			return []int32{anyKey}
		}
		return append([]int32{anyKey}, v.KeysOf(x)...)
	}
	latest := map[kinOnKey]int32{}
	nodes := p.nodes()
	for _, x := range placed {
		for i := range 4 * int(nodes) * len(promises) {
			k := kin{read: i&1 != 0, instant: i&2 != 0, node: int32(i / 4 % int(nodes)), key: -1, promised: promises[i/4/int(nodes)]}
			if p.followsOwnKey(k) {
				k.key = v.Key[x]
			}
			for _, key := range joinedKeys(x, k) {
				if early, ok := latest[kinOnKey{k, key}]; ok && p.InTime(v, x, early) {
					return p.misplaced(x, early)
				}
			}
		}
		k := p.kinOf(x)
		for _, key := range joinedKeys(x, k) {
			if old, ok := latest[kinOnKey{k, key}]; !ok || v.Call[x] > v.Call[old] {
				latest[kinOnKey{k, key}] = x
			}
		}
	}
	return nil
}

// clocksDisagree reports whether the level uses both the lines and the times, and these order some calls differently.
// What precedes an operation then need not precede its later kin.
func (p *piece) clocksDisagree(promises []spec.Entitlement) bool {
	return (p.Timed || len(promises) > 1) && p.view.Order == history.ByLine && !forwards(p.view)
}

// forwards reports whether invocation times never fall along the lines.
func forwards(v *history.View) bool {
	byCall := slices.Clone(v.Positions())
	leveldef.SortByCall(v, byCall)
	return slices.IsSortedFunc(byCall, func(a, b int32) int { return int(min(max(v.Invoke[a]-v.Invoke[b], -1), 1)) })
}
