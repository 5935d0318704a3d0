package analysis_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// checkFindings runs cases of an analysis, a history (see inTurn), and a part of what is said about it: the verdict or
// "error", followed by each finding or by the message. A part that ends with "$" must be all that is said.
func checkFindings(t *testing.T, format string, cases [][3]string) {
	t.Helper()
	for _, c := range cases {
		a, _ := models.LookupAnalysis(c[0])
		h := inTurn(c[1])
		h.Format = format
		r, err := a.Run(h, models.Options{})
		said := fmt.Sprint("error: ", err)
		if err == nil {
			said = r.Kind.String()
			for _, f := range r.Findings {
				said += "; " + f.Name + ": " + f.Text
			}
		}
		if !strings.Contains(said+"$", c[2]) {
			t.Errorf("%s: %s: got %q, want %q", c[0], c[1], said, c[2])
		}
	}
}

func TestRepeatedElements(t *testing.T) {
	const redelivers = "at-least-once-queue"
	const firstCopyDone = "p enqueue x; c dequeue - x; c ack x; p enqueue x; "
	checkFindings(t, "", [][3]string{
		{redelivers, firstCopyDone + "c drain - []", `violation; lost: "x", enqueued by op 3, was never dequeued after`},
		{redelivers, firstCopyDone + "c dequeue - null", "violation; lost"},
		{redelivers, firstCopyDone + "c dequeue - x; c nack x; c dequeue - null", "violation; lost"},
		{redelivers, firstCopyDone + "c dequeue - x; c dequeue - null", "consistent; still held"},
		{redelivers, firstCopyDone + "c dequeue - x; c ack x; c drain - []", "consistent$"},
		{redelivers, firstCopyDone + `c drain - ["x"]`, "consistent$"},
		{redelivers, "p enqueue x; c dequeue - x; d dequeue - x; p enqueue x; c ack x; d ack x; c drain - []", "violation"},
		{redelivers, "p enqueue x; p enqueue x; c dequeue - x; c ack x; c drain - []", "enqueued 2 times from op 0 on"},
		{redelivers, "p enqueue x; p? enqueue x; c dequeue - x; c ack x; c drain - []", "consistent$"},
		{"total-queue", "p enqueue x; c dequeue - x; p enqueue x; c drain - []", "x, enqueued by op 2, was never dequeued after"},
		{"total-queue", "p enqueue x; c dequeue - x; c dequeue - x; p enqueue x; c drain - []", "violation"},
		{"once-queue", "p enqueue x; p enqueue y; p enqueue x; c dequeue - y; c dequeue - x; c dequeue - x", "violation; reordered"},
		{"once-queue", `p enqueue x; p enqueue y; p enqueue x; c drain - ["x","x","y"]`, "violation; reordered"},
		{"once-queue", `p enqueue x; p enqueue y; p enqueue x; c drain - ["x","y","x"]`, "consistent$"},
		{"once-queue", `p enqueue x; p enqueue y; p enqueue x; d? dequeue; c drain - ["y","x"]`, "unknown"},
	})
}

// Values that repeat must never cause a violation in a correct queue, and must not hide most violations.
func TestQueuesWithRepeatedValues(t *testing.T) {
	effort.Slow(t)
	for _, a := range []models.Analysis{onceQueue(), totalQueue(), atLeastOnceQueue()} {
		compareScan(t, a, func(t *trace) bool {
			m := runMailbox(t, a.Name == "at-least-once-queue")
			modulus := int64(2 + t.IntN(2))
			var fold func(v history.Value) history.Value
			fold = func(v history.Value) history.Value {
				if n, ok := v.Int64(); ok {
					return history.Int(n % modulus)
				}
				elements, isList := v.Elems()
				for k := range elements {
					elements[k] = fold(elements[k])
				}
				if isList {
					return history.Array(elements...)
				}
				return v
			}
			for i := range t.ops {
				t.ops[i].In = fold(t.ops[i].In)
				t.ops[i].Out = fold(t.ops[i].Out)
			}
			t.corrupt = t.corrupt || a.Name != "at-least-once-queue" && m.all("drain", m.ok) == nil && len(m.ready) > 0
			t.inexact = true
			return !t.corrupt
		})
	}
}
