package verify

import (
	"context"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// maxTried is the most operations whose orders are all tried.
const maxTried = 12

var errManyOperations = fmt.Errorf("at this level every order must be tried, which is done for at most %d", maxTried)

// allows reports whether the level allows part, which is the operations ops of
// the history.
type allows func(part *spec.Subject, ops []int32) (bool, error)

// onlySearched is the result for a violation whose proof is only the claim that a search found no order.
func onlySearched(key string) Result {
	return cannot("%s says only that a search found no legal order", proofOf(key))
}

// exhaust checks a violation among the operations members of s that has no other
// checkable evidence, by deciding them again. If there are many, it first tries
// each key: every level that allows a history allows each of its keys alone.
// open is the result that stands if that decides nothing.
func exhaust(s *spec.Subject, key string, members []int32, allowed allows, open Result) Result {
	decide := func(ops []int32) (bool, error) {
		part := *s
		part.View = s.View.Slice(ops)
		return allowed(&part, ops)
	}
	if len(members) > maxTried && len(members) == s.View.N && len(s.View.KeyName) > 1 {
		for _, ops := range s.View.Keys() {
			if ok, err := decide(ops); !ok && err == nil {
				return Result{}
			}
		}
	}
	switch ok, err := decide(members); {
	case err == errManyOrders, err == errNeedsCondition, err == errManyOperations:
		return cannot("%s. That cannot be confirmed for these %d operations, because %v. This casts no doubt on the "+
			"verdict", open.Reason, len(members), err)
	case err != nil:
		return cannot("%s (%v)", open.Reason, err)
	case !ok:
		return Result{}
	}
	return refuse("%s is not a violation: the level allows it", historyOf(key))
}

// violation checks the evidence of a part that claims a violation.
func (c *checker) violation(p *FilePart, members []int32) Result {
	r := c.cycle(p, members)
	if r.Answer != NotCheckable || c.file.TryOrders == nil || len(p.Hints) > 0 && c.file.Contradictions == nil {
		return r
	}
	if c.contradicted(members) || c.refutesAlongLog(members) || c.refutesByKeys(members) {
		return Result{}
	}
	again := exhaust(c.subject, p.Key, members, func(part *spec.Subject, ops []int32) (bool, error) {
		if len(ops) > maxTried {
			return allowsBySweep(c.Definition, c.subject, c.extra, ops)
		}
		return c.file.TryOrders(part, c.Definition, func(a, b int32) bool { return c.extra != nil && c.extra(ops[a], ops[b]) })
	}, r)
	if by := c.file.byPositions; again.Answer == Refused && by != nil && by.isCausal {
		return r // a single order is not all that such a level asks for
	}
	return again
}

// exhaustWeak is exhaust for a level without a single order; r is what the
// file's own evidence gave.
func (f *File) exhaustWeak(s *spec.Subject, extra func(a, b int32) bool, r Result) Result {
	if r.Answer == NotCheckable && f.Verdict == spec.Violation.String() && hasResultWithoutState(s) {
		return Result{}
	}
	if r.Answer != NotCheckable || f.TryViews == nil || f.byPositions != nil ||
		extra != nil && f.TrySession == nil || f.Verdict != spec.Violation.String() {
		return r
	}
	return exhaust(s, f.Parts[0].Key, s.View.Positions(), func(part *spec.Subject, ops []int32) (bool, error) {
		if len(ops) > maxTried {
			return false, errManyOperations
		}
		if extra != nil {
			return f.TrySession(part, f.Level, func(a, b int32) bool { return extra(ops[a], ops[b]) })
		}
		allowed, err := f.TryViews(part, f.Level)
		if err != nil && f.allowsAsSequential(part) {
			return true, nil
		}
		return allowed, err
	}, r)
}

// allowsAsSequential reports whether a level without a single order allows s because s is sequential. That needs only
// the steps of the model, whereas the level itself needs to know which values the operations read and write.
func (f *File) allowsAsSequential(s *spec.Subject) bool {
	if f.TryOrders == nil || !f.followsFromSequential() {
		return false
	}
	sequential, _ := leveldef.Define("sequential") // a built-in level
	allowed, err := f.TryOrders(s, sequential, nil)
	return allowed && err == nil
}

// hasResultWithoutState reports whether a completed operation is illegal in every state that the operations of its key
// can reach, in any order and with any repeats. It skips the keys that have many states.
func hasResultWithoutState(s *spec.Subject) bool {
	const maxStates = 16
	machine := spec.Deterministic(s.Machine(context.Background(), s.View, false))
	for key, ops := range s.View.Keys() {
		states := []int32{machine.Init(int32(key))}
		fits := map[int32]bool{}
		for i := 0; i < len(states) && len(states) <= maxStates; i++ {
			for _, x := range ops {
				next, isLegal := machine.Step(states[i], x)
				fits[x] = fits[x] || isLegal
				if isLegal && len(states) <= maxStates && !slices.Contains(states, next) {
					states = append(states, next)
				}
			}
		}
		if len(states) <= maxStates && slices.ContainsFunc(ops, func(x int32) bool { return !fits[x] && !s.View.Info[x] }) {
			return true
		}
	}
	return false
}
