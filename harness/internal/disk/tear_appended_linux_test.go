package disk

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestAppendedPiecesSurviveOnlyAsAPrefix(t *testing.T) {
	pieces := slices.Repeat([]piece{{appended: true}}, 4)
	rng := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		survives := chooseSurvivors(Reordered, pieces, rng)
		if lost := slices.Index(survives, false); lost >= 0 && slices.Contains(survives[lost:], true) {
			t.Fatalf("a piece survives after a lost one: %v", survives)
		}
	}
}
