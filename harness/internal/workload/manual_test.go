package workload

import (
	"testing"

	"pinyon/internal/testkit/manual"
)

func TestManualHasWorkloads(t *testing.T) {
	table := manual.Header("workload", "[model](models.md)", "operations: input → output")
	for _, w := range workloads {
		if w.doc == "" {
			t.Errorf("the workload %s needs a doc", w.Name)
		}
		table += manual.Row(manual.Code(w.Name), manual.Code(w.Model), w.doc)
	}
	manual.Generated(t, "workloads", table)
}
