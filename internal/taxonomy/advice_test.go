package taxonomy

import (
	"slices"
	"testing"
)

func TestAdviceIsReplacedAfterTheListHasChanged(t *testing.T) {
	kinds := KindsOf([]Advice{{TryMoreReads, "read more"}, {0, "other"}, {MissingWrite, "a write?"}})
	for _, c := range []struct {
		kind       AdviceKind
		text       string
		have, want []string
	}{
		{MissingWrite, "new", []string{"a write?", "added"}, []string{"new", "added"}},
		{MissingWrite, "", []string{"other", "a write?"}, []string{"other"}},
		{TryMoreReads, "", []string{"other"}, []string{"other"}},
		{TrySingleClient, "new", []string{"other"}, []string{"other"}},
	} {
		if got := ReplaceAdvice(kinds, slices.Clone(c.have), c.kind, c.text); !slices.Equal(got, c.want) {
			t.Errorf("got %q for %+v", got, c)
		}
	}
}
