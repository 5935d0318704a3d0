package logtext

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestShortcutsEqualThePatterns(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	pieces := []string{"a", "b", " ", " ", "\t", "\n", "\f", "\r", "\v", "\u00a0", "\xff", "'", `"`, `\`}
	for range 20_000 {
		text := ""
		for range r.IntN(7) {
			text += pieces[r.IntN(len(pieces))]
		}
		if got, want := wordsOf(text), patterns()["word"].FindAllString(text, -1); !slices.Equal(got, want) {
			t.Fatalf("%q has the words %q, want %q", text, got, want)
		}
		// A tab at the end takes the text past the shortcut.
		if got, want := singleSpaces(text)+"x ", singleSpaces(text+"x\t"); got != want {
			t.Fatalf("%q with single spaces is %q, want %q", text, got, want)
		}
	}
}
