package witness

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/threshold"
)

// Legal returns nil if each operation of ops is legal in m after those before it. m must be a deterministic machine
// for v.
func Legal(b budget.Budget, v *history.View, m spec.Machine, ops []int32) error {
	if watcher := spec.CapabilitiesOf(m).Watcher; watcher != nil {
		return illegalAt(ops, replayWatched(v, m, watcher, ops))
	}
	if len(ops) == 0 {
		return nil
	}
	if !slices.ContainsFunc(v.Key, func(key int32) bool { return key != v.Key[0] }) {
		// If the plain object refuses, the model decides, since it may have operations that the plain one lacks.
		if len(ops) > threshold.PlainReplay && isLegalOnPlainObject(m, ops) {
			return nil
		}
		return illegalAt(ops, replayKey(b, v, m, ops))
	}
	byKey := algo.Group(len(v.KeyName), ops, func(x int32) int32 { return v.Key[x] })
	for key := range byKey.Len() {
		own := byKey.Of(key)
		if err := illegalAt(own, replayKey(b, v, m, own)); err != nil {
			return err
		}
	}
	return nil
}

// illegalAt returns the error for a replay in which so many operations of ops were legal, or nil if all were.
func illegalAt(ops []int32, legal int) error {
	if legal < len(ops) {
		return fmt.Errorf("operation %d is not legal", ops[legal])
	}
	return nil
}

// replayKey returns how many of the operations of one key are legal. It replays them in the cheapest way that m offers.
func replayKey(b budget.Budget, v *history.View, m spec.Machine, ops []int32) int {
	b.Check()
	if len(ops) == 0 {
		return 0
	}
	if replayer := spec.CapabilitiesOf(m).Replayer; replayer != nil {
		return replayer.Replay(ops)
	}
	legal := spec.Trying(m).Perform(m.Init(v.Key[ops[0]]), ops, b.Stopped)
	b.Check() // Perform also stops when the budget runs out
	return legal
}

// replayWatched is the replay for a machine whose steps depend on the operations that were placed, on any key.
func replayWatched(v *history.View, m spec.Machine, watcher spec.Watcher, ops []int32) int {
	watcher.Restart()
	states := map[int32]int32{} // by key
	for i, x := range ops {
		state, started := states[v.Key[x]]
		if !started {
			state = m.Init(v.Key[x])
		}
		next, legal := m.Step(state, x)
		if !legal {
			return i
		}
		states[v.Key[x]] = next
		watcher.Placed(x)
	}
	return len(ops)
}

// isLegalOnPlainObject reports whether the model describes its object as a container or a set, and ops is legal there.
// A custom model that merely claims to be like such an object (spec.Claim) is not believed.
func isLegalOnPlainObject(m spec.Machine, ops []int32) bool {
	if like, _ := spec.Claim(m); like != "" {
		return false
	}
	switch can := spec.CapabilitiesOf(m); {
	case can.Containers != nil:
		return OnContainer(can.Containers.Accesses(), ops) == len(ops)
	case can.Effects != nil:
		members := can.Effects.Members()
		return members != nil && isLegalOnSet(members, ops)
	}
	return false
}

// isLegalOnSet reports whether ops is legal on a plain set. It is false if an operation is not about one member.
func isLegalOnSet(members *spec.Memberships, ops []int32) bool {
	isPresent := slices.Clone(members.Start)
	for _, x := range ops {
		member := members.Member[x]
		switch members.Kind[x] {
		case spec.MemberOther:
			return false
		case spec.MemberEnter, spec.MemberOut:
			if isPresent[member] {
				return false
			}
		case spec.MemberLeave, spec.MemberIn:
			if !isPresent[member] {
				return false
			}
		}
		switch members.Kind[x] {
		case spec.MemberEnter, spec.MemberPut:
			isPresent[member] = true
		case spec.MemberLeave, spec.MemberDrop:
			isPresent[member] = false
		}
	}
	return true
}
