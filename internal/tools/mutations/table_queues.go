package main

// This file has the mutations for queues with repeated elements, and for counting the elements of a container. doc.go
// explains the columns of a row.

func init() {
	const fifo, moves, obvious = "engine/solver/fifo", "engine/solver/fifo/moves.go", "engine/solver/paths/obvious.go"
	add([]mutation{
		by(fifo, "TestEqualsReference", "An enqueue that returned before an empty result is dequeued before it.", moves,
			`max(c.latest, e.in) <= min(b.adds, b.front)`, `e.in <= b.front`),
		by(fifo, "TestEqualsReference", "An element is not enqueued after its dequeue has returned.", moves,
			`deadline := min(b.adds, b.front)`, `deadline := b.adds`),
		by(fifo, "TestLateCallWaitsForEmptyResult", "A late call at the front can rule out an empty result.", moves,
			`min(b.front, max(b.adds, c.latest, firstEmpty))`, `min(b.front, max(b.front, firstEmpty))`),
		by(fifo, "TestEqualsReference", "A pending operation takes effect only after its call.", moves,
			` && s.nextIn(c, pool) <= deadline`, ``),
		by("engine/solver/paths", "TestObviousEqualsReference", "An initial element can be removed.", obvious,
			"range a.Initial {", "range a.Initial[:0] {"),
		by("engine/solver/paths", "TestObviousEqualsReference", "A peek uses up no copy of an element.", obvious,
			`removes := a.Kind[x] == spec.AccessTake`, `removes := true`),
	})
}
