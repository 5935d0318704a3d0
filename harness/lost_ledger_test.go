package harness

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
)

// A simulated store acknowledges some writes without applying them, and leaves others pending. The ledger must find
// exactly the dropped elements of a set, and the dropped writes of a register that no applied write followed.
func TestLedgerAgainstSimulatedStore(t *testing.T) {
	for model, f := range map[string]string{"set": "add", "kv": "put", "counter": "add"} {
		work := &workload{vocabulary: vocabularyOf(modelEntry(model))}
		for seed := range uint64(200) {
			rng := rand.New(rand.NewPCG(seed, 1))
			book := &ledger{retention: retentions[model], realTime: true, keys: map[string]*keyLedger{}}
			var applied []history.Value
			dropped, droppedLast, pendingApplied := 0, 0, 0
			lastIsPending := false
			for i := range int64(12) {
				op := history.Op[history.Value, history.Value]{F: f, Key: "k0", In: history.Int(i + 1),
					Invoke: 10 * i, Return: 10*i + 5, Outcome: history.OK}
				if model == "counter" {
					op.In = history.Int(1)
				}
				switch fate := rng.IntN(6); {
				case fate == 0 && seed%2 == 0: // odd seeds are a correct store
					dropped++
					droppedLast++
				case fate == 1:
					op.Outcome = history.Info
				default:
					lastIsPending = fate == 2
					if lastIsPending {
						op.Outcome = history.Info
						pendingApplied++
					}
					applied = append(applied, op.In)
					droppedLast = 0
				}
				book.add(work, op)
			}
			state, want := history.Array(applied...), dropped
			switch {
			case model == "counter":
				state, want = history.Int(int64(len(applied))), max(0, dropped-pendingApplied)
			case model == "kv" && applied == nil:
				state = history.Null
			case model == "kv" && lastIsPending: // it may have taken effect after all the others
				state, want = applied[len(applied)-1], 0
			case model == "kv":
				state, want = applied[len(applied)-1], droppedLast
			}
			got := 0
			for _, w := range book.key("k0").writes {
				if w.acknowledged && !book.accountsFor(book.key("k0"), state, w) {
					got++
				}
			}
			if got != want {
				t.Fatalf("%s, seed %d: %d lost writes, want %d", model, seed, got, want)
			}
		}
	}
}
