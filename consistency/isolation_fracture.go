package consistency

// This file has the warning for a pass at a level whose name promises more than its published definition.

import (
	"fmt"

	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// warnOfFracture warns that the history passes although a transaction saw only a part of another.
func (c *checker) warnOfFracture(f txn.Fracture) {
	c.warnings = append(c.warnings, spec.Warning{
		Brief: "it allows a fractured read of lists that this history has",
		Text: fmt.Sprintf("%s saw what %s appended to key %s, but not what it appended to key %s. The definition of %s "+
			"allows this fractured read, because a read of a list counts as seeing only its last append. "+
			"To rule it out, use --level consistent-view",
			c.subject.Where(c.whole[f.Reader]), c.subject.Where(c.whole[f.Writer]),
			phrase.Printable(f.Seen.Label()), phrase.Printable(f.Missed.Label()), c.level.Name),
	})
}
