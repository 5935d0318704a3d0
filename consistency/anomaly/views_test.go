package anomaly

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// A cycle of steps is told as one, and the links that are drawn do close it.
func TestStepsCloseACycle(t *testing.T) {
	effort.Slow(t)
	gen := histgen.New(5, histgen.Options{Models: []string{"kv"}, Weak: true, MaxOps: 10})
	levels := append([]string{"session"}, viewLevels...)
	rng, told := rand.New(rand.NewPCG(5, 5)), 0
	for range *fuzzN / 4 {
		h := gen.Next()
		c, v := checkCase(t, h, levels[rng.IntN(len(levels))])
		i := slices.IndexFunc(v.Parts, func(p spec.Part) bool { return p.Kind == spec.Violation })
		if i < 0 {
			continue
		}
		a := c.Explain(t.Context(), &v.Parts[i])
		if !strings.HasPrefix(a.Conclusion, "So ") {
			continue
		}
		told++
		g := story.Graph{}
		for _, l := range a.Links {
			g[int32(l.From)] = append(g[int32(l.From)], story.Link{From: int32(l.From), To: int32(l.To)})
		}
		closes := func(l Link) bool { return l.Closes && g.Path(int32(l.To), int32(l.From)) != nil }
		if a.Name != OrderCycle || !slices.ContainsFunc(a.Links, closes) {
			t.Fatalf("%s: no link closes a cycle: %+v\n%s", c.Level.Name, a, h.Text())
		}
	}
	if told == 0 {
		t.Error("no history was told by its steps")
	}
}
