package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// checkWithTwoClocks checks the rows at bounded-staleness:k=2. Only the clock of the node n1 is exact.
func checkWithTwoClocks(t *testing.T, oracle string, rows []string) *pinyon.Result {
	o := withOracle(oracle)
	o.Level = "bounded-staleness:k=2"
	const header = `"kv","clock_error":{"n1":0,"n2":200000000}`
	return checkText(t, o, strings.Replace(timedHistory(rows...), `"kv"`, header, 1))
}

func TestHintsKeepTheOrderThatLeadsThroughARead(t *testing.T) {
	chain := []string{`1-2 put k 1 "version":1 "node":"n1"`, `1-2 put k 3 "version":3 "node":"n2","process":2`,
		`5-6 get k 1 "version":1 "node":"n1","process":2`}
	for last, want := range map[string]pinyon.Kind{
		`20-21 get k null "version":0 "node":"n1"`: pinyon.Violation,
		`20-21 get k 1 "version":1 "node":"n1"`:    pinyon.Consistent,
	} {
		if result := checkWithTwoClocks(t, "key-version", plus(chain, last)); result.Kind != want {
			t.Errorf("%s: want %v, got %s", last, want, result)
		}
	}
	toWrite := []string{chain[1], `5-6 get j null "version":0 "node":"n1","process":2`,
		`20-21 put k 2 "version":2 "node":"n1"`}
	if result := checkWithTwoClocks(t, "key-version", toWrite); result.Kind != pinyon.Violation {
		t.Errorf("want a violation for a later write with a lower version, got %s", result)
	}
}

// One process writes distinct values, so the hints say nothing new.
func TestRedundantHintsKeepTheVerdictIfSessionsChangeClocks(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		var rows []string
		version := 0
		for i := range 9 {
			f, process, value := "get", r.IntN(3), max(1, version-r.IntN(3))
			if i == 0 || r.IntN(5) < 2 {
				version++
				f, process, value = "put", 0, version
			}
			rows = append(rows, fmt.Sprintf(`%d-%d %s k %d "version":%[4]d "node":"n%d","process":%d`,
				10*i+1, 10*i+2, f, value, 1+r.IntN(2), process))
		}
		want := checkWithTwoClocks(t, "none", rows).Kind
		got := checkWithTwoClocks(t, "key-version:idle-writes=new", rows)
		if want != pinyon.Vacuous && got.Kind != want {
			t.Fatalf("%q: want %v, got %s", rows, want, got)
		}
	}
}
