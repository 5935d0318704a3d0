package main

// This file has the mutations for the rules of pinyon check --follow by which a history that is checked while it
// grows gets the same verdict as the finished file. Such a check guesses from early records how to read the
// history, and must revise those guesses when later records contradict them. doc.go explains the columns of a row.

// lateChange makes a row about a decision that later records overturn. streams, from another table, takes (test,
// name, file, from, to). For both, the file and the test are in internal/pipeline/follow.
func lateChange(name, file, from, to string) mutation {
	return streams("TestLateChanges", name, file, from, to)
}

var _ = add([]mutation{
	lateChange("A violation that needs a guessed oracle waits for the end.", "verdict.go",
		`p.needsGuess && !s.inputEnded && !s.outOfMemory()`, `false`),
	lateChange("A read of a discarded write does not contradict the guess.", "guess.go",
		`v.Read[x] && !hints.followsWrite(x) || `, `hints == nil || `),
	lateChange("A read of a discarded write does not confirm a violation.", "guess.go",
		`p.needsGuess && s.readsOutOfReach(*p)`, `false`),
	lateChange("A doubtful guess shows no violation in a stream.", "guess.go", `doubt != "" {`, `false {`),
	lateChange("A new oracle must have seen the discarded hints.", "guess.go", `other != oracle.Name &&`, `other == "?" &&`),
	lateChange("Discarded results may not change their meaning.", "reading.go", `known && earlier != meaning`, `known && earlier == meaning+"?"`),
	lateChange("Hints are found alike in every window.", "reading.go", `!maps.Equal(found(alone, 0), found(together, i))`,
		`!maps.Equal(found(alone, 0), found(alone, 0))`),
	lateChange("A list stays an element after its enqueue is discarded.", "queue.go", `s.queue.count[s.normalized(in)]++`, `_ = in`),
	lateChange("A list that was delivered before is not taken for a batch.", "queue.go", `q.releasedNestings[nesting(list)] = true`, ``),
	lateChange("A scan cannot start from the states of keys.", "spanning.go", `joined && (k.starts != nil ||`, `joined && (false ||`),
	lateChange("Lines that are waiting may change the reading of a violation.", "verdict.go",
		`mayChange != "" && s.hasBacklog()`, `false`),
	by("internal/pipeline/follow", "TestLateChanges", "A register keeps an operation, so that a listing knows its key.",
		"internal/pipeline/follow/discard/enumerate.go", `limit = min(limit, o.view.Invoke[last])`, `_ = last`),
	streams("TestUnreadLinesAreNotLate", "Only lines that were read can show that another is late.", "progress.go",
		`present = min(present, f.progress)`, `_ = f`),
	streams("TestKeepGoingEndsInTheViolation", "A reported violation outlasts an error.", "stream.go",
		`err == nil || !s.KeepGoing`, `true || !s.KeepGoing`),
})
