package levels

import (
	"context"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/exhaustive"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
)

// ForSubject returns the level by which s is really checked, under the name of l.
//
// Three levels have one name for transactions and another (txn.Level.Single) for single operations:
// strict-serializable is linearizable, strong-session-serializable is sequential, and transactional-causal is
// causal-convergence. The model decides which definition applies. And without scans, repeatable read is
// serializability. A model with keys on demand has definitions of its own too (on_demand.go).
func (l Level) ForSubject(s *spec.Subject) Level {
	switch iso := l.Isolation; {
	case l.Validity.Over == nil && l.hasConflicts(s.View):
		return l.bindingConflicts()
	case l.Validity.Over == nil && l.Entitled != nil && l.promises.include(s.View, boundsVersions):
		return l.countingMisses()
	case iso != nil && iso.Strength == txn.Repeatable && !HasScans(s):
		// Serial is the serializable level with the same Binding.
		return l.withDefinitionOf(iso.Serial().Name)
	// Groups is set for a history with several models. Each of them then chooses for itself.
	case iso == nil || iso.Single == "", s.Groups != nil && iso.Strength < txn.Serializable:
		return l
	// A small history that causal-convergence does not support is decided by commit orders.
	case !s.Transactional && l.Name == iso.Name && iso.Strength == txn.Causal && needsCausalSearch(s):
		return l
	case !s.Transactional && l.Name == iso.Name:
		return l.withDefinitionOf(iso.Single)
	// linearizable and sequential can take a transaction as one operation, but causal-convergence cannot.
	case s.Transactional && l.Name == iso.Single && l.Views != nil:
		return l.withDefinitionOf(iso.Name)
	}
	return l
}

// HasScans reports whether some transaction of s reads by a predicate, such as a range of keys.
func HasScans(s *spec.Subject) bool {
	// uses has the steps of all transactions. The nil leaves out the operations of models without transactions.
	uses := s.Transactions(context.Background(), s.View, nil)
	return uses != nil && uses.Scans != nil
}

// withDefinitionOf returns the built-in level that is called name, but with the name of l, and with the notice
// that l adds to every verdict.
func (l Level) withDefinitionOf(name string) Level {
	other, _ := LookupLevel(name)
	other.Name = l.Name
	other.linearizableAs = l.linearizableAs
	other.Notice = l.Notice
	return other
}

// needsCausalSearch reports whether transactional-causal is decided by trying every commit order,
// although s has no transactions. Such a history is otherwise checked for causal-convergence,
// which takes only registers with known initial values.
func needsCausalSearch(s *spec.Subject) bool {
	if s.View.N > exhaustive.MaxTransactions {
		return false
	}
	machine := func(v *history.View) (spec.Machine, error) { return s.Machine(context.Background(), v, false), nil }
	// PartOf is set if some operations were split into one read for each key, which causal-convergence does not
	// take either.
	return s.Learns || s.View.PartOf != nil || !views.IsRegisterLike(views.Problem{View: s.View, Machine: machine})
}
