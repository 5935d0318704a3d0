package follow

// A violation in the first part of a history need not be one in the whole: later lines may explain it, or change how
// the earlier ones are interpreted. Such a violation is provisional. This file has the reasons for that, as texts for
// the user, and the tests that both ways of following share (stream.whyProvisional and whyProvisionalInWhole).

import (
	"context"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/errs"
)

// Each reason completes the sentence "possible violation, but ...".
const (
	pendingOpsLackHints   = "pending operations have no hints yet (try --oracle none)"
	laterLinesMayShowRoom = "later lines may show that the log had room for a pending write"
	inFlightOpsMissing    = "operations in flight may be missing (record invoke and complete events)"
)

// laterOpMayExplain is the reason for a level without real time, at which a read may see a write that is called later.
func laterOpMayExplain(level string) string {
	return "a later operation may explain it at level " + level
}

// isLinearizability reports whether level is the built-in linearizability, and not a YAML file of that name.
func isLinearizability(level *consistency.Level) bool {
	return level.Name == "linearizable" && level.Text() == ""
}

// whyReadingMayChange says why later lines could change how the operations of the check r are interpreted. It returns
// "" if they cannot.
func whyReadingMayChange(r *pipeline.Result) string {
	switch model := &r.Definitions.Model; {
	case r.Ambiguity != nil:
		return "it depends on what some results mean (try --answer)"
	case r.Inferred: // nobody named the model
		return "later operations may need a different model than " + model.Name + " (try --model)"
	// Header.Completions marks a native file that was converted from Jepsen's format, and keeps its conventions.
	case r.Report.Format != "native" || r.Report.Raw.Header.Completions != "" || r.Report.Raw.Order == history.ByLine:
		return "this format is interpreted as a whole"
	case model.Traits.NeedsWhole:
		return model.Name + " needs the whole history"
	case r.Report.Subject.Provisional != "": // the model's own reason
		return r.Report.Subject.Provisional
	case mayReorderWrites(r.Report.Subject):
		return "the result of a pending transaction may reorder its writes"
	}
	return ""
}

// mayRestOnGaps reports whether r is a violation that may be none if pending writes need no free position in the log.
func mayRestOnGaps(r *pipeline.Result) bool {
	isCertain := func(p spec.Part) bool {
		return p.Kind == spec.Violation && !p.MayRestOnGaps && p.Engine != report.Elsewhere
	}
	return r.Kind == spec.Violation && !slices.ContainsFunc(r.Report.Verdict.Parts, isCertain)
}

// isOneLineOp reports whether operation i of h was written as one line, and so only once it had ended.
func isOneLineOp(h *history.Raw, i int) bool {
	at := h.Origins[i] // the numbers of its lines; DoneLine is 0 if no line completes it
	return at.DoneLine <= at.Line && (at.DoneLine > 0 || h.Outcome(i) != history.Info)
}

// undecided is the result of a check that had to end with a provisional violation. The error wraps class, which
// decides the exit status.
func undecided(path string, class error, why string) (*pipeline.Result, error) {
	err := fmt.Errorf("%s: undecided: %s; check the finished history without --follow", path, why)
	return pipeline.Failed(path, errs.In(class, err))
}

// mayReorderWrites reports whether a pending transaction of s updates one cell (one key of a transactional store)
// twice. Its completion may list those updates in another order than its call did.
func mayReorderWrites(s *spec.Subject) bool {
	// Transactional says that the operations are transactions, and Unanswered counts the pending ones.
	if !s.Transactional || s.Unanswered == 0 {
		return false
	}
	// txns has the reads and updates (Steps) of each transaction, and is nil if the model does not describe them.
	txns := spec.CellsOf(s.Machine(context.Background(), s.View, false))
	for x := 0; txns != nil && x < len(txns.Steps); x++ {
		updated := map[int32]bool{}
		for _, step := range txns.Steps[x] {
			if txns.Pending[x] && step.Kind.Updates() {
				if updated[step.Cell] {
					return true
				}
				updated[step.Cell] = true
			}
		}
	}
	return false
}
