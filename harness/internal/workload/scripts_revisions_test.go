package workload

import (
	"strconv"
	"testing"

	"pinyon/engine/history"
)

// drawn counts the kinds of operation that a client of a built-in workload makes at a store whose revision is 5,000.
func drawn(t *testing.T, workload string, client int) map[string]int {
	const current = 5000
	claim, mix := offered(t, strconv.Quote(workload))
	g := New(claim, Settings{Seed: 1, Mix: mix, Keys: 3, Nodes: 3}).Generator(client, "c")
	counts := map[string]int{}
	for range 3000 {
		op, err := g.Next()
		must(t, err)
		counts[op.F]++
		if revision, ok := op.In.Get("revision").Int64(); ok && revision <= current {
			counts[op.F+" in the past"]++
		} else if revision > current+1 {
			counts[op.F+" in the future"]++
		}
		for _, field := range []string{"progress", "delay_ms"} {
			if op.In.Get(field) != history.Absent {
				counts[field]++
			}
		}
		if op.F == "poll" {
			counts["poll "+op.Key.Label()]++
		}
		steps, _ := op.In.Get("then").Elems()
		written := map[history.Value]bool{}
		for _, step := range steps {
			if written[step.Get("key")] {
				t.Fatalf("etcd refuses a transaction that writes a key twice: %s", op.In.Text())
			}
			written[step.Get("key")] = step.Get("op") != history.String("range")
		}
		g.script.observe(op, Result{Outcome: history.OK, Out: history.Int(current)})
	}
	return counts
}

func TestRevisionScriptsCoverWhatClientsDo(t *testing.T) {
	for workload, kinds := range map[string][]string{
		"subscriptions": {"put", "delete", "watch in the past", "watch in the future", "progress", "delay_ms"},
		"revisions":     {"put", "delete", "txn", "read-at in the past", "events"},
	} {
		writer := drawn(t, workload, 2)
		for _, kind := range kinds {
			if writer[kind] == 0 {
				t.Errorf("%s has no %s: %v", workload, kind, writer)
			}
		}
		if n := writer["read-at in the future"]; n > 0 {
			t.Errorf("%s has %d reads of revisions that do not exist", workload, n)
		}
		subscriber := drawn(t, workload, 3)
		if subscriber["put"]+subscriber["delete"]+subscriber["txn"] > 0 || subscriber["watch"] > 15 {
			t.Errorf("a subscriber of %s writes, or keeps no watch for long: %v", workload, subscriber)
		}
	}
}

func TestEveryThirdPartitionIsLeftForTheFinalReads(t *testing.T) {
	if counts := drawn(t, "stream", 0); counts["poll k0"] == 0 || counts["poll k1"] == 0 || counts["poll k2"] > 0 {
		t.Errorf("want polls of k0 and k1 only, got %v", counts)
	}
}
