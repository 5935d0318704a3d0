package interpret

// This file applies what the user has stated about the meaning of results (--answer). It rewrites the history before
// any model sees it, so it works for all of them.

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
)

// answerRemarks are what the user must know about the effect of their statements.
type answerRemarks struct {
	notices   []string            // about statements whose result the history lacks
	Unknown   []string            // about statements whose operation the history lacks, which may be misspelled
	Unchecked []guessed.Unchecked // results of which the statements have discarded something
	HasPath   bool                // some statement selects a part of a result
	timeouts  map[int64]bool      // the ids of the attempts of requests that a statement has made pending
}

// applyAnswers rewrites the results of h as the statements in text say. The header keeps only the statements that the
// rewritten history still needs.
func applyAnswers(h *history.Raw, text string) (remarks answerRemarks, err error) {
	if text == "" {
		return remarks, nil
	}
	answers, err := guessed.ParseAnswers(text)
	if err != nil {
		return remarks, &history.Error{Path: h.Path, Msg: `header: "answers": ` + err.Error()}
	}
	h.Header.Answers = answers.Remaining()
	names := h.OperationNames()
	byName := map[string]guessed.Answers{}
	for _, f := range names {
		byName[f] = answers.About(f)
	}
	rewrites := guessed.Rewrites(text)
	used := map[[2]string]bool{} // the operation and the result of each statement that was applied
	saysDuplicate := map[int]bool{}
	remarks.timeouts = map[int64]bool{}
	losses := &losses{h: h, isFound: map[string]bool{}, first: map[[2]string]string{}}
	for i := 0; rewrites && i < h.Len(); i++ {
		about := byName[h.F(i)]
		if len(about) == 0 {
			continue
		}
		result := h.Out(i)
		s, err := applyToOperation(h, i, about)
		if err != nil {
			return remarks, err
		}
		if s != nil {
			used[[2]string{s.Operation, s.Result}] = true
		}
		if s != nil && s.Meaning == guessed.Info && h.Request(i) != history.Absent {
			remarks.timeouts[h.ID(i)] = true
		}
		if s != nil && s.Meaning == guessed.Duplicate {
			saysDuplicate[i] = true
		}
		losses.note(i, result, s, about)
	}
	if len(saysDuplicate) > 0 { // only now is it known which attempts have failed
		for _, i := range retries.Duplicates(h, saysDuplicate) {
			result := h.Out(i)
			ignoreResults(h, []int{i})
			about := byName[h.F(i)]
			losses.note(i, result, about.For(result), about)
		}
	}
	remarks.Unchecked = losses.found
	remarks.HasPath = slices.ContainsFunc(answers, func(s guessed.Statement) bool { return s.Part != "" })
	for n, s := range answers {
		isAbout := func(f string) bool { return len(answers[n:n+1].About(f)) > 0 }
		if len(names) > 0 && !slices.ContainsFunc(names, isAbout) {
			remarks.Unknown = append(remarks.Unknown, fmt.Sprintf("--answer: no operation is named %q; %s", s.Operation,
				settings.DidYouMean(s.Operation, names, "that statement had no effect")))
		} else if rewrites && h.Len() > 0 && s.NamesOneResult() && !used[[2]string{s.Operation, s.Result}] &&
			!answers.IsLeftByConversion(s) {
			remarks.notices = append(remarks.notices,
				fmt.Sprintf("--answer: no result matches %s, so that statement had no effect", s))
		}
	}
	remarks.notices = slices.Compact(remarks.notices)
	remarks.Unknown = slices.Compact(remarks.Unknown)
	return remarks, nil
}

// checkAppliedAnswers validates the statements that convert has applied to h. It refuses to apply one again from the
// flag --answer, if that would change a result which they have produced, as with true=refused or *=old.
func checkAppliedAnswers(h *history.Raw, flag string) error {
	applied, err := guessed.ParseAnswers(h.Header.AppliedAnswers)
	if err != nil {
		return &history.Error{Path: h.Path, Msg: `header: "applied_answers": ` + err.Error()}
	}
	ofFlag, _ := guessed.ParseAnswers(flag) // Options has validated it
	if applied == nil || ofFlag == nil {
		return nil
	}
	for _, f := range h.OperationNames() {
		for _, done := range applied.About(f) {
			produced := done.Replacement
			if done.Meaning == guessed.Old {
				produced = history.True
			} else if done.Part != "" {
				produced = firstCompoundResult(h, f)
			}
			s := applied.About(f).For(produced)
			again := ofFlag.About(f).For(produced)
			isRepeated := produced != history.Absent && s != nil && again != nil && s.Meaning == again.Meaning
			// A stated success that is then ignored has been ignored the first time too.
			wasIgnored := isRepeated && s.Meaning == guessed.Ignored && done.Meaning == guessed.OK
			if isRepeated && !wasIgnored && s.Meaning != guessed.Value && s.Replacement != produced {
				return &history.Error{Path: h.Path, Msg: fmt.Sprintf("--answer: convert has applied %s already; leave it out", s)}
			}
		}
	}
	return nil
}

