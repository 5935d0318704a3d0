package recorder_test

// These tests record fixed sequences of calls, to check that a method of a client records what its documentation says.

import (
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/order"
)

func TestCacheClientDeleteRemovesItsKey(t *testing.T) {
	for deleted, want := range map[string]pinyon.Kind{
		"read": pinyon.Violation, "other": pinyon.Consistent, "absent": pinyon.Consistent,
	} {
		h := pinyon.RecordCache[string, int](t)
		c := h.Client()
		c.Set("read", 1, succeeds)
		c.Set("other", 2, succeeds)
		c.Delete(deleted, succeeds)
		c.Get("read", finds(1))
		wantVerdict(t, h, want)
	}
}

func TestRWMutexClientLockExcludesReadersUntilUnlock(t *testing.T) {
	for unlocks, want := range map[bool]pinyon.Kind{true: pinyon.Consistent, false: pinyon.Violation} {
		h := pinyon.RecordRWMutex(t)
		writer, reader := h.Client(), h.Client()
		writer.Lock(succeeds)
		if unlocks {
			writer.Unlock(succeeds)
		}
		reader.TryRLock(returns(true))
		wantVerdict(t, h, want)
	}
}

func TestRWMutexClientUnlockEndsAReadLock(t *testing.T) {
	for unlocks, want := range map[bool]pinyon.Kind{true: pinyon.Consistent, false: pinyon.Violation} {
		h := pinyon.RecordRWMutex(t)
		reader, writer := h.Client(), h.Client()
		reader.RLock(succeeds)
		if unlocks {
			reader.Unlock(succeeds)
		}
		writer.TryLock(returns(true))
		wantVerdict(t, h, want)
	}
}

func TestSemaphoreClientReleasesPermitsWhoeverTookThem(t *testing.T) {
	for released, want := range map[int64]pinyon.Kind{2: pinyon.Consistent, 1: pinyon.Violation} {
		h := pinyon.RecordSemaphore(t, 3)
		taker, giver := h.Client(), h.Client()
		taker.Acquire(3, succeeds)
		giver.Release(released, succeeds)
		taker.TryAcquire(2, returns(true))
		wantVerdict(t, h, want)
	}
}

func TestLeaseClientAcquiresOnlyAFreeLease(t *testing.T) {
	for granted, want := range map[bool]pinyon.Kind{false: pinyon.Consistent, true: pinyon.Violation} {
		h := pinyon.RecordLease(t, time.Hour)
		owner, rival := h.Client(), h.Client()
		owner.Acquire(returns(true))
		if got, err := rival.Acquire(returns(granted)); got != granted || err != nil {
			t.Errorf("Acquire returned %v and %v, but its call returned %v", got, err, granted)
		}
		owner.Release(succeeds)
		rival.Acquire(returns(true))
		wantVerdict(t, h, want)
	}
}

// absent is the argument of finds for a key that has no value.
const absent = -1

func TestStoreClientPutReplacesTheValue(t *testing.T) {
	for read, want := range map[int]pinyon.Kind{2: pinyon.Consistent, 1: pinyon.Violation, absent: pinyon.Violation} {
		h := pinyon.RecordStore[string, int](t)
		c := h.Client()
		c.Put("a", 1, succeeds)
		c.Put("a", 2, succeeds)
		c.Put("b", 3, succeeds)
		c.Get("a", finds(read))
		wantVerdict(t, h, want)
	}
}

func TestTxnClientGetSeesTheTransactionsOwnWrites(t *testing.T) {
	for _, c := range []struct {
		name  string
		reads [3]int // at the start, after the Put, and after the Delete
		want  pinyon.Kind
	}{
		{"correct", [3]int{1, 2, absent}, pinyon.Consistent},
		{"misses a committed value", [3]int{absent, 2, absent}, pinyon.Violation},
		{"misses its own put", [3]int{1, 1, absent}, pinyon.Violation},
		{"misses its own delete", [3]int{1, 2, 2}, pinyon.Violation},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := pinyon.RecordStore[string, int](t)
			client := h.Client()
			client.Put("a", 1, succeeds)
			tx, _ := client.Begin(succeeds)
			tx.Get("a", finds(c.reads[0]))
			tx.Put("a", 2, succeeds)
			if value, ok, err := tx.Get("a", finds(c.reads[1])); value != c.reads[1] || !ok || err != nil {
				t.Errorf("Get returned %v, %v and %v, but its call found %v", value, ok, err, c.reads[1])
			}
			tx.Delete("a", succeeds)
			tx.Get("a", finds(c.reads[2]))
			tx.Commit(succeeds)
			wantVerdict(t, h, c.want)
		})
	}
}

