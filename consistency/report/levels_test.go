package report

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/spec"
)

func TestLevelsInSentences(t *testing.T) {
	for _, test := range []struct {
		verdict            spec.Verdict
		broken, kept, keys string
	}{
		{spec.Verdict{Level: "per-key-sequential"}, "is not per-key-sequential", "per-key-sequential", "2 keys, each per-key-sequential"},
		{spec.Verdict{Level: "snapshot-isolation"}, "violates snapshot-isolation", "snapshot-isolation holds", "snapshot-isolation holds on 2 keys"},
		{spec.Verdict{Level: "stream analysis"}, "fails the stream analysis", "the stream analysis passes", "the stream analysis passes on 2 keys"},
		{spec.Verdict{Level: "etcd-linearizable", Oracles: []string{"etcd"}},
			"is not linearizable, with oracle etcd", "linearizable, with oracle etcd", "2 keys, each linearizable, with oracle etcd"},
		{spec.Verdict{Level: "a-b-session", Oracles: []string{"a", "b"}},
			"violates session consistency, with oracles a and b", "session consistency holds, with oracles a and b", "session consistency holds on 2 keys, with oracles a and b"},
	} {
		c := claimOf(&test.verdict)
		if got, want := [...]string{c.violatedText(), c.holdsText(0), c.holdsText(2)}, [...]string{test.broken, test.kept, test.keys}; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A level that is named unasked comes with a word of explanation.
func TestGlosses(t *testing.T) {
	for _, l := range consistency.Levels() {
		_, known := glosses[l.Name]
		if !known && (consistency.IsIsolation(l.Name) || consistency.Implies("linearizable", l.Name)) {
			t.Errorf("add %s to glosses", l.Name)
		}
	}
}
