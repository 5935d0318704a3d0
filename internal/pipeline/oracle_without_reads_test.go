package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

func TestSessionGuaranteesOfALogWithoutReads(t *testing.T) {
	const appends = `{"pinyon":"history","version":1,"model":"log"}
{"process":0,"f":"append","in":"a","out":0,"invoke":1,"return":2,"outcome":"ok","hints":{"index":1}}
{"process":1,"f":"append","in":"b","out":1,"invoke":3,"return":4,"outcome":"ok","hints":{"index":2}}
{"process":2,"f":"append","in":"c","out":2,"invoke":5,"return":6,"outcome":"ok","hints":{"index":3}}
{"process":3,"f":"append","in":"d","out":%d,"invoke":7,"return":8,"outcome":"ok","hints":{"index":4}}
`
	for _, level := range []string{"session", "read-your-writes", "monotonic-reads", "monotonic-writes"} {
		for offset, want := range map[int]pinyon.Kind{2: pinyon.Violation, 3: pinyon.Consistent} {
			r, err := checkFileAllowing(t.Context(), "-", pinyon.Options{
				Stdin:   strings.NewReader(fmt.Sprintf(appends, offset)),
				Level:   level,
				Oracles: []string{"applied-index:reads=exact"},
			})
			if err != nil || r.Kind != want {
				t.Errorf("%s, last offset %d: got %v, %v; want %v", level, offset, r, err, want)
			}
		}
	}
}
