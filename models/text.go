package models

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// answered appends an answer in words: "read = 17", "dequeue = empty" (where
// null is called empty), "read (no answer)".
func answered(text string, out *history.Value, null string) string {
	if out == nil {
		return text + " (no answer)"
	}
	return text + " = " + orNull(*out, null)
}

// orNull writes a value, with a word for null.
func orNull(v history.Value, null string) string {
	if v == history.Null {
		return null
	}
	return v.Label()
}

// maxShown is how many elements of a long state are written.
const maxShown = 20

// listed writes up to maxShown of n elements between two brackets, then how many
// more there are.
func listed(open string, n int, elems iter.Seq[string], sep, shut string) string {
	words := make([]string, 0, min(n, maxShown+1))
	for e := range elems {
		if len(words) == maxShown {
			words = append(words, fmt.Sprintf("... %d more", n-maxShown))
			break
		}
		words = append(words, e)
	}
	return open + strings.Join(words, sep) + shut
}

// joined is listed for words that are at hand, without brackets.
func joined(words []string, sep string) string {
	return listed("", len(words), slices.Values(words), sep, "")
}

// noSuch stops a step that was handed another model's input; spec turns the
// panic into an error that names the operation.
func noSuch(model, f string) string { return fmt.Sprintf("model %s has no operation %q", model, f) }

// label writes a value, or a list of values, as people write it.
func label[T any](v T) string {
	switch v := any(v).(type) {
	case history.Value:
		return v.Label()
	case List[history.Value]:
		return listed("[", v.Len(), Run{v, v.Len()}.words(), " ", "]")
	case fmt.Stringer:
		return v.String()
	}
	return fmt.Sprint(v)
}
