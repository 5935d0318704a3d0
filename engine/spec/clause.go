package spec

import "slices"

// ClauseKind names one kind of requirement that a check makes of a history. More kinds may be added.
type ClauseKind string

// The kinds of clause.
const (
	ClauseOrder     ClauseKind = "order"     // the order that the level requires
	ClauseHints     ClauseKind = "hints"     // the order that an oracle derives from hints
	ClauseReads     ClauseKind = "reads"     // a read saw the writes that hints put before it, and none after it
	ClauseExpiry    ClauseKind = "expiry"    // a pending operation takes effect within a time limit, or never
	ClauseSteps     ClauseKind = "steps"     // each result fits the model
	ClauseValidity  ClauseKind = "validity"  // which versions the level lets a read see, if not just the latest
	ClauseRules     ClauseKind = "rules"     // the rules of the model that no single step can test
	ClauseNumbering ClauseKind = "numbering" // each write that changes something has a number of its own
	ClauseGaps      ClauseKind = "gaps"      // each pending write that takes effect has a free position in the log
	ClausePositions ClauseKind = "positions" // a read returns the state after exactly the writes up to its position
	ClauseAnalysis  ClauseKind = "analysis"  // an analysis, such as set-full
)

// IsOfOracle reports whether only an oracle can require a clause of this kind.
func (k ClauseKind) IsOfOracle() bool {
	return slices.Contains([]ClauseKind{ClauseHints, ClauseReads, ClauseNumbering, ClauseGaps, ClausePositions}, k)
}

// Clause is one requirement of a check, with how it was established.
type Clause struct {
	Kind ClauseKind `json:"kind"`
	Name string     `json:"name"` // of the level, model, oracle or analysis that requires it
	// Keys counts the keys that it covers, if an analysis checks some keys and the level others. Otherwise it is 0.
	Keys int `json:"keys,omitempty"`
	// Decider names the algorithm whose answer was taken, if the pass has no evidence for all of the clause.
	Decider string `json:"decider,omitempty"`
	// Unchecked says what part of the clause was not checked, or is "". The verdict then has a Remark that says why.
	Unchecked string `json:"unchecked,omitempty"`
}

// LeavesUnchecked reports whether some clause of this kind was not checked in full.
func (v *Verdict) LeavesUnchecked(kind ClauseKind) bool {
	return slices.ContainsFunc(v.Clauses, func(c Clause) bool { return c.Kind == kind && c.Unchecked != "" })
}

// Statement is one thing that an oracle says about the store, with what the check made of it.
type Statement struct {
	Oracle string `json:"oracle"`
	Text   string `json:"text"` // in the user's terms, such as "reads: exact"
	// Clauses are the kinds of clause that test it. There are none if it forbids nothing, like a soft rule.
	Clauses []ClauseKind `json:"clauses,omitempty"`
	// Unchecked says what part of it was not checked, or is "". It is always "" if the verdict is a violation.
	Unchecked string `json:"unchecked,omitempty"`
}

// IgnoresGaps reports whether a pending write of some witness may have no free position in the log.
func (v *Verdict) IgnoresGaps() bool { return v.LeavesUnchecked(ClauseGaps) }
