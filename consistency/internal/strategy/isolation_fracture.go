package strategy

// This file has the warnings for a pass at a level whose name promises more than its published definition.

import (
	"fmt"

	"pinyon/engine/solver/txn"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// warnOfFracture warns that the history passes although a transaction saw only a part of another.
func (c *checker) warnOfFracture(f txn.Fracture) {
	c.warnings = append(c.warnings, remark.FracturedReadAllowed.Warning(
		"it allows a fractured read of lists that this history has",
		fmt.Sprintf("%s saw what %s appended to key %s, but not what it appended to key %s. The definition of %s "+
			"allows this fractured read, because a read of a list counts as seeing only its last append. "+
			"To rule it out, use --level consistent-view",
			c.subject.Where(c.whole[f.Reader]), c.subject.Where(c.whole[f.Writer]),
			phrase.Printable(f.Seen.Label()), phrase.Printable(f.Missed.Label()), c.level.Name)))
}

// warnOfFracturedSum warns if a short history passes although the counters that one transaction read include only a
// part of another.
func (c *checker) warnOfFracturedSum() {
	p, err := c.question.IsolationProblem(c.budget, nil)
	if err != nil { // the model does not describe its operations as steps
		return
	}
	reader, key, found := p.FindFracturedSum()
	if !found {
		return
	}
	c.warnings = append(c.warnings, remark.FracturedReadAllowed.Warning(
		"it allows a fractured read of counters that this history has",
		fmt.Sprintf("no set of whole transactions adds up to what %s read, up to its read of key %s. The "+
			"definition of %s allows this fractured read, because a read of a counter counts as seeing only the last "+
			"addition in its sum. To rule it out, use --level consistent-view",
			c.subject.Where(c.whole[reader]), phrase.Printable(key.Label()), c.level.Name)))
}
