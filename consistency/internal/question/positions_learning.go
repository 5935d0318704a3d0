package question

// This file extends the sharingMachine to models whose reads narrow the state, as after an unknown start or a
// nondeterministic write. There, it is not enough that each follower fits where its leader stands. What the follower
// saw must also agree with the other reads of that state, and with all that comes later.
//
// The follower cannot simply be stepped with its leader, because it may have seen an event, such as an eviction, that
// the next reads have not seen yet. So it waits, and must keep fitting, until the next write that is not idle.
// A follower that fits only before its leader does not wait.

import (
	"slices"

	"pinyon/internal/algo"
)

// knowledge is a state of the model, with the followers that would narrow it, and the spans that keep it from
// changing (positions_spans.go).
type knowledge struct {
	state    int32
	waiting  []int32 // those followers
	narrowed int32   // the state once they have all been stepped
	open     []openSpan
}

func knowing(state int32) knowledge { return knowledge{state: state, narrowed: state} }

func (k knowledge) appendTo(text []byte) []byte {
	text = appendNumbers(text, []int32{k.state, k.narrowed, int32(len(k.waiting)), int32(len(k.open))})
	for _, span := range k.open {
		text = appendNumbers(text, []int32{span.leader, span.remaining})
	}
	return appendNumbers(text, k.waiting)
}

// learn returns what is known after op. If op cannot come next, misfit is the follower that rules it out, or -1 if op is
// illegal in the state that earlier followers have narrowed.
func (m *sharingMachine) learn(k knowledge, op int32) (_ knowledge, misfit int32, ok bool) {
	open := k.open
	if !m.view.Read[op] && (m.view.Idle == nil || !m.view.Idle[op]) {
		k = knowing(k.narrowed)
	}
	next, isLegal := m.Machine.Step(k.state, op)
	if !isLegal {
		return k, -1, false
	}
	if misfit = m.misfit(k.state, op, next); misfit >= 0 {
		return k, misfit, false
	}
	if len(open) > 0 && m.changes(k.state, op, next) {
		return k, m.followers[open[0].leader][0], false
	}
	after := knowing(next)
	after.open = m.spansAfter(open, op)
	after.waiting = slices.DeleteFunc(slices.Clone(k.waiting), func(follower int32) bool { return follower == op })
	isSettled := true // after.narrowed is up to date
	if len(after.waiting) > 0 {
		after.narrowed, isSettled = m.Machine.Step(k.narrowed, op)
	}
	var early []int32
	for _, follower := range m.followers[op] {
		switch seen, fits := m.Machine.Step(next, follower); {
		case !m.view.Read[follower]:
		case !fits:
			early = append(early, follower)
		case seen != next:
			after.waiting = append(after.waiting, follower)
			isSettled = false
		}
	}
	if len(early) > 1 {
		if _, misfit = m.stepTogether(k.state, append([]int32{op}, early...)); misfit >= 0 {
			return k, misfit, false
		}
	}
	if !isSettled {
		if after.narrowed, misfit = m.stepTogether(next, after.waiting); misfit >= 0 {
			return k, misfit, false
		}
	}
	if after.narrowed == next {
		after.waiting = nil
	}
	return after, -1, true
}

// stepTogether steps all the reads from a state. It inserts each at the last place where it fits, since a cache may hit
// before a miss, but not after. misfit is a read that finds no place, or -1.
func (m *sharingMachine) stepTogether(state int32, reads []int32) (_, misfit int32) {
	var stepped []int32
	states := []int32{state} // before each of stepped, and after the last
	for _, read := range reads {
		place := len(stepped)
		for ; place > 0; place-- {
			if _, fits := m.Machine.Step(states[place], read); fits {
				break
			}
		}
		stepped = slices.Insert(stepped, place, read)
		states = states[:place+1]
		for _, op := range stepped[place:] {
			next, fits := m.Machine.Step(states[len(states)-1], op)
			if !fits {
				return state, read
			}
			states = append(states, next)
		}
	}
	return states[len(stepped)], -1
}

// learningMachine is a sharingMachine whose states are numbers for its knowledge.
type learningMachine struct {
	*sharingMachine
	known   []knowledge
	numbers map[string]int32 // indexes into known
	bytes   int64
}

func (m *learningMachine) numberOf(k knowledge) int32 {
	const bytesPerEntry, bytesPerFollower = 100, 8
	number, isNew := algo.Number(m.numbers, string(k.appendTo(nil)))
	if isNew {
		m.known = append(m.known, k)
		m.bytes += int64(bytesPerEntry + bytesPerFollower*(len(k.waiting)+len(k.open)))
	}
	return number
}

// Init implements spec.Machine.
func (m *learningMachine) Init(key int32) int32 { return m.numberOf(knowing(m.Machine.Init(key))) }

// Step implements spec.Machine.
func (m *learningMachine) Step(state, op int32) (int32, bool) {
	k, _, ok := m.learn(m.known[state], op)
	if !ok {
		return state, false
	}
	return m.numberOf(k), true
}

// Bytes implements spec.Sizer.
func (m *learningMachine) Bytes() int64 { return m.sharingMachine.Bytes() + m.bytes }
