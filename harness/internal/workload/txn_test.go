package workload

import (
	"testing"

	"pinyon/engine/history"
)

func TestTransactionWorkload(t *testing.T) {
	for model, write := range map[string]string{"list-append": "append", "rw-register": "w"} {
		w := New(Claim{Model: model}, Settings{Seed: 1, Mix: Mix{{"txn", 2}, {"read", 1}, {"write", 1}}, Keys: 3})
		g := w.Generator(0, "c1")
		writes, values, mixed := map[history.Value]int{}, map[history.Value]bool{}, 0
		for range 2000 {
			op := g.script.nextOperation(g.pick())
			steps, _ := op.In.Elems()
			kinds := map[string]int{}
			for _, s := range steps {
				part, _ := s.Elems()
				kinds[part[0].Label()]++
				if part[0].Label() != write {
					continue
				}
				if writes[part[1]]++; writes[part[1]] > writesPerKey || values[part[2]] {
					t.Fatalf("%s: %s writes a retired key or repeats a value", model, op.In.Text())
				}
				values[part[2]] = true
			}
			if op.Key != history.Absent || len(steps) == 0 || kinds["r"]+kinds[write] != len(steps) ||
				op.F == "read" && kinds[write] > 0 || op.F == "write" && kinds["r"] > 0 {
				t.Fatalf("%s: invalid %s: %s", model, op.F, op.In.Text())
			}
			mixed += len(kinds) - 1
		}
		for k := range w.KeysUsed() {
			if got, want := g.script.finalRead("txn", KeyName(k)).In.Text(), `[["r",`+KeyName(k).Text()+`,null]]`; got != want {
				t.Fatalf("%s: final read %s, want %s", model, got, want)
			}
			delete(writes, KeyName(k))
		}
		if len(writes) > 0 || mixed < 300 {
			t.Errorf("%s: %d keys have no final read; %d transactions both read and write", model, len(writes), mixed)
		}
	}
}