// firstCompoundResult returns a result of the operation f from which a path could select a part, or Absent.
func firstCompoundResult(h *history.Raw, f string) history.Value {
	for i := range h.Len() {
		if h.F(i) == f && guessed.IsCompound(h.Out(i)) {
			return h.Out(i)
		}
	}
	return history.Absent
}

// applyToOperation rewrites operation i by the statements about its name. It returns the one that applied, or nil.
func applyToOperation(h *history.Raw, i int, about guessed.Answers) (applied *guessed.Statement, err error) {
	op := h.Op(i)
	result := op.Out
	// The importers of Jepsen's formats leave out a result that repeats the input.
	if result == history.Absent && h.Header.Completions != "" {
		result = cmp.Or(op.In, history.Null)
	}
	// A store that returns numbers as text takes them as text too.
	if slices.ContainsFunc(about, func(s guessed.Statement) bool { return s.Meaning == guessed.Number }) {
		op.In = guessed.AsNumbers(op.In)
	}
	meaning := ""
	if s := about.For(result); s != nil && op.Outcome == history.OK && !op.NoOut {
		applied = s
		meaning = s.Meaning
		op.Out = cmp.Or(s.Replacement, op.Out)
		if s.Part != "" {
			op.Out = s.Part.Select(result)
			if next := about.For(op.Out); next != nil && next.Meaning == guessed.Number {
				meaning = guessed.Number
			}
		}
		// Messages speak of a stated success as true, so the true=ignored that they offer must cover it.
		if next := about.For(history.True); meaning == guessed.OK && next != nil && next.Meaning == guessed.Ignored {
			meaning = guessed.Ignored
		}
	}
	switch meaning {
	case guessed.Number:
		op.Out = guessed.AsNumbers(op.Out)
	case guessed.Old:
		expected := expectedValue(op.F, op.In)
		if expected == history.Absent {
			return nil, h.Errorf(i, "--answer: the meaning old is for a put-if-absent, a compare-and-delete, or a "+
				"compare-and-set with the input [expected, new], but this is %s; record true or false instead",
				phrase.Printable(op.F))
		}
		op.Out = history.Bool(result == expected || isSameNumber(result, expected))
	case guessed.Ignored:
		op.NoOut = true
	case guessed.Fail:
		op.Outcome = history.Fail
	}
	h.Set(i, &op)
	if meaning == guessed.Info {
		nameProcesses(h)
		inflight.MakePending(h, i)
	}
	return applied, nil
}

// expectedValue returns the value that the conditional write f must find, to succeed with the input in. A
// compare-and-set names it first, and a compare-and-delete alone. A put-if-absent must find null. For anything else,
// the result is Absent.
func expectedValue(f string, in history.Value) history.Value {
	pair, _ := in.Elems()
	switch {
	case opname.Squeeze(f) == "compareanddelete":
		return in
	case opname.KindOf(f) == opname.PutIfAbsent:
		return history.Null
	case opname.KindOf(f) == opname.Cas && len(pair) == 2:
		return pair[0]
	}
	return history.Absent
}

// isSameNumber reports whether a and b are one number, which may be written as 1 and as 1.0.
func isSameNumber(a, b history.Value) bool {
	if a.Kind() != history.KindDecimal && b.Kind() != history.KindDecimal {
		return false
	}
	x, isNumber := new(big.Rat).SetString(a.Text())
	y, alsoNumber := new(big.Rat).SetString(b.Text())
	return isNumber && alsoNumber && x.Cmp(y) == 0
}

// nameProcesses makes a list of the names of the processes, if they are only known by their numbers.
func nameProcesses(h *history.Raw) {
	if h.Processes != nil {
		return
	}
	for i := range h.Len() {
		for len(h.Processes) <= h.Process(i) {
			h.Processes = append(h.Processes, history.Int(int64(len(h.Processes))))
		}
	}
}
