package consistency_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/testkit/histgen"
)

// Where lines decide the order, a deadline and the moved call of a read may lie between the same two lines.
func TestDeadlinesEqualDefinitionByLines(t *testing.T) {
	names := []string{"max-staleness:2ns", "bounded-staleness:t=1ns", "prefix-staleness:t=3ns", mixedReads}
	names = append(names, mixedPromises)
	cases := histgen.New(2, histgen.Options{Lines: true})
	rng := rand.New(rand.NewPCG(2, 2))
	edgesToReads := 0
	for n := 0; n < 1000; {
		c := cases.Next()
		s, err := c.Subject()
		if err != nil || s.View.Order != history.ByLine {
			continue
		}
		n++
		v := s.View
		v.PendingExpires = 1 + rng.Int64N(4)
		level, definition := lateLevel(t, names[n%len(names)], 1)
		want, err := definition.Order(v, nil)
		if err != nil {
			t.Fatal(err)
		}
		sources, err := order.Expiry(v, time.Duration(v.PendingExpires), level.Order)
		if err != nil {
			t.Fatal(err)
		}
		for a := range int32(v.N) {
			for b := range int32(v.N) {
				got := slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(a, b) })
				if v.Expires(a) && a != b && got != want.Has(a, b) {
					t.Fatalf("%s, limit %d: %d precedes %d: got %v\n%s", level.Name, v.PendingExpires, a, b, got, c.Text())
				}
				if got && v.Read[b] {
					edgesToReads++
				}
			}
		}
	}
	if edgesToReads < 20 {
		t.Errorf("only %d deadlines precede a read", edgesToReads)
	}
}
