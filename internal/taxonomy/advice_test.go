package taxonomy_test

import (
	"slices"
	"testing"

	"pinyon/internal/taxonomy"
)

func TestAdviceIsReplacedAfterTheListHasChanged(t *testing.T) {
	kinds := taxonomy.KindsOf([]taxonomy.Advice{
		{Kind: taxonomy.TryMoreReads, Text: "read more"},
		{Text: "other"},
		{Kind: taxonomy.MissingWrite, Text: "a write?"},
	})
	for _, c := range []struct {
		kind       taxonomy.AdviceKind
		text       string
		have, want []string
	}{
		{taxonomy.MissingWrite, "new", []string{"a write?", "added"}, []string{"new", "added"}},
		{taxonomy.MissingWrite, "", []string{"other", "a write?"}, []string{"other"}},
		{taxonomy.TryMoreReads, "", []string{"other"}, []string{"other"}},
		{taxonomy.TrySingleClient, "new", []string{"other"}, []string{"other"}},
	} {
		if got := taxonomy.ReplaceAdvice(kinds, slices.Clone(c.have), c.kind, c.text); !slices.Equal(got, c.want) {
			t.Errorf("got %q for %+v", got, c)
		}
	}
}
