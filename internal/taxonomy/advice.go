package taxonomy

import "slices"

// AdviceKind marks the advice of an explanation that an experiment can make obsolete. Other advice has the zero value.
type AdviceKind uint8

const (
	// TrySingleClient suggests a test without concurrency, to rule out a race.
	TrySingleClient AdviceKind = iota + 1
	// TryMoreReads suggests a test that reads more, to settle the cause.
	TryMoreReads
	// MissingWrite asks whether the recording lacks a write.
	MissingWrite
)

// Advice is a sentence with its kind.
type Advice struct {
	Kind AdviceKind
	Text string
}

// AdviceKinds remembers the kinds of an explanation's advice. The explanation embeds it.
type AdviceKinds struct{ textOf map[AdviceKind]string }

// KindsOf returns the AdviceKinds of a list that has at most one sentence of each kind.
func KindsOf(list []Advice) AdviceKinds {
	textOf := map[AdviceKind]string{}
	for _, advice := range list {
		textOf[advice.Kind] = advice.Text
	}
	return AdviceKinds{textOf}
}

func (k AdviceKinds) adviceOfKind(kind AdviceKind) string { return k.textOf[kind] }

// Advised is an explanation that embeds AdviceKinds.
type Advised interface{ adviceOfKind(AdviceKind) string }

// ReplaceAdvice takes the present advice of an explanation, and returns it with text in place of the sentence of this
// kind, if that is still there. An empty text removes the sentence.
func ReplaceAdvice(explanation Advised, advice []string, kind AdviceKind, text string) []string {
	at := slices.Index(advice, explanation.adviceOfKind(kind))
	switch {
	case at < 0:
		return advice
	case text == "":
		return slices.Delete(advice, at, at+1)
	}
	return slices.Replace(advice, at, at+1, text)
}
