package patterns_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/bench/gen"
	"pinyon/consistency/anomaly/internal/patterns"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

func TestEveryPatternIsNeeded(t *testing.T) {
	effort.Slow(t)
	text, err := os.ReadFile("testdata/needed.txt")
	if err != nil {
		t.Fatal(err)
	}
	unneeded := patterns.Names()
	for line := range strings.Lines(string(text)) {
		if line[0] == '#' || strings.TrimSpace(line) == "" {
			continue
		}
		name, example, _ := strings.Cut(line, " | ")
		row := slices.Index(unneeded, name)
		if row < 0 {
			t.Fatalf("no pattern is named %q, or it has two histories", name)
		}
		unneeded = slices.Delete(unneeded, row, row+1)
		with, work, errWith := explain(t.Context(), example)
		restore := patterns.Remove(name)
		without, workWithout, errWithout := explain(t.Context(), example)
		restore()
		if again, _, _ := explain(t.Context(), example); again != with {
			t.Errorf("%s: the explanation varies even with the same table", name)
		}
		savesWork := patterns.IsShortcut(name) && 2*work < workWithout
		if err := cmp.Or(errWith, errWithout); err != nil {
			t.Errorf("%s: %v", name, err)
		} else if with == without && !savesWork {
			t.Errorf("%s: its history is explained just the same without it:\n%s", name, with)
		}
	}
	for _, name := range unneeded {
		t.Errorf("no history needs the pattern %q; add one to testdata/needed.txt, or remove the pattern", name)
	}
}

// explain returns the anomaly of an example of needed.txt, as JSON, and how many machines the explanation made of
// the model. Each check of a core makes some.
func explain(ctx context.Context, example string) (anomaly string, machines int, err error) {
	head, body, _ := strings.Cut(example, ": ")
	h, err := historyOf(body)
	if err != nil {
		return "", 0, err
	}
	o := pipeline.Options{ExactAnswers: true}
	if rest, limit, expires := strings.Cut(head, " expires="); expires {
		head = rest
		if o.PendingExpires, err = time.ParseDuration(limit); err != nil {
			return "", 0, err
		}
	}
	names := strings.Fields(head)
	o.Model = names[0]
	if len(names) > 1 {
		o.Level = names[1]
		o.Oracles = names[2:]
	}
	r, err := pipeline.Raw(ctx, h, o)
	if r.Kind != spec.Violation {
		return "", 0, cmp.Or(err, fmt.Errorf("the verdict is %v", r.Kind))
	}
	newMachine := r.Report.Subject.Machine
	r.Report.Subject.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
		machines++
		return newMachine(ctx, v, debug)
	}
	text, err := json.Marshal(r.Report.Anomaly(r.Report.FirstViolation()))
	return string(text), machines, err
}

func historyOf(text string) (*history.Raw, error) {
	if strings.HasPrefix(text, "{") {
		var shape gen.Shape
		if err := json.Unmarshal([]byte(text), &shape); err != nil {
			return nil, err
		}
		return shape.History()
	}
	lines := `{"pinyon":"history","version":1}` + "\n"
	for n, op := range strings.Split(text, ";") {
		lines += histgen.Shorthand(n, op)
	}
	return history.ReadNative("-", strings.NewReader(lines))
}
