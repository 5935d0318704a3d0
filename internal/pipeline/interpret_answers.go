package pipeline

// This file applies what the user has stated about single operations: what their results mean (--answer), and which
// field is their key (--keyed field). It rewrites the history before any model sees it, so it works for all of them.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	guessed "pinyon/internal/reading"
)

// applyAnswers rewrites the results of h as the statements in text say. The header keeps only the statements that the
// rewritten history still needs. The notices are about statements whose operation or result the history lacks.
func applyAnswers(h *history.Raw, text string) (notices []string, err error) {
	if text == "" {
		return nil, nil
	}
	answers, err := guessed.ParseAnswers(text)
	if err != nil {
		return nil, &history.Error{Path: h.Path, Msg: `header: "answers": ` + err.Error()}
	}
	h.Header.Answers = answers.Remaining()
	names := h.OperationNames()
	byName := map[string]guessed.Answers{}
	for _, f := range names {
		byName[f] = answers.About(f)
	}
	rewrites := guessed.Rewrites(text)
	used := map[[2]string]bool{} // the operation and the result of each statement that was applied
	for i := 0; rewrites && i < h.Len(); i++ {
		if about := byName[h.F(i)]; len(about) > 0 {
			if s := applyToOperation(h, i, about); s != nil {
				used[[2]string{s.Operation, s.Result}] = true
			}
		}
	}
	for n, s := range answers {
		isAbout := func(f string) bool { return len(answers[n:n+1].About(f)) > 0 }
		if len(names) > 0 && !slices.ContainsFunc(names, isAbout) {
			notices = append(notices, fmt.Sprintf("--answer: no operation is named %q; %s", s.Operation,
				didYouMean(s.Operation, names, "that statement had no effect")))
		} else if rewrites && h.Len() > 0 && s.NamesOneResult() && !used[[2]string{s.Operation, s.Result}] {
			notices = append(notices, fmt.Sprintf("--answer: no result matches %s, so that statement had no effect", s))
		}
	}
	return slices.Compact(notices), nil
}

// applyToOperation rewrites operation i by the statements about its name. It returns the one that applied, or nil.
func applyToOperation(h *history.Raw, i int, about guessed.Answers) (applied *guessed.Statement) {
	op := h.Op(i)
	result := op.Out
	// The importers of Jepsen's formats leave out a result that repeats the input.
	if result == history.Absent && h.Header.Completions != "" {
		result = cmp.Or(op.In, history.Null)
	}
	// A store that returns numbers as text takes them as text too.
	if slices.ContainsFunc(about, func(s guessed.Statement) bool { return s.Meaning == guessed.Number }) {
		op.In = guessed.AsNumber(op.In)
		if parts, _ := op.In.Elems(); op.In.Kind() == history.KindArray {
			op.In = history.Array(algo.Map(parts, guessed.AsNumber)...)
		}
	}
	meaning := ""
	if s := about.For(result); s != nil && op.Outcome == history.OK && !op.NoOut {
		applied = s
		meaning = s.Meaning
		op.Out = cmp.Or(s.Replacement, op.Out)
		if s.Part != "" {
			op.Out = s.Part.Select(result)
		}
		// Messages speak of a stated success as true, so the true=ignored that they offer must cover it.
		if next := about.For(history.True); meaning == guessed.OK && next != nil && next.Meaning == guessed.Ignored {
			meaning = guessed.Ignored
		}
	}
	switch meaning {
	case guessed.Number:
		op.Out = guessed.AsNumber(op.Out)
	case guessed.Ignored:
		op.NoOut = true
	case guessed.Fail:
		op.Outcome = history.Fail
	}
	h.Set(i, &op)
	if meaning == guessed.Info {
		nameProcesses(h)
		MakePending(h, i)
	}
	return applied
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

// keyedByField is the value of --keyed that makes the field "key" of Jepsen's events the key of their operation.
const keyedByField = "field"

// takeKeysFromField gives each operation without a key the value of its hint "key".
func takeKeysFromField(h *history.Raw) {
	for i := range h.Len() {
		op := h.Op(i)
		at := slices.IndexFunc(op.Hints, func(hint history.Hint) bool { return hint.Name == "key" })
		if at >= 0 && op.Key == "" {
			op.Key = op.Hints[at].Value.Label()
			op.Hints = slices.Delete(slices.Clone(op.Hints), at, at+1)
			h.Set(i, &op)
		}
	}
}
