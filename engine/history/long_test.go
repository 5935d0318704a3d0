package history_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
)

func TestAppendedStringEqualsTheWholeOne(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"", "a", `"`, `\`, "\n", "é", strings.Repeat("b", 100), strings.Repeat("c", 4090)}
	for range 20 {
		whole := ""
		appended := history.String("")
		for range 60 {
			piece := pieces[random.IntN(len(pieces))]
			whole += piece
			appended, _ = appended.Append(piece)
			text, _ := appended.Str()
			parsed, err := history.ParseValue(appended.Text())
			if appended != history.String(whole) || text != whole || parsed != appended {
				t.Fatalf("the strings differ at %d bytes, after %q (%v)", len(whole), piece, err)
			}
		}
	}
	if _, ok := history.Keyword("a").Append("b"); ok {
		t.Error("a keyword was taken for a string")
	}
}

// One of the lengths puts the closing quote alone into the last piece.
func TestAppendAtTheEndOfAPiece(t *testing.T) {
	for length := 4090; length < 4100; length++ {
		start := strings.Repeat("a", length)
		if got, _ := history.String(start).Append("b"); got != history.String(start+"b") {
			t.Errorf("the strings differ after %d bytes", length)
		}
	}
}
