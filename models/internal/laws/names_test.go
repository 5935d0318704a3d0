package laws

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// neutral is a name that occurs nowhere else in a report.
const neutral = "zzyzx"

// misleading are names that suggest some kind of model.
var misleading = []string{"x-mutex", "set", "log", "queue", "watch", "semaphore", "stream", "counter", "txn-x", "x-ids", "kv", "none"}

// told is what a check of text with a model tells, and with following what Follow does.
func (x *trial) told(text string, e models.Entry, following bool) string {
	o := pinyon.Options{Definitions: pinyon.Definitions{Model: e}}
	r, err := checkText(text, o)
	if err != nil {
		return err.Error()
	}
	x.count[r.Kind.String()]++
	all := fmt.Sprintln(r.Report.Rules, remark.NoWrites.In(r.Report.Verdict.Remarks), r.Report.Verdict.Notices().Texts(), report.Summary(r.Report.Verdict))
	if r.Kind != pinyon.Violation {
		return all
	}
	if all += r.String(); following {
		all += follow(x.T, text, o).String()
	}
	return all
}

// sameButForNames checks a history with a model under a neutral name, and under others.
func (x *trial) sameButForNames(called func(name string) models.Entry, names ...string) {
	h, following := x.mixed(), x.seed%5 == 0
	if following {
		h = h.WithViolation()
	}
	want := x.told(h.String(), called(neutral), following)
	for _, name := range names {
		if got := x.told(h.String(), called(name), following); got != strings.ReplaceAll(want, neutral, name) {
			x.fail(h, "called %s:\n%s\nbut called %s:\n%s", neutral, want, name, got)
		}
	}
}

// renamed returns a built-in model or analysis under another name.
func renamed(model, name string) models.Entry {
	if a, err := models.LookupAnalysis(model); err == nil {
		a.Name = name
		return a.Entry()
	}
	e, _ := models.Lookup(model)
	bind := e.Bind
	e.Name, e.Bind = name, func(h *history.Raw, o models.Options) (*spec.Subject, error) {
		s, err := bind(h, o)
		if err == nil {
			s.Model = name
		}
		return s, err
	}
	return e
}

// goMutex is a lock as a user might write it.
func goMutex(name string) models.Entry {
	return gomodel.Entry(spec.Model[bool, string, bool]{Name: name, Step: func(held bool, f string, took *bool) (bool, bool) {
		if f == "try-acquire" {
			return true, took == nil || *took != held
		}
		return f == "acquire", held == (f == "release")
	}})
}

func TestRenamingChangesOnlyNames(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		if model := x.store.Model; x.seed < *firstSeed+uint64(*histories/4) {
			other := misleading[(int(x.seed)+len(model))%len(misleading)]
			x.sameButForNames(func(name string) models.Entry { return renamed(model, name) }, model, other)
		}
	}, func(x *trial) { x.often("violation", 5) })
}

func TestOwnModelsAreNotWhatTheyAreCalled(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		some := misleading[x.seed%3*4:][:4]
		switch {
		case x.store.Variant != "" || x.seed >= *firstSeed+uint64(*histories/4):
		case x.store.Model == "mutex":
			x.sameButForNames(goMutex, some...)
		case slices.Contains([]string{"register", "cas-register", "counter"}, x.store.Model):
			x.sameButForNames(x.fromYAML, append(slices.Clip(some), x.store.Model)...)
		}
	}, func(x *trial) {
		if len(x.count) > 0 {
			x.often("violation", 5)
		}
	})
}

// fromYAML loads the example file of the store's model, under another name.
func (x *trial) fromYAML(name string) models.Entry {
	text, err := os.ReadFile("../../../testdata/models/" + x.store.Model + ".yaml")
	if err != nil {
		x.Fatal(err)
	}
	e, err := models.Load("m.yaml", regexp.MustCompile(`(?m)^model: .*`).ReplaceAll(text, []byte("model: "+name)))
	if err != nil {
		x.Fatal(err)
	}
	return e
}