// An SQL delete could have missed the row, by running before the Put.
func TestTxnClientDeleteAlwaysWrites(t *testing.T) {
	h := pinyon.RecordStore[string, int](t, pinyon.Options{Level: "read-committed"})
	client := h.Client()
	client.Put("a", 1, succeeds)
	tx, _ := client.Begin(succeeds)
	tx.Delete("a", succeeds)
	tx.Get("a", finds(1))
	tx.Commit(succeeds)
	wantVerdict(t, h, pinyon.Violation)
}

// orderedBySeq returns options with an oracle that sorts the operations by their hint "seq".
func orderedBySeq[In, Out any]() pinyon.Options {
	oracle := pinyon.NewOracle("by-seq", func(a, b pinyon.Operation[In, Out, struct{ Seq int }]) pinyon.Ordering {
		if a.Hints.Seq < b.Hints.Seq {
			return pinyon.HardBefore
		}
		return pinyon.HardAfter
	})
	return pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{oracle}}}
}

// The two additions overlap, so only their hints can contradict the order that their results show.
func TestClientHintBelongsToTheCurrentOrLatestOperation(t *testing.T) {
	for innerSeq, want := range map[int64]pinyon.Kind{1: pinyon.Consistent, 3: pinyon.Violation} {
		h := pinyon.Record(t, adder, orderedBySeq[int, int]())
		outer, inner := h.Client(), h.Client()
		outer.Do(10, func() (int, error) {
			outer.Hint("seq", 2)
			inner.Do(1, returns(1))
			inner.Hint("seq", innerSeq)
			return 11, nil
		})
		wantVerdict(t, h, want)
	}
}

// The inner call finds no value, so it comes before the outer one, which stores a value.
func TestHintOfAStoreClient(t *testing.T) {
	for innerSeq, want := range map[int64]pinyon.Kind{1: pinyon.Consistent, 3: pinyon.Violation} {
		h := pinyon.RecordStore[string, int](t, orderedBySeq[any, any]())
		outer, inner := h.Client(), h.Client()
		outer.Put("a", 1, func() error {
			outer.Hint("seq", 2)
			inner.Get("a", finds(absent))
			inner.Hint("seq", innerSeq)
			return nil
		})
		wantVerdict(t, h, want)
	}
}

func TestHintBeforeAnyOperationIsMisuse(t *testing.T) {
	text := failureOf(t, func(t pinyon.TB) { pinyon.Record(t, adder).Client().Hint("seq", 1) })
	wantText(t, text, `has no operation for the hint "seq"`)
}

func TestFaultIsInTheExplanationButLeavesTheVerdict(t *testing.T) {
	for read, want := range map[int]pinyon.Kind{1: pinyon.Consistent, 0: pinyon.Violation} {
		h := pinyon.Record(t, adder)
		c := h.Client()
		c.Do(1, returns(1))
		end := h.Fault("partition n1")
		c.Do(0, returns(read))
		end()
		wantVerdict(t, h, want)
		if r := h.Result(); want == pinyon.Violation && !strings.Contains(r.String(), "partition n1") {
			t.Errorf("the explanation does not name the fault:\n%v", r)
		}
	}
}

// The clock of a bubble moves only in Sleep, so the durations are exact but for the nanoseconds that separate events.
func TestFaultLastsUntilItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := pinyon.Record(t, adder)
		end := h.Fault("pause n1")
		h.Fault("partition n2") // never ends
		time.Sleep(time.Second)
		end()
		time.Sleep(time.Second)
		end() // changes nothing
		h.Client().Do(1, returns(1))
		got := map[string]time.Duration{}
		for _, note := range h.Result().Report.Recording.About.Notes {
			got[note.Name] = time.Duration(note.To - note.From).Round(time.Millisecond)
		}
		want := map[string]time.Duration{"pause n1": time.Second, "partition n2": 2 * time.Second}
		if !maps.Equal(got, want) {
			t.Errorf("the faults lasted %v, want %v", got, want)
		}
	})
}
