package question

// This file has the monitor of an order.Numbering: the condition on hints whose meaning depends on what the writes did.
// It steps the model alongside the order, to see which writes are idle and which remove their key.

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// numberingFacts are what the monitors of one Numbering know of a subhistory.
type numberingFacts struct {
	order.Numbering
	view *history.View
	// model is the plain model, whatever the level allows reads to see.
	model spec.Machine
	// learns says that the initial states are unknown, and narrows says that a read can change the model's state, by
	// ruling some states out.
	learns, narrows bool
	// doubts says that a write is not presumed idle where the clues are incomplete. A search never doubts.
	doubts bool
	// lowest is, for each key, its lowest number. It is nil unless numbers restart.
	lowest []int64
	// precededBy leads from a write that may be idle to an operation on another key that has its number, and that the
	// level puts before it. Such a write cannot have created that number.
	precededBy map[int32]int32
}

// numberingMonitor follows an order through a Numbering. Hard order already sorts the numbers of different keys, so it
// mostly looks at each key by itself.
type numberingMonitor struct {
	*numberingFacts
	keys []numberedKey
	// lastOwner is the last write of any key that needed a number of its own, or -1. It is kept only if all keys share
	// unique numbers.
	lastOwner int32
}

// numberedKey is what a numberingMonitor remembers of one key. Its operations are -1 if there is none.
type numberedKey struct {
	state int32 // of the model, or -1 before the key's first operation
	// highest is the operation with the highest place that reads must reach, and lastWrite the last write with a place.
	highest, lastWrite int32
	// unseen is an idle write whose new number no read may report.
	unseen int32
	phase  keyPhase
	// changeIsNumbered says that the last change of the key has a number, so that it is known what reads must report.
	changeIsNumbered bool
	// valueIsKnown says that an operation has revealed the whole state. It matters only if the model learns.
	valueIsKnown bool
	// clues are the operations that have told something about the value while it is unknown, in ascending order. Clones
	// share the list.
	clues []int32
	// isDoubted says that the clues are incomplete, in a monitor that doubts.
	isDoubted bool
}

// keyPhase says whether the numbers of a key may be about to start again.
type keyPhase uint8

const (
	counting  keyPhase = iota // they may not
	absent                    // the key has been removed
	recreated                 // it has been stored again, by writes that have no number
)

// writeOutcome is what a write does in a given state.
type writeOutcome struct{ changes, removes bool }

// newNumberingMonitor returns the monitor of n for the subhistory of s that has the rules r. model is a new machine for
// r.View.
func newNumberingMonitor(n order.Numbering, r *order.Rules, s *spec.Subject, model spec.Machine) *numberingMonitor {
	v := r.View
	facts := &numberingFacts{
		Numbering: n,
		view:      v,
		model:     spec.Deterministic(model),
		learns:    s.Learns,
		narrows:   s.Learns || spec.CapabilitiesOf(model).Nondeterministic != nil,
	}
	keys := len(v.KeyName)
	if len(n.RecordedKey) > 0 {
		keys += int(slices.Max(n.RecordedKey)) + 1
	}
	if n.Restarts {
		facts.lowest = slices.Repeat([]int64{order.OutNever}, keys)
		for op, place := range n.Place {
			if place != order.InNever {
				key := facts.keyOf(int32(op))
				facts.lowest[key] = min(facts.lowest[key], place/2)
			}
		}
	}
	if n.AllKeys && n.MayBeIdle != nil && len(v.KeyName) > 1 {
		facts.findPrecededWrites(r.Hard)
	}
	untouched := numberedKey{state: -1, highest: -1, lastWrite: -1, unseen: -1}
	return &numberingMonitor{facts, slices.Repeat([]numberedKey{untouched}, keys), -1}
}

