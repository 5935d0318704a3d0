package reading

import (
	"strings"

	"pinyon/engine/history"
)

// Guess is one question that a recording leaves open, and that Pinyon has answered for the user.
type Guess struct {
	Basis Basis
	// Operation is set if the guess is about the answers of an operation, and is its name in the history. Such answers
	// may fit the model under either reading, and yet leave the store in different states.
	Operation string
	// Alternatives are the other answers, the likeliest first. They exclude each other.
	Alternatives []Alternative
	// Misread, if not "", is a sentence that says why the chosen reading is probably wrong.
	Misread string
	// Reverses says that the alternatives turn every result of an operation into its opposite. The chosen reading
	// could then hardly have explained a long run of them.
	Reverses bool
	// Unchecked is set in place of Alternatives, for a pass. The guess is that some results say no more than "done".
	Unchecked *Unchecked
}

// Unchecked describes results that may say something about the state of the store, and that the model did not get.
type Unchecked struct {
	Operation string
	Example   history.Value
	Where     string // the place of the example
}

// Basis says on what a guess rests, and so what happens if an alternative gives another verdict.
type Basis uint8

const (
	// Inferred is a guess from the data. There is no verdict.
	Inferred Basis = iota
	// Default is a documented rule. There is no verdict either, unless the user allows the warning.
	Default
	// Defined is a reading that the format or the name of the operation prescribes. The verdict stands, with a warning.
	Defined
	// Advice is for a reading that the user has chosen. The verdict stands, and the Text of the other is a notice.
	Advice
)

// Alternative sets another reading beside the chosen one.
type Alternative struct {
	// Question completes the sentence "the verdict depends on ...". If it can, it names a line that the readings differ
	// on.
	Question      string
	Chosen, Other Choice
}

// Choice is a reading as the user would state it.
type Choice struct {
	Flag  Flag
	Value string
	Text  string // a clause that can follow "if", such as "0 is a refusal"
	// Keeps are further statements for the flag Answer. They keep the reading of other operations as it was, where that
	// was inferred from the results that Value settles.
	Keeps []string
}

// Flag is the name of a flag that states a reading.
type Flag string

// The flags under which package pipeline can check a history again.
const (
	Answer  Flag = "answer"
	Init    Flag = "init"
	Keyed   Flag = "keyed"
	Map     Flag = "map" // only with a Renaming, or the unit of the times
	Model   Flag = "model"
	NilRead Flag = "nil-read"
	Order   Flag = "order"
)

// Renaming returns the value of the flag Map that gives an operation another name.
func Renaming(from, to string) string { return "op." + from + "=" + to }

// ParseRenaming is the inverse of Renaming.
func ParseRenaming(value string) (from, to string) {
	from, to, _ = strings.Cut(strings.TrimPrefix(value, "op."), "=")
	return from, to
}

// Guesser returns the guesses that may have decided a verdict, which is a violation or else a pass. It is a function so
// that a check pays only for the guesses that can matter.
type Guesser func(violated bool) []Guess
