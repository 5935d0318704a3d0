package phrase_test

import (
	"slices"
	"testing"

	"pinyon/internal/phrase"
)

func TestClipApart(t *testing.T) {
	for _, c := range []struct {
		about       string
		width       int
		names, want []string
	}{
		{"names that stay apart are only clipped", 9,
			[]string{"n1", "n1", "a-long-name-1", "a-long-name-2"}, []string{"n1", "n1", "a-l...e-1", "a-l...e-2"}},
		{"a shared domain is dropped", 24,
			[]string{"primary", "pg-store-replica-1.pg.svc.cluster.local", "pg-store-replica-2.pg.svc.cluster.local"},
			[]string{"primary", "pg-store-replica-1...", "pg-store-replica-2..."}},
		{"a number stays whole", 12,
			[]string{"replica-110.example.com", "replica-210.example.com"}, []string{"replica-110...", "replica-210..."}},
		{"labels grow if names differ in two places", 7,
			[]string{"db-1.site.east", "db-2.site.east", "db-1.site.west", "db-2.site.west"},
			[]string{"db-1....east", "db-2....east", "db-1....west", "db-2....west"}},
		{"a difference deep inside gives numbers", 5,
			[]string{"abcdefghi2jklmnopq", "abcdefghi1jklmnopq"}, []string{"a...q #2", "a...q #1"}},
		{"or within one word", 5, []string{"ééé1ééé", "ééé2ééé"}, []string{"ééé1ééé", "ééé2ééé"}},
	} {
		labels := phrase.ClipApart(c.names, c.width, phrase.Clip, "...")
		if got := phrase.Each(c.names, func(name string) string { return labels[name] }); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.about, got, c.want)
		}
	}
}
