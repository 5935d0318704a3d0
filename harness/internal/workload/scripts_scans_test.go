package workload

import (
	"testing"

	"pinyon/engine/history"
)

// A key that came back after its deletion would be another row to a database.
func TestScansNeverReviveAKey(t *testing.T) {
	w := New(Claim{Workload: "scans", Model: "rw-register"}, Settings{Seed: 1, Mix: Mix{{"txn", 1}}, Keys: 2, Values: 3})
	clients := []*Generator{w.Generator(0, "c1"), w.Generator(1, "c2")}
	uses, counts := map[history.Value]map[string]int{}, map[string]int{}
	for i := range 2000 {
		op, _ := clients[i%2].Next()
		steps, _ := op.In.Elems()
		for _, step := range steps {
			parts, _ := step.Elems()
			f, key := parts[0].Label(), parts[1]
			if counts[f]++; uses[key] == nil {
				uses[key] = map[string]int{}
			}
			if uses[key][f]++; uses[key]["insert"] > 1 || uses[key]["w"] > 0 && uses[key]["insert"]+uses[key]["delete"] > 0 {
				t.Fatalf("%s: %v", key.Text(), uses[key])
			}
			if f == "insert" { // the other client finds it
				clients[1-i%2].script.observe(op, Result{Out: history.Array(stepOf("scan", history.Null, history.Array(history.Array(key, parts[2]))))})
			}
		}
	}
	for _, f := range []string{"scan", "insert", "delete", "r", "w"} {
		if counts[f] < 300 {
			t.Errorf("only %d steps are %s", counts[f], f)
		}
	}
}
