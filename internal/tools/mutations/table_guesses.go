package main

// This file has the mutations for the rules of the guesses that Pinyon makes if the user names no model or no
// oracle. These rules keep a wrong guess from deciding a verdict unnoticed. doc.go explains the columns of a row.

const oracleGuessGo = "internal/pipeline/oracle_guess.go"

var guessRules = []mutation{
	by("cmd", "TestScripts/guesses", "A guessed oracle needs a read that confirms it.", oracleGuessGo,
		`case withHintedRead[key]:`, `case withHintedRead != nil:`),
	by("cmd", "TestScripts/guesses", "A key that contradicts a guess is checked without its hints.", "internal/pipeline/definitions/scope.go",
		`excepted[key] = true`, `excepted[key] = false`),
	by("cmd", "TestScripts/guesses", "A guess that several keys contradict shows no violation.", oracleGuessGo,
		`len(c.Contradicting) > 1:`, `len(c.Contradicting) > 2:`),
	by("internal/pipeline", "TestRequestCountersFailNoLinearizableHistory", "A hint that grows like a request counter shows no violation.", oracleGuessGo,
		`c.RisingReads >= minReadsOfCounter && !c.Stalls`, `false`),
	by("internal/pipeline", "TestInferredModelAcceptsTheWholeHistory", "An inferred model accepts the whole history.", "internal/pipeline/internal/infer/infer.go",
		` && inf.tryDecode(trial.remaining[0], inf.raw) == nil`, ``),
}

func init() { add(guessRules) }
