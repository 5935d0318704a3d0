package rule

import (
	"errors"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
)

// readRuleOf reads a rule from the second line of a YAML file, in which the text starts at column 7.
func readRuleOf(t *testing.T, text string) (*Rule, error) {
	t.Helper()
	f := &strictyaml.File{Path: "o.yaml", Data: []byte("name: o\nrule: " + text + "\n"), What: "an oracle"}
	root, err := f.Parse()
	if err != nil {
		t.Fatal(err)
	}
	return Declarations{Fields: testFields, Lists: testLists}.ReadRule(f, root.Get("rule"), "a rule")
}

func TestReadRuleQuantifiesOverTheGivenLists(t *testing.T) {
	seq := func(a, b, c int64) []history.Hint {
		return []history.Hint{hint("seq", history.Array(history.Int(a), history.Int(b), history.Int(c)))}
	}
	view := two(seq(1, 1, 3), seq(2, 2, 2))
	// The list xs has the first two indexes, and replicas has all three.
	for list, want := range map[string]Tri{"xs": True, "replicas": False} {
		r, err := readRuleOf(t, `"all s in `+list+`: a.seq[s] < b.seq[s]"`)
		if err != nil {
			t.Fatal(err)
		}
		bound, err := r.Bind(view)
		if err != nil {
			t.Fatal(err)
		}
		if got := bound.Eval(0, 1); got != want {
			t.Errorf("over %s: got %v, want %v", list, got, want)
		}
	}
}

func TestReadRulePointsAtTheFaultInTheFile(t *testing.T) {
	_, err := readRuleOf(t, `"all s in ys: a.seq[s] < 1"`)
	_, isFileError := errors.AsType[*history.Error](err)
	if !isFileError || !strings.HasPrefix(err.Error(), "o.yaml:2:17: unknown list ys") {
		t.Errorf("got %T: %v", err, err)
	}
}
