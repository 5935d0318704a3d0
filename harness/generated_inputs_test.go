package harness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness/adapter"
)

// Some workloads run only on real stores, so no other test shows their operations to a model. An input that the model
// refuses would make every such run end in an error.
func TestModelsAcceptWhatTheWorkloadsGenerate(t *testing.T) {
	for _, name := range Workloads() {
		claim, err := claimOf(adapter.Claim{Name: "s", Workloads: []adapter.Workload{{Name: name}}}, "")
		must(t, err)
		c := Config{Seed: 1, Target: &fakeTarget{claim: claim}}
		must(t, c.defaults())
		generator := c.newWorkload().Generator(2, "c3")
		store := &plausibleStore{rng: rand.New(rand.NewPCG(1, 0))}

		// The answers are not consistent, so every operation is recorded as pending, by a process of its own.
		recorded := bytes.NewBufferString(`{"pinyon":"history","version":1}` + "\n")
		for process := 1; process <= 300; process++ {
			op, err := generator.Next()
			must(t, err)
			generator.Observe(op, store.answer(op))
			line := map[string]any{"process": process, "f": op.F, "invoke": 2 * process, "outcome": "info"}
			if op.F == "watch" || op.F == "events" { // these need a process that lives on
				maps.Copy(line, map[string]any{"process": 0, "outcome": "ok", "return": 2*process + 1})
			}
			for field, value := range map[string]history.Value{"key": op.Key, "in": op.In} {
				if value != history.Absent {
					line[field] = json.RawMessage(value.Text())
				}
			}
			text, err := json.Marshal(line)
			must(t, err)
			fmt.Fprintf(recorded, "%s\n", text)
		}
		options := pinyon.Options{Model: claim.Model, Init: claim.Initial, Stdin: recorded}
		if _, err := pinyon.CheckFile(t.Context(), "-", options); err != nil {
			t.Errorf("workload %s: %v", name, err)
		}
	}
}
