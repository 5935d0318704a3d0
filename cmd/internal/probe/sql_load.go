package probe

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
)

// This file generates the random load of the SQL suite: short transactions from several clients on a few keys. It
// can find anomalies that no fixed scenario provokes. Transactions are written as moves, such as "r x" (read x) or
// "w x 11" (write 11 to x), which stepsOf turns into the adapter's steps.

// In each round of the load, loadClients clients run loadTransactions transactions each, on new keys.
const (
	loadClients      = 6
	loadTransactions = 4
)

// A workload says what the transactions work on: lists that grow, or rows that are overwritten.
type workload struct {
	model string // Pinyon's model for checking them
	write string // the name of the step that writes
}

var (
	onLists = workload{"list-append", "append"}
	onRows  = workload{"rw-register", "w"}
)

// beginInput returns the input of the adapter's operation "begin": the isolation level and the model, and any more
// names and values.
func (s *isolationTest) beginInput(w workload, more ...any) history.Value {
	return jsonObject(append([]any{"isolation", history.String(s.Name), "model", history.String(w.model)}, more...)...)
}

// transact runs a whole transaction in one request to the adapter, and records it.
func (s *isolationTest) transact(c *client, w workload, steps []history.Value) timedResult {
	// The history calls the operation "txn", and the adapter "transact". end records the result.
	end := c.recordCall(harness.Operation{F: "txn", In: history.Array(steps...)})
	return end(c.doUnrecorded(harness.Operation{F: "transact", In: s.beginInput(w, "steps", history.Array(steps...))}))
}

// load records random transactions for about the given time, and returns the closed trial. A transaction that
// commits, and overlaps a transaction of the next client, counts as one chance.
func (s *isolationTest) load(ctx context.Context, w workload, duration time.Duration) *trial {
	t := s.trial(s.rowName+"-"+w.model, w.model)
	defer t.close()
	t.rounds(ctx, duration, func(int) (tested int) {
		prefix := fmt.Sprintf("t%s/", t.newValue().Text())
		seed := t.random.Uint64()
		var results [loadClients][loadTransactions]timedResult
		t.together(loadClients, func(i int, c *client) {
			random := rand.New(rand.NewPCG(seed, uint64(i)))
			for n := range loadTransactions {
				steps := stepsOf(prefix, t.randomMoves(random, w, i, n)...)
				results[i][n] = s.transact(c, w, steps)
			}
		})
		for i, own := range results {
			for _, a := range own {
				tested += countTrue(a.ok() && slices.ContainsFunc(results[(i+1)%loadClients][:], a.overlaps))
			}
		}
		return tested
	})
	return t
}

// randomMoves returns two to four moves for transaction n of a client. Most use the keys w, x, y and z. Workloads on
// rows also scan, insert and delete. A row is named after the client and the transaction that insert it, so it is
// inserted at most once: a database would take a deleted row that comes back for another row.
func (t *trial) randomMoves(random *rand.Rand, w workload, client, n int) (moves []string) {
	inserted := false
	for range 2 + random.IntN(3) {
		key := string("wxyz"[random.IntN(4)])
		value := t.newValue().Text()
		row := fmt.Sprintf("row%d%d", random.IntN(loadClients), random.IntN(n+1))
		choices := []string{"r " + key, w.write + " " + key + " " + value}
		if w == onRows { // "scan" reads all rows, and "scan 2" those whose values are even
			choices = append(choices, "scan", "scan 2", "delete "+row)
		}
		if w == onRows && !inserted && random.IntN(4) == 0 {
			choices = []string{fmt.Sprintf("insert row%d%d %s", client, n, value)}
			inserted = true
		}
		moves = append(moves, choices[random.IntN(len(choices))])
	}
	return moves
}
