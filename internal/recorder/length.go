package recorder

// This file checks an object's Len method in the stress tester. The models have no such operation, and many
// correct objects only estimate their length while other calls run. So the stress tester itself checks a Len that
// ran alone, in the first or the last lane. It compares the length with the results of other calls, which the
// model has checked. For a map, it looks up every key right after Len. For a queue or a stack, it counts the
// elements that went in and came out.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// LenKind returns the kind of step that calls Len, through the function length. offered says whether the object
// has that method. For an object with keys, lookUp returns the step that asks for one key. For a queue or a stack,
// lookUp is nil.
func LenKind(offered bool, length func(object any) int, lookUp func(g *Generator, key int) Step) StepKind {
	call := SingleCall(Op{F: "len", Unmodeled: true}, func(object any) (history.Value, error) {
		return history.Int(int64(length(object))), nil
	})
	return StepKind{Name: "Len", Implemented: offered, HasResult: true, Generate: func(g *Generator) Step {
		var lookUps []Step
		for key := 1; lookUp != nil && key <= g.keys; key++ {
			lookUps = append(lookUps, lookUp(g, key))
		}
		return Step{Run: func(object any, c *Caller) {
			call.Run(object, c)
			if c.ID() != 0 {
				return // other calls may be running, so the length is not checked
			}
			for _, step := range lookUps {
				step.Run(object, c)
			}
		}}
	}}
}

// wrongLength returns a failure if a Len that ran alone disagrees with the other calls of a round.
func (t *trial) wrongLength(ops round) *failure {
	for i, op := range ops {
		// At a weaker level than linearizable, even a Len that runs alone may be stale.
		if !op.in.Unmodeled || op.in.F != "len" || op.client.id != 0 || !t.tester.wantsLinearizable() {
			continue
		}
		want, evidence := lengthAt(ops, i)
		if op.out.value != history.Int(int64(want)) {
			text := fmt.Sprintf("wrong length: Len() returned %s while no other call ran, but %s %s",
				op.out.value.Label(), evidence, counted(want, "element"))
			return &failure{kind: wrongLen, script: t.script, calls: ops, value: text}
		}
	}
	return nil
}

// lengthAt returns the number of elements at the call ops[i] of Len, and words for the message that say how this
// is known. The lookups that belong to a Len are in the same step, and so have the same site.
func lengthAt(ops round, i int) (length int, evidence string) {
	succeeded := func(op loggedOp[*Op, result]) bool {
		return op.out.value != history.Null && op.out.value != history.False
	}
	lookUps := ops[i+1:]
	if len(lookUps) > 0 && lookUps[0].site == ops[i].site {
		findsKey := func(op loggedOp[*Op, result]) bool { return op.site == ops[i].site && succeeded(op) }
		return algo.Count(lookUps, findsKey), "looking up every key then found"
	}
	for _, op := range ops[:i] {
		switch {
		case !succeeded(op):
		case op.in.F == "enqueue", op.in.F == "push":
			length++
		case op.in.F == "dequeue", op.in.F == "pop":
			length--
		}
	}
	return length, "the calls before it had left"
}
