package question

// This file reports the classes of a level file that have no operation.

import (
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// reportUnusedClasses gives v a warning for each such class if the verdict may be due to it, and otherwise a notice.
func (q *Question) reportUnusedClasses(v *spec.Verdict) {
	for _, class := range q.Level.UnusedClasses(q.Subject.View) {
		brief := class.Name + " matches no operation"
		text := brief + ", because " + class.Why
		switch {
		case v.Kind == spec.Violation && class.OthersAllowLess:
			text += ". If it was meant to match, its operations were held to a stricter level, and the store may be correct"
		case v.Kind == spec.Consistent && class.OthersAllowMore:
			text += ". If it was meant to match, its operations may have gone to a weaker class, which can hide a violation"
		default:
			remark.Ordering.Note(v, text)
			continue
		}
		v.AddRemarks(remark.ClassUnused.About(class.Name).Warning(brief, text))
	}
}
