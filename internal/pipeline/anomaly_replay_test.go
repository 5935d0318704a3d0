package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/anomaly"
	"pinyon/internal/testkit/effort"
)

// entry is a call to a counter with a log. A read has no amount.
type entry struct {
	amount, result, position int
	timedOut, tookEffect     bool
}

// counterLog returns calls in the order in which the store got them. Twice it pauses, so that a burst of additions times
// out, most of which then take effect in a row. The call at the index faulty has a fault of the given kind.
func counterLog(random *rand.Rand, length, faulty int, kind string) (calls []entry) {
	sum, position := 0, 0
	for i := range length {
		call := entry{timedOut: i%(length/3) >= length/3-8 && i < 2*length/3 && i != faulty}
		isRead := !call.timedOut && (random.IntN(3) == 0 || i == length-1)
		if i == faulty {
			isRead = kind == "wrong-result"
		}
		if call.tookEffect = !isRead && (!call.timedOut || random.IntN(8) > 0); !isRead {
			call.amount = 1 + random.IntN(1000)
		}
		if call.tookEffect {
			position++
			sum += call.amount
		}
		call.position, call.result = position, sum
		if i == faulty {
			sum += map[string]int{"lost": -call.amount, "twice": call.amount}[kind]
			call.result += 100_000
		}
		calls = append(calls, call)
	}
	return calls
}

func counterHistory(calls []entry) string {
	var ops []string
	for i, call := range calls {
		switch {
		case call.timedOut:
			ops = append(ops, fmt.Sprintf("%d add %d info", i+1, call.amount))
		case call.amount > 0:
			ops = append(ops, fmt.Sprintf("0 add %d index~%d", call.amount, call.position))
		default:
			ops = append(ops, fmt.Sprintf("0 read =%d applied~%d", call.result, call.position))
		}
	}
	return "counter linearizable applied-index:idle-writes=new: " + strings.Join(ops, "; ")
}

// The first result that a lost or repeated write changes is innocent. The write is blamed, also after bursts of timeouts,
// and in a history that is longer than the part which is replayed first.
func TestReplayBlamesThePlantedCall(t *testing.T) {
	for seed := range uint64(effort.Cases(12, 300)) {
		random := rand.New(rand.NewPCG(seed, 0))
		kind := []string{"lost", "twice", "wrong-result"}[seed%3]
		length := []int{90, 90, 90, 4500}[seed%4]
		faulty := random.IntN(length - 1)
		r, a := plant(t, counterHistory(counterLog(random, length, faulty, kind)))
		isPlanted := func(c anomaly.Cause) bool { return c.Kind == kind && c.Cases[0][0] == int64(faulty) }
		if !slices.ContainsFunc(a.Causes, isPlanted) || !strings.Contains(r.String(), "All results are explained if") {
			t.Errorf("seed %d: want the cause %s at line %d:\n%v", seed, kind, faulty+2, r)
		}
	}
}

// Under this oracle, a write occupies its position only if it changes the state, as all of these do.
func TestPendingWriteWithoutRoomDoesNotHideALoss(t *testing.T) {
	ops := []string{"0 add 7 revision~2", "2 add -7 info"}
	for i := 1; i <= 40; i++ {
		ops = append(ops, fmt.Sprintf("0 add 100 revision~%d; 1 read =%d revision~%[1]d", i+2, 100*i))
	}
	if r, a := plant(t, "counter linearizable etcd: "+strings.Join(ops, "; ")); a.Name != anomaly.LostWrite {
		t.Error(r)
	}
}

// No single change explains a bug that strikes again, so the search for such bugs takes over.
func TestRepeatedFaultIsExplainedAlongHints(t *testing.T) {
	var ops []string
	sum := 0
	for i := 1; i <= 60; i++ {
		sum += i
		if i%20 == 10 {
			sum += i
		}
		ops = append(ops, fmt.Sprintf("0 add %d index~%d; 0 read =%d applied~%d", i, i, sum, i))
	}
	r, a := plant(t, "counter linearizable applied-index: "+strings.Join(ops, "; "))
	if a.Name != anomaly.AppliedTwice || len(a.Causes) != 1 || len(a.Causes[0].Cases) != 3 {
		t.Error(r)
	}
}