// keyOf returns the index in numberingMonitor.keys of the key that counts op. The model's objects come first, and
// hold its states. The recorded keys follow, if an object has several.
func (f *numberingFacts) keyOf(op int32) int32 {
	if f.RecordedKey == nil || f.RecordedKey[op] < 0 {
		return f.view.Key[op]
	}
	return int32(len(f.view.KeyName)) + f.RecordedKey[op]
}

// effect returns what op does to the key that counts it.
func (f *numberingFacts) effect(op int32) history.Effect {
	effect := f.view.Effect(op)
	if f.RecordedKey != nil && effect.OnKey != nil {
		return effect.OnKey.Effect
	}
	return effect
}

// findPrecededWrites sets precededBy.
func (f *numberingFacts) findPrecededWrites(hard []order.Source) {
	v := f.view
	// sharing has, for the number of each write that may be idle, the completed operations that have it.
	sharing := map[int64][]int32{}
	for op, idle := range f.MayBeIdle {
		if idle && f.Place[op] != order.InNever {
			sharing[f.Place[op]/2] = nil
		}
	}
	for op, place := range f.Place {
		// Unless numbers are unique, a write may follow another of its batch.
		mustFollowOwner := v.Read[op] && place%2 == 1 || !v.Read[op] && f.Unique
		if place == order.InNever || v.Info[op] || !mustFollowOwner {
			continue
		}
		if ops, asked := sharing[place/2]; asked {
			sharing[place/2] = append(ops, int32(op))
		}
	}
	levelOrder := slices.DeleteFunc(slices.Clone(hard), func(s order.Source) bool { return s.Hint })
	f.precededBy = map[int32]int32{}
	for write := range int32(v.N) {
		if !f.MayBeIdle[write] || f.Place[write] == order.InNever {
			continue
		}
		for _, other := range sharing[f.Place[write]/2] {
			if _, precedes := levels.Edge(levelOrder, other, write); precedes && v.Key[other] != v.Key[write] {
				f.precededBy[write] = other
				break
			}
		}
	}
}

// Admit implements Monitor. The obstacle is the operation whose number the operation may not have after it.
func (m *numberingMonitor) Admit(op int32) (obstacle int32, ok bool) {
	if m.view.Idle[op] { // a pending read has neither a result nor an effect
		return -1, true
	}
	key := m.keys[m.keyOf(op)]
	key.state = m.keys[m.view.Key[op]].state
	isRead := m.view.Read[op]
	var outcome writeOutcome
	if !isRead || m.narrows {
		outcome = m.step(&key, op)
	}
	lastOwner := m.lastOwner
	switch {
	case m.Place[op] != order.InNever:
		needsNumber := !isRead && !m.isIdle(op, outcome)
		if obstacle = m.obstacleOnOtherKeys(op, needsNumber); obstacle < 0 {
			obstacle = m.count(&key, op, needsNumber, outcome)
		}
		if obstacle >= 0 {
			return obstacle, false
		}
		if needsNumber && m.AllKeys && m.Unique {
			lastOwner = op
		}
	case outcome.changes:
		key.changeIsNumbered = false
		key.unseen = -1
	}
	switch {
	case outcome.removes && m.Restarts:
		key.phase = absent
	case !isRead && key.phase == absent && (outcome.changes || m.effect(op).Change >= history.Writes):
		key.phase = recreated
	}
	m.keys[m.keyOf(op)] = key
	m.keys[m.keyOf(op)].state = -1 // only the object holds one
	m.keys[m.view.Key[op]].state = key.state
	m.lastOwner = lastOwner
	return -1, true
}

// isIdle reports whether a write with this outcome needs no number of its own.
func (f *numberingFacts) isIdle(op int32, outcome writeOutcome) bool {
	return f.MayBeIdle != nil && f.MayBeIdle[op] && (!outcome.changes || f.CountsAsIdle != nil && f.CountsAsIdle(op))
}

