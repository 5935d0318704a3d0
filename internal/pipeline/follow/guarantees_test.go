package follow

import (
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/histgen"
)

// One client reads the new value once, among thousands of such reads by another, and much later reads again.
func TestAReadThatBindsItsClientIsNotDiscarded(t *testing.T) {
	const calls = 3000
	for lastRead, want := range map[string]spec.Kind{"2 read =1": spec.Violation, "3 read =1": spec.Consistent} {
		step := except(map[int]string{0: "0 write 1", 1: "0 write 2", 50: "2 read =2", calls - 9: lastRead}, inTurn("1 read =2"))
		var text strings.Builder
		text.WriteString(`{"pinyon":"history","version":1,"model":"register","level":"max-staleness:1s+monotonic-reads"}` + "\n")
		for n := range calls {
			text.WriteString(histgen.Shorthand(n, step(n)))
		}
		r := follow(t, pipeline.Options{}, Options{}, text.String())
		// A violation brings the last discarded lines back.
		if r.Kind != want || want == spec.Consistent && r.held > calls/3 {
			t.Errorf("%s: held %d operations: %s", lastRead, r.held, r.text)
		}
	}
}
