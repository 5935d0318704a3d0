package laws

// This file has the law that the user can state what any result of any operation means, or that it means nothing.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	guessed "pinyon/internal/reading"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// withCodes returns h with a code in place of each result, and the statements that say what the codes mean.
func withCodes(h *simulated.History) (coded *simulated.History, answers string) {
	other := *h
	other.Ops = slices.Clone(h.Ops)
	var statements []string
	for i, op := range other.Ops {
		if op.Outcome == history.OK && op.Out != "" {
			other.Ops[i].Out = fmt.Sprintf(`"code%d"`, i)
			statements = append(statements, fmt.Sprintf("%s:code%d=%s", guessed.Quote(op.F), i, op.Out))
		}
	}
	return &other, strings.Join(statements, ",")
}

func TestEveryResultCanBeStated(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h := x.mixed()
		want := x.check(h, "")
		if want == nil {
			return
		}
		coded, answers := withCodes(h)
		// The answers cover all results, including those that the model does not check.
		got, err := checkText(coded.String(), pinyon.Options{Answers: answers, Allow: []string{"answer-unused"}})
		if err != nil || got.Kind != want.Kind {
			x.fail(coded, "with --answer %s: want %v, got %v", answers, want.Kind, got)
		}
	}, nil)
}

func TestEveryResultCanBeIgnored(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h := x.correct()
		f := h.Ops[int(x.seed)%len(h.Ops)].F
		garbled := *h
		garbled.Ops = slices.Clone(h.Ops)
		for i, op := range garbled.Ops {
			if op.F == f && op.Outcome == history.OK {
				garbled.Ops[i].Out = `"noise"`
			}
		}
		// A call without a result counts as a success, which may be wrong. So a model may ask for the result, but it
		// must not see the one that is ignored.
		_, err := checkText(garbled.String(), pinyon.Options{Answers: guessed.Quote(f) + ":*=ignored"})
		if err != nil && !strings.Contains(err.Error(), "is not recorded, but model") {
			x.fail(&garbled, "with the results of %s ignored: %v", f, err)
		}
		r, err := checkText(garbled.String(), pinyon.Options{Answers: guessed.Quote(f) + ":*=info"})
		// A result may also name a session or show that there are batches, and an analysis may demand that calls end.
		mayNeedResults := x.analysis || strings.HasSuffix(x.store.Name(), ",sessions")
		if err != nil || r.Kind == pinyon.Violation && !mayNeedResults {
			x.fail(&garbled, "with the outcomes of %s unknown: %v", f, r)
		}
	}, nil)
}
