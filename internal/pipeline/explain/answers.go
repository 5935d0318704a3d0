package explain

// This file notices a statement of --answer that the model does not use. With delete:true=value, for example, the user
// expects a delete of an absent key to be found out. A model that accepts that result in every state cannot do so.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
)

// warnOfUnusedAnswers adds a warning for each statement that gives meaning to a result which the model does not check.
func warnOfUnusedAnswers(r *decide.Result, input *interpret.Input, o *settings.Options) {
	s := r.Report.Subject
	for _, statement := range input.StatedAnswers(o) {
		if !claimsInformation(statement) {
			continue
		}
		if x := firstUnchecked(s, input.Raw, statement); x >= 0 {
			r.Warn(remark.AnswerUnused.About(statement.String()).Warning(
				"a statement of --answer had no effect",
				fmt.Sprintf("--answer: %s had no effect on %s, because the model %s does not check that result",
					statement, s.Where(x), s.ModelFor(s.View.Slice([]int32{x})))))
		}
	}
}

// claimsInformation reports whether a statement says that a result of one operation tells more than that the call was
// done. A statement about all operations, about null, or *=value, only settles guesses.
func claimsInformation(s guessed.Statement) bool {
	switch {
	case s.Operation == "*":
		return false
	case s.Meaning == guessed.Value:
		return s.NamesOneResult() && s.Result != "null"
	}
	return s.Replacement != history.Absent && s.Replacement != history.True && s.Replacement != history.Null
}

// firstUnchecked returns the position in s of the first operation that has the result of the statement, and for which
// the model ignores it. It returns -1 if there is none. The statement has already been applied to h.
func firstUnchecked(s *spec.Subject, h *history.Raw, statement guessed.Statement) int32 {
	v := s.View
	one := guessed.Answers{statement}
	isAbout := algo.Map(v.FName, func(f string) bool { return len(one.About(f)) > 0 })
	for x := range int32(v.N) {
		i := int(v.Ops[x])
		if !isAbout[v.F[x]] || v.Info[x] || h.NoOut(i) {
			continue
		}
		hasResult := h.Out(i) == statement.Replacement
		if statement.Meaning == guessed.Value {
			hasResult = one.For(h.Out(i)) != nil
		}
		if hasResult && ignoresResult(s, x) {
			return x
		}
	}
	return -1
}

// ignoresResult reports whether the result of the completed operation x is neither tested nor taken for a refusal.
func ignoresResult(s *spec.Subject, x int32) bool {
	if slices.ContainsFunc(s.Analyses, func(a spec.Analysis) bool { return a.PartOf(x) != nil }) {
		return s.Output(x) == nil // for an analysis, Tests is about the whole key
	}
	changesNothing := s.View.Read != nil && s.View.Read[x]
	return !changesNothing && (!s.Tests(x) || s.Output != nil && s.Output(x) == nil)
}

// ReportUnknownOperations makes sure that the user sees each statement about an operation that the history lacks. It
// adds them to the error of the check if there is one, and otherwise to the warnings. They are no error by themselves,
// since a short recording need not have every operation.
func ReportUnknownOperations(r *decide.Result, input *interpret.Input, o *settings.Options, err error) error {
	unknown := input.AnswerRemarks.Unknown
	if len(unknown) == 0 || o.Resume != nil { // later lines of a growing history may have the operation
		return err
	}
	notices := remark.FileReading.Notices(unknown...) // the user gets them in another form
	r.Report.DropRemarks(func(n spec.Remark) bool { return slices.Contains(notices, n) })
	if err != nil {
		return fmt.Errorf("%w\n  %s", err, phrase.Join(unknown, "\n  ", phrase.Printable))
	}
	for _, text := range unknown {
		r.Warn(remark.AnswerUnused.Excused().Warning("a statement of --answer had no effect", text))
	}
	return nil
}
