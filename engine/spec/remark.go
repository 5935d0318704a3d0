package spec

// This file has the remarks that go with a verdict: its warnings and its notices.

import (
	"slices"

	"pinyon/internal/algo"
)

// Remark is something that the reader of a verdict must be told. It is a notice if its Weight is Notice, and
// otherwise a warning.
type Remark struct {
	// Code names the kind of the remark, and stays the same in later releases. docs/reference/warnings.md lists the
	// codes. Leave it empty in a remark of your own.
	Code   string
	Weight Weight
	// Clause is the kind of the clause that was not checked in full, or "".
	Clause ClauseKind
	// Oracle is the name of the oracle that the remark concerns, or "".
	Oracle string
	// About tells apart the remarks with one Code and Oracle. It may be the name of a hint, a rule or a flag.
	About string
	// Brief is a warning as a clause. The line with the verdict prints it after the word "but".
	Brief string
	// Text says what was assumed, what may have been missed, and how to settle the matter.
	Text string
}

// Weight says what a remark does to the verdict, unless the user has allowed its code.
type Weight uint8

// The zero Weight is no pass, so that a remark cannot become harmless by omission.
const (
	// Unchecked says that a part of what was asked was not checked. A pass becomes vacuous.
	Unchecked Weight = iota
	// Question says that a pass depends on something that only the user knows. It becomes an error.
	Question
	// Ambiguity is a Question on which a violation depends too.
	Ambiguity
	// Caution says that all that was asked has been decided. Only the requirement "complete" refuses such a pass.
	Caution
	// Notice only informs.
	Notice
)

// Remarks are in the order in which they were made. Copies of a verdict share them, so no method writes to the list.
type Remarks []Remark

// Warnings returns the remarks that are no notices.
func (r Remarks) Warnings() Remarks { return r.Without(isNotice) }

// Notices returns the remarks that only inform.
func (r Remarks) Notices() Remarks { return r.Without(func(one Remark) bool { return !isNotice(one) }) }

func isNotice(r Remark) bool { return r.Weight == Notice }

// Texts returns the Text of each remark.
func (r Remarks) Texts() []string {
	return algo.Map(r, func(one Remark) string { return one.Text })
}

// Without returns the remarks for which drop is false.
func (r Remarks) Without(drop func(Remark) bool) (kept Remarks) {
	return algo.Filter(r, func(one Remark) bool { return !drop(one) })
}

// AddRemarks appends to the list.
func (r *Remarks) AddRemarks(more ...Remark) { *r = append(slices.Clip(*r), more...) }

// DropRemarks removes the remarks for which drop is true.
func (r *Remarks) DropRemarks(drop func(Remark) bool) { *r = r.Without(drop) }
