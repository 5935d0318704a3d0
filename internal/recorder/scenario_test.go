package recorder

import (
	"math/rand/v2"
	"testing"
	"time"
)

// A torn total shows only to a transaction that reads several keys, beside one that writes them.
func TestTransactionsSpanKeys(t *testing.T) {
	const draws = 1000
	for _, mostKeys := range []int{1, 4} {
		r, audits, transfers := rand.New(rand.NewPCG(1, 1)), 0, 0
		for range draws {
			g := &Generator{Rand: r, keys: 1, maxKeys: mostKeys, valuesByKey: map[int][]int{}}
			keys := map[bool]map[int]bool{false: {}, true: {}} // by whether they are written
			for _, m := range g.MicroOps([]string{"r", "w", "w", "delete"}) {
				keys[m.writes()][m.First] = true
			}
			if len(keys[true]) > 1 {
				transfers++
			} else if len(keys[false]) > 1 && len(keys[true]) == 0 {
				audits++
			}
		}
		if mostKeys == 1 && audits+transfers > 0 || mostKeys > 1 && (audits < draws/12 || transfers < draws/6) {
			t.Errorf("with up to %d keys, %d of %d transactions only read several, and %d write several", mostKeys, audits, draws, transfers)
		}
	}
}

// ABA needs two calls of one goroutine while any call of another is stalled.
func TestAimReachesEveryCall(t *testing.T) {
	const at, calls = int64(time.Millisecond), 3
	for victim, want := range map[bool]int{true: calls, false: calls - 1} {
		p, held := pace{span: time.Microsecond, lastRoundCalls: calls}, map[uint64]bool{}
		for range 200 {
			p.aimInterrupt(&eventClock{start: time.Now()}, at, victim)
			if h := p.held; h.call < 1 || h.call > uint64(want) || h.until <= at != victim || h.until < at-int64(p.span) {
				t.Fatalf("victim %v: call %d is held until %d", victim, h.call, h.until)
			}
			held[p.held.call] = true
		}
		if len(held) != want {
			t.Errorf("victim %v: the calls %v were held", victim, held)
		}
	}
}
