package checks

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/workload"
	"pinyon/internal/lostwrites"
)

// A simulated store acknowledges some writes without applying them, and leaves others pending. The ledger must find
// exactly the dropped elements of a set, and the dropped writes of a register that no applied write followed.
func TestLedgerAgainstSimulatedStore(t *testing.T) {
	for model, f := range map[string]string{"set": "add", "kv": "put", "counter": "add"} {
		work := workload.New(workload.Claim{Model: model}, workload.Settings{})
		for seed := range uint64(200) {
			rng := rand.New(rand.NewPCG(seed, 1))
			book := newTestLedger(model, true)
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
			for _, w := range book.key("k0").Acknowledged() {
				if !book.key("k0").AccountsFor(state, book.precedes)(w) {
					got++
				}
			}
			if got != want {
				t.Fatalf("%s, seed %d: %d lost writes, want %d", model, seed, got, want)
			}
		}
	}
}

func newTestLedger(model string, realTime bool) *writeBook {
	return &writeBook{retention: workload.ModelEntry(model).Traits.Retention, realTime: realTime, keys: map[string]*lostwrites.Key{}}
}

// Four transactions run one after the other, and each writes two values to one key. The first two commit, the third
// aborts, and the fourth stays pending.
func TestLedgerOfTransactions(t *testing.T) {
	n := history.Int
	for _, c := range []struct {
		name, model string
		realTime    bool
		state       history.Value
		want        int
	}{
		{"all commits", "list-append", false, history.Array(n(1), n(2), n(3), n(4)), 0},
		{"a gap", "list-append", false, history.Array(n(1), n(2), n(7), n(8)), 2},
		{"no list", "list-append", false, history.Null, 4},
		{"the last commit", "rw-register", true, n(4), 0},
		{"a pending write", "rw-register", true, n(8), 0},
		{"an earlier commit", "rw-register", true, n(2), 2},
		{"an earlier commit that may be ordered last", "rw-register", false, n(2), 0},
		{"a value from before the run", "rw-register", true, n(99), 0},
		{"no value", "rw-register", false, history.Null, 4},
	} {
		work := workload.New(workload.Claim{Model: c.model}, workload.Settings{})
		book := newTestLedger(c.model, c.realTime)
		for i, outcome := range []history.Outcome{history.OK, history.OK, history.Fail, history.Info} {
			i := int64(i)
			write := func(value int64) history.Value {
				return history.Array(history.String(work.WriteStep), workload.KeyName(0), n(value))
			}
			read := history.Array(history.String("r"), workload.KeyName(0), history.Null)
			book.add(work, history.Op[history.Value, history.Value]{F: "txn", Outcome: outcome,
				In: history.Array(write(2*i+1), read, write(2*i+2)), Invoke: 10 * i, Return: 10*i + 5})
		}
		key := book.key(workload.KeyName(0).Label())
		got := 0
		for _, w := range key.Acknowledged() {
			if !key.AccountsFor(c.state, book.precedes)(w) {
				got++
			}
		}
		if got != c.want || key.Opaque {
			t.Errorf("%s of %s: %d lost writes, want %d (opaque: %v)", c.name, c.model, got, c.want, key.Opaque)
		}
	}
}

func TestLedgerExcusesDamage(t *testing.T) {
	damage := []Fault{{Kind: faultnet.Truncate, Applied: true}}
	if !damagedBeyondClaim(damage, nil) {
		t.Error("a store is blamed for damage that it does not claim to survive")
	}
	if damagedBeyondClaim(damage, []faultnet.Kind{faultnet.Truncate}) ||
		damagedBeyondClaim([]Fault{{Kind: faultnet.Truncate}, {Kind: "power", Applied: true}}, nil) {
		t.Error("a store is excused without reason")
	}
}
