package txn_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/internal/testkit/effort"
)

// example is a file of testdata/isolation.
type example struct{ path, text, title, holds string }

func (e example) model() string {
	if strings.Contains(e.text, ":scan") {
		return "rw-register"
	}
	return "list-append"
}

func examples(t *testing.T) (list []example) {
	paths, _ := filepath.Glob("../../../testdata/isolation/*.edn")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(string(text), "\n")
		list = append(list, example{path, string(text), strings.TrimPrefix(lines[0], "; anomaly: "), strings.TrimPrefix(lines[1], "; holds: ")})
	}
	if list == nil {
		t.Fatal("no examples")
	}
	return list
}

func TestExamples(t *testing.T) {
	for _, e := range examples(t) {
		r := check(t, e.text, pinyon.Options{Model: e.model(), Level: "all"})
		rungs := r.Report.Ladder.Rungs
		for i, l := range txn.Levels {
			want := slices.ContainsFunc(strings.Fields(e.holds), func(name string) bool { return name != "none" && txn.LevelNamed(name).Implies(l) })
			if rung := rungs[len(rungs)-len(txn.Levels)+i]; rung.Level != l.Name || (rung.Kind == pinyon.Consistent) != want {
				t.Errorf("%s: %+v; want %s to hold: %v", e.path, rung, l.Name, want)
			}
		}
	}
}

// TestPlanted hides each example in the middle of 10,000 transactions. It must be named,
// counted once, and shown with its own transactions only.
func TestPlanted(t *testing.T) {
	effort.Slow(t)
	const n = 11_500 // of which busy clients skip some
	correct := store{model: "list-append", strength: txn.Serializable, txns: n, keys: 10}.run()
	for _, e := range examples(t) {
		raw := check(t, e.text, pinyon.Options{Model: e.model()}).Report.Raw
		text := correct
		if e.model() == "rw-register" {
			text = store{model: e.model(), strength: txn.Serializable, txns: n, keys: 1000, readFirst: true}.run()
		}
		for i := range raw.Len() {
			op, at := raw.Op(i), raw.Origins[i]
			result := `"outcome":"fail"`
			if op.Outcome == history.OK {
				result = `"outcome":"ok","out":` + op.Out.Text()
			}
			text += fmt.Sprintf(`{"process":"planted%d","f":"txn","in":%s,"invoke":%d,"return":%d,%s}`+"\n", op.Process, op.In.Text(), n+at.Line, n+at.DoneLine, result)
		}
		in := check(t, text, pinyon.Options{Anomalies: true}).Report
		a := in.Anomaly(in.FirstViolation())
		switch {
		case in.Subject.View.N < 10_000:
			t.Fatalf("only %d transactions", in.Subject.View.N)
		case a == nil && e.title == "none":
		case a == nil || !strings.HasPrefix(a.Title, e.title) || len(a.Ops) != raw.Len():
			t.Errorf("%s: %+v", e.path, a)
		case len(in.Census.Classes) != 1 || len(in.Census.Classes[0].Cases) != 1 || in.Census.Classes[0].Name != string(a.Name):
			t.Errorf("%s: %+v", e.path, in.Census)
		}
	}
}