// step applies op to the model's state of the key.
func (m *numberingMonitor) step(key *numberedKey, op int32) (outcome writeOutcome) {
	v := m.view
	if key.state < 0 {
		key.state = m.model.Init(v.Key[op])
	}
	before := key.state
	wasKnown := key.valueIsKnown || !m.learns
	var effect history.Effect
	if m.Restarts || !wasKnown {
		effect = m.effect(op)
	}
	after, legal := m.model.Step(before, op)
	if !legal { // a read at a level that lets it see another state
		return outcome
	}
	key.state = after
	if m.learns && !v.Info[op] && (effect.Stores != history.Absent || effect.Finds != history.Absent) {
		key.valueIsKnown = true
	}
	// While the state is unknown, a write may have found its own value, unless a clue rules that out.
	canTell := wasKnown || key.isDoubted || !v.Read[op] && m.ruleOut(key.clues, after, effect)
	if !wasKnown {
		m.updateClues(key, op, effect, after != before)
	}
	if v.Read[op] {
		return outcome
	}
	outcome.changes = canTell && !spec.MayLeaveUnchanged(m.model, before, op, after)
	if m.Restarts && (m.KeepsKey == nil || !m.KeepsKey[op]) {
		// A pending compare-and-delete that changes nothing has been refused. If the model does not say whether a
		// delete removes the whole object, a return to the initial state shows that.
		outcome.removes = effect.Removal == history.Removes && (after != before || !v.Info[op]) ||
			effect.Removal == history.MayRemove && after == m.model.Init(v.Key[op])
	}
	return outcome
}

// obstacleOnOtherKeys returns an operation on another key that shows that op did not create its number, or -1.
func (m *numberingMonitor) obstacleOnOtherKeys(op int32, needsNumber bool) int32 {
	if !needsNumber {
		return -1
	}
	if other, preceded := m.precededBy[op]; preceded {
		return other
	}
	if owner := m.lastOwner; owner >= 0 && m.Place[owner] == m.Place[op] && !m.view.Siblings(owner, op) {
		return owner
	}
	return -1
}

// count adds the number of op to the key. It returns an earlier operation of the key that forbids that number, or -1.
func (m *numberingMonitor) count(key *numberedKey, op int32, needsNumber bool, outcome writeOutcome) (obstacle int32) {
	isRead := m.view.Read[op]
	stores := !isRead && !outcome.removes && (needsNumber || key.phase == absent)
	if obstacle = m.obstacleOnKey(key, op, needsNumber); obstacle >= 0 && m.Restarts {
		isAbsent := outcome.removes || key.phase == absent && !stores
		switch {
		case isAbsent && m.Place[op]/2 == m.lowest[m.keyOf(op)]:
			return -1 // the number of an absent key says nothing about order
		case outcome.removes && m.obstacleOnKey(key, op, false) < 0:
			return -1 // a delete may report the number of what it removed
		case !isAbsent && m.mayStartAgain(key, op):
			key.highest = -1
			key.lastWrite = -1
			obstacle = -1
		}
	}
	if obstacle >= 0 {
		return obstacle
	}
	// A store that reports a higher number for an absent key keeps the numbers of deleted keys.
	keepsNumber := isRead && key.phase == absent && m.Place[op]/2 != m.lowest[m.keyOf(op)]
	if stores || keepsNumber || key.phase == recreated {
		key.phase = counting
	}
	isHigher := key.highest < 0 || m.Place[op] > m.Place[key.highest]
	if !isRead {
		key.lastWrite = op
	}
	if needsNumber {
		key.changeIsNumbered = true
		key.unseen = -1
	}
	switch {
	case !isHigher:
	case !isRead && !needsNumber && m.IdleWritesAreUnseen:
		if key.changeIsNumbered {
			key.unseen = op
		}
	default:
		key.highest = op
	}
	return -1
}

// mayStartAgain reports whether op may have the first known number of a key that has been removed and stored again.
func (m *numberingMonitor) mayStartAgain(key *numberedKey, op int32) bool {
	return key.phase == recreated || key.phase == absent && (m.CannotStart == nil || !m.CannotStart[op])
}

