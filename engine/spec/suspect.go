package spec

import (
	"fmt"
	"time"
)

// Suspect is an operation that is impossible, unless a pending write took effect more than Limit after its call.
type Suspect struct {
	Op    int32
	Limit time.Duration
}

// Configuration is one way in which a history can stand at some moment.
type Configuration struct {
	State  string  // of the object, in words
	Placed []int32 // the operations that are under way or pending, and have already taken effect
}

// Text says in a sentence what fails under the limit. Op must be a position in the View of s.
func (suspect Suspect) Text(s *Subject) string {
	const maxLength = 80
	text := s.ShownText(suspect.Op)
	if runes := []rune(text); len(runes) > maxLength { // the end has the result
		text = string(runes[:maxLength/2]) + "..." + string(runes[len(runes)-maxLength/2:])
	}
	return fmt.Sprintf("\"%s\" in %s is impossible, unless a timed-out write took effect more than %v after its call",
		text, s.Where(suspect.Op), suspect.Limit)
}
