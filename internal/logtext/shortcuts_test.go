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

func TestOnlyAWordOfItsOwnMakesASettingOfATransaction(t *testing.T) {
	for text, want := range map[string]string{
		"SET TRANSACTION READ ONLY":         "set transaction read only",
		"SET SESSION TRANSACTION READ ONLY": "set session transaction read only",
		"SET k transaction":                 "set",
		"SET k 'one transaction more'":      "set",
	} {
		if s, err := ParseStatement(text, nil); err != nil || s.Verb != want {
			t.Errorf("%s: got %q, %v; want %q", text, s.Verb, err, want)
		}
	}
}