// obstacleOnKey returns an earlier operation of the key after which op may not have its number, unless the numbers have
// started again. It returns -1 if there is none.
func (m *numberingMonitor) obstacleOnKey(key *numberedKey, op int32, needsNumber bool) int32 {
	place := m.Place[op]
	isRead := m.view.Read[op]
	if !isRead && !needsNumber {
		place |= 1 // an idle write may follow the reads of its number
	}
	switch {
	case key.highest >= 0 && place < m.Place[key.highest]:
		return key.highest
	case isRead && key.unseen >= 0 && place/2 == m.Place[key.unseen]/2:
		return key.unseen
	case isRead || key.lastWrite < 0 || m.view.Siblings(key.lastWrite, op): // the parts of one write share its number
		return -1
	case place < m.Place[key.lastWrite], needsNumber && m.Unique && place == m.Place[key.lastWrite]:
		return key.lastWrite
	}
	return -1
}

func (m *numberingMonitor) Clone() Monitor {
	return &numberingMonitor{m.numberingFacts, slices.Clone(m.keys), m.lastOwner}
}

func (m *numberingMonitor) AppendState(state []byte) []byte {
	// Operations with one place restrict the future alike, so only their places count.
	appendPlace := func(op int32) {
		if op < 0 {
			state = append(state, 0)
			return
		}
		state = binary.AppendVarint(append(state, 1), m.Place[op])
	}
	for _, key := range m.keys {
		state = binary.AppendVarint(state, int64(key.state))
		appendPlace(key.highest)
		appendPlace(key.lastWrite)
		appendPlace(key.unseen)
		flags := byte(key.phase)
		if key.changeIsNumbered && m.IdleWritesAreUnseen {
			flags |= 1 << 2
		}
		if key.valueIsKnown {
			flags |= 1 << 3
		}
		state = append(state, flags)
		if m.learns {
			state = binary.AppendVarint(state, int64(len(key.clues)))
			state = appendNumbers(state, key.clues)
		}
	}
	return binary.AppendVarint(state, int64(m.lastOwner))
}

func (m *numberingMonitor) Distinguishes(op int32) bool { return m.Place[op] != order.InNever }

// isWrongReadOf reports whether an operation that has the number of a write is a read, and seems to have that number from
// this very write. Otherwise it is the write that has failed to get a new one.
func (m *numberingMonitor) isWrongReadOf(write, other int32) bool {
	v := m.view
	previous := m.keys[m.keyOf(write)].lastWrite
	isFirstOfNumber := previous < 0 || m.Place[previous]/2 != m.Place[write]/2
	return isFirstOfNumber && v.Read[other] && !m.effect(other).Refused && m.keyOf(other) == m.keyOf(write) &&
		v.Call[write] <= v.Ret[other]
}

func (m *numberingMonitor) Explain(op, obstacle int32, text func(int32) string) spec.Finding {
	var words string
	switch sameNumber := m.Place[op]/2 == m.Place[obstacle]/2; {
	case sameNumber && m.view.Read[op]:
		words = fmt.Sprintf("%s reports %s, although %s changed nothing", text(op), m.Describe(op), text(obstacle))
	case sameNumber && m.isWrongReadOf(op, obstacle):
		words = fmt.Sprintf("%s is a wrong read: it reports %s, but returned the state from before %s, "+
			"which has that number", text(obstacle), m.Describe(obstacle), text(op))
	case sameNumber:
		words = fmt.Sprintf("%s needs a number of its own, but has %s, as %s had before it",
			text(op), m.Describe(op), text(obstacle))
	default:
		words = fmt.Sprintf("%s has %s, but comes after %s with %s",
			text(op), m.Describe(op), text(obstacle), m.Describe(obstacle))
		if m.Restarts {
			words += ", and no delete between them explains that"
		}
	}
	return spec.Finding{Name: taxonomy.Impossible, Text: words}
}
