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
	"pinyon/consistency/anomaly"
	"pinyon/consistency/anomaly/internal/patterns"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// Each pattern gives some history a better name or a smaller core. A different wording is not enough.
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
		fields := strings.Split(line, " | ")
		if len(fields) != 3 {
			t.Fatalf("this line is not of the form PATTERN | GAIN | HISTORY: %s", line)
		}
		name, gain, example := fields[0], fields[1], fields[2]
		row := slices.Index(unneeded, name)
		if row < 0 {
			t.Fatalf("no pattern is named %q, or it has two histories", name)
		}
		unneeded = slices.Delete(unneeded, row, row+1)
		t.Run(name, func(t *testing.T) {
			with := explain(t, example)
			if again := explain(t, example); again.json != with.json {
				t.Error("the explanation varies even with the same table")
			}
			if gain == lessWork && !patterns.IsShortcut(name) {
				t.Error("only a shortcut may be there just to save work")
			}
			restore := patterns.Remove(name)
			defer restore()
			checkGain(t, gain, with, explain(t, example))
		})
	}
	for _, name := range unneeded {
		t.Errorf("no history needs the pattern %q; add one to testdata/needed.txt, or remove the pattern", name)
	}
}

// The gains of needed.txt, other than a better name.
const (
	smallerCore = "smaller core"
	lessWork    = "less work"
)

// checkGain fails unless the explanations with and without a pattern differ as gain says. needed.txt defines the gains.
func checkGain(t *testing.T, gain string, with, without explanation) {
	switch gain {
	case smallerCore:
		if with.Name != without.Name || with.Size >= without.Size {
			t.Errorf("want the same name and a smaller core; got %q of %d operations, and without the pattern %q of %d",
				with.Name, with.Size, without.Name, without.Size)
		}
	case lessWork:
		if with.json != without.json {
			t.Errorf("the pattern changes the explanation from\n%s\nto\n%s", without.json, with.json)
		}
		if 2*with.machines >= without.machines {
			t.Errorf("the explanation makes %d machines, and without the pattern only %d", with.machines, without.machines)
		}
	default:
		var right, worse string
		if _, err := fmt.Sscanf(gain, "%q instead of %q", &right, &worse); err != nil {
			t.Fatalf("unknown gain %s: %v", gain, err)
		}
		if strings.HasPrefix(worse, right) {
			t.Errorf("the title %q says all that %q does, so it is not worse", worse, right)
		}
		if with.Title != right || without.Title != worse {
			t.Errorf("got %q instead of %q; want %s", with.Title, without.Title, gain)
		}
	}
}

// explanation is the anomaly of a history, and the work that it took.
type explanation struct {
	*anomaly.Anomaly
	json string
	// machines counts the machines that were made of the model. Each check of a core makes some.
	machines int
}

// explain checks a history of needed.txt, and explains its first violation.
func explain(t *testing.T, example string) explanation {
	head, body, _ := strings.Cut(example, ": ")
	h, err := historyOf(body)
	if err != nil {
		t.Fatal(err)
	}
	o := pipeline.Options{ExactAnswers: true}
	if rest, limit, expires := strings.Cut(head, " expires="); expires {
		head = rest
		if o.PendingExpires, err = time.ParseDuration(limit); err != nil {
			t.Fatal(err)
		}
	}
	names := strings.Fields(head)
	o.Model = names[0]
	if len(names) > 1 {
		o.Level = names[1]
		o.Oracles = names[2:]
	}
	r, err := pipeline.Raw(t.Context(), h, o)
	if r.Kind != spec.Violation {
		t.Fatal(cmp.Or(err, fmt.Errorf("the verdict is %v", r.Kind)))
	}
	machines := 0
	newMachine := r.Report.Subject.Machine
	r.Report.Subject.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
		machines++
		return newMachine(ctx, v, debug)
	}
	a := r.Report.Anomaly(r.Report.FirstViolation())
	text, err := json.Marshal(a)
	if err != nil {
		t.Fatal(err)
	}
	return explanation{Anomaly: a, json: string(text), machines: machines}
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
