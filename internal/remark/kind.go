package remark

// This file has the type of the table's rows, which makes and recognizes remarks.

import (
	"cmp"
	"slices"

	"pinyon/engine/spec"
)

// Kind is a kind of warning or notice.
type Kind struct {
	Code     string
	Weight   spec.Weight
	Verdicts Verdicts
	Merge    Merge
	Meaning  string // a sentence for the manual

	// oracle and about become the data of a warning.
	oracle, about string
}

// Verdicts are the verdicts that a remark can qualify.
type Verdicts uint8

const (
	// AnyVerdict includes unknown.
	AnyVerdict Verdicts = iota
	// Passes means that a violation may have been missed. So it also fits a vacuous or unknown verdict.
	Passes
	// Violations means that a correct store may have been blamed.
	Violations
)

// Include reports whether the verdict is one of v.
func (v Verdicts) Include(verdict spec.Kind) bool {
	return v == AnyVerdict || (v == Violations) == (verdict == spec.Violation)
}

// Merge says how --follow gets a remark on the whole history from those on its windows, once it has discarded
// operations.
type Merge uint8

const (
	// AnyWindow keeps the remark of the first window that has it.
	AnyWindow Merge = iota
	// AtLeast is AnyWindow for a remark that begins with a count, which is a lower bound for the whole history.
	AtLeast
	// EveryWindow keeps a remark only if all windows have it.
	EveryWindow
	// FirstWindow takes the remark from the beginning of the history.
	FirstWindow
	// LastWindow takes the remark from the window that has the verdict.
	LastWindow
	// WholeHistory makes the remark anew at the end, from the evidence of all windows.
	WholeHistory
	// NoWindow drops the remark, because what is true of a window may be false of the history.
	NoWindow
)

var kinds []Kind

// declarer returns a function that adds a kind of this weight to the table.
func declarer(weight spec.Weight) func(code string, verdicts Verdicts, merge Merge, meaning string) Kind {
	return func(code string, verdicts Verdicts, merge Merge, meaning string) Kind {
		k := Kind{Code: code, Weight: weight, Verdicts: verdicts, Merge: merge, Meaning: meaning}
		kinds = append(kinds, k)
		return k
	}
}

// IsWarning reports whether k is no kind of notice.
func (k Kind) IsWarning() bool { return k.Weight != spec.Notice }

// Kinds returns all kinds, sorted by code.
func Kinds() []Kind {
	return slices.SortedFunc(slices.Values(kinds), func(a, b Kind) int { return cmp.Compare(a.Code, b.Code) })
}

// codesWhere returns the codes of the kinds for which holds is true.
func codesWhere(holds func(Kind) bool) (codes []string) {
	for _, k := range kinds {
		if holds(k) {
			codes = append(codes, k.Code)
		}
	}
	return codes
}

// KindOf returns the kind that has the code, or else Custom.
func KindOf(code string) Kind {
	if at := slices.IndexFunc(kinds, func(k Kind) bool { return k.Code == code }); at >= 0 {
		return kinds[at]
	}
	return Custom
}

// Reword is applied to the sentences of every new remark and explanation. Tests replace it, to show that nothing
// depends on them.
var Reword = func(text string) string { return text }

// OfOracle returns k for the warnings about one oracle.
func (k Kind) OfOracle(name string) Kind {
	k.oracle = name
	return k
}

// About returns k for the warnings about one thing; see spec.Remark.About.
func (k Kind) About(thing string) Kind {
	k.about = thing
	return k
}

// Warning returns a warning of this kind.
func (k Kind) Warning(brief, text string) spec.Remark {
	return spec.Remark{
		Code: k.Code, Weight: k.Weight, Oracle: k.oracle, About: k.about, Brief: Reword(brief), Text: Reword(text),
	}
}

// Is reports whether r is of this kind. A kind that is about one thing matches only the remarks about that.
func (k Kind) Is(r spec.Remark) bool {
	return r.Code == k.Code && (k.about == "" || r.About == k.about)
}

// In reports whether one of the remarks is of this kind.
func (k Kind) In(remarks spec.Remarks) bool { return slices.ContainsFunc(remarks, k.Is) }

// Excused returns k for a case in which all that was asked has been decided after all. The warning then leaves the
// verdict alone, unless the user requires a complete check.
func (k Kind) Excused() Kind {
	k.Weight = spec.Caution
	return k
}

// SameAs returns a function that reports whether a warning says what w does, apart from its counts and examples.
func SameAs(w spec.Remark) func(spec.Remark) bool {
	return func(other spec.Remark) bool {
		if w.Code == "" { // a warning from a user's code has only its words
			return other.Brief == w.Brief
		}
		return other.Code == w.Code && other.Oracle == w.Oracle && other.About == w.About
	}
}

// Notices returns a notice of this kind for each text that is not empty.
func (k Kind) Notices(texts ...string) (notices []spec.Remark) {
	for _, text := range texts {
		if text != "" {
			notices = append(notices, spec.Remark{Code: k.Code, Weight: spec.Notice, About: k.about, Text: Reword(text)})
		}
	}
	return notices
}

// Note adds notices of this kind to a verdict or a report.
func (k Kind) Note(to interface{ AddRemarks(...spec.Remark) }, texts ...string) {
	to.AddRemarks(k.Notices(texts...)...)
}
