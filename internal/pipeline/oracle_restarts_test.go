package pipeline_test

// This file generates histories of a correct store whose versions start again after a delete, as etcd's do.

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// rowsOfResettingStore returns a few operations on one key, as rows for timedHistory. Some overlap, and some writes are
// pending. The seed also decides whether deletes, and reads of an absent key, report version 0 or no version.
func rowsOfResettingStore(seed uint64) (rows []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	reportsZero := map[string]bool{"delete": random.IntN(2) == 0, "get": random.IntN(2) == 0}
	value := "null"
	version := 0
	for i := range 4 + random.IntN(9) {
		f := []string{"put", "put", "get", "get", "delete"}[random.IntN(5)]
		switch f {
		case "put":
			value = fmt.Sprint(i + 1)
			version++
		case "delete":
			value = "null"
			version = 0
		}
		hints := "-"
		if version > 0 || reportsZero[f] {
			hints = fmt.Sprintf(`"version":%d`, version)
		}
		takesEffect := 100 + 10*i
		margins := []int{1, 1, 25}
		times := fmt.Sprintf("%d-", takesEffect-margins[random.IntN(3)])
		// If the put of version 1 times out, nothing may show that the versions started again (see
		// docs/reference/oracles.md).
		if f == "get" || version == 1 || random.IntN(7) > 0 {
			times += fmt.Sprint(takesEffect + margins[random.IntN(3)])
		}
		rows = append(rows, fmt.Sprintf("%s %s a %s %s", times, f, value, hints))
	}
	return rows
}

func TestStoreThatResetsVersionsIsNeverBlamed(t *testing.T) {
	effort.Slow(t)
	for seed := range uint64(effort.Cases(1000, 30000)) {
		rows := rowsOfResettingStore(seed)
		o := withOracle("key-version")
		o.Stdin = strings.NewReader(timedHistory(rows...))
		result, err := pinyon.CheckFile(t.Context(), "-", o)
		if err != nil && strings.Contains(strings.Join(rows, " "), "version") {
			t.Errorf("seed %d: %v", seed, err)
		}
		if err == nil && result.Kind == pinyon.Violation {
			t.Errorf("seed %d is a violation: %s", seed, strings.Join(rows, "; "))
		}
	}
}
