package laws

// This file extends the law to histories with hints, in which a repeated write leaves a free position in the log.

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

const seqOracle = "oracle: seq\nversion: 1\nfields: {seq: int}\norder_by: seq\nties: write_before_read\n"

func precedesInLog(a, b tankOp) bool {
	return a.seq < b.seq || a.seq > 0 && a.seq == b.seq && !a.isRead() && b.isRead()
}

// retriedFill is the index of the fill that runRetryingTank repeats.
const retriedFill = 4

// runRetryingTank returns a history in which one fill is applied again after delay further calls. Unless delay is 0,
// that fill times out.
func runRetryingTank(seed uint64, delay int) (ops []tankOp) {
	r := rand.New(rand.NewPCG(seed, 4))
	var level, seq int
	for i := range retriedFill + delay + 12 {
		op := tankOp{call: 30 + 10*i - r.IntN(25), ret: 31 + 10*i + r.IntN(25), outcome: "ok"}
		op.op = []string{"fill", "level", "drain", "level"}[i%4]
		if !op.isRead() {
			op.amount = 1 + r.IntN(map[string]int{"fill": 1000, "drain": level}[op.op])
			seq++
		}
		op.seq = seq
		level, op.result = applyToTank(level, op.tankCall)
		if i == retriedFill && delay > 0 {
			op.outcome = "info"
		}
		ops = append(ops, op)
		if i == retriedFill+delay {
			level += ops[retriedFill].amount
			seq++
		}
	}
	return ops
}

func TestARepeatedWriteAtAFreePositionIsListedFirst(t *testing.T) {
	effort.Slow(t)
	oracles := []string{writeYAML(t, seqOracle), writeYAML(t, seqOracle+"positions: own\n")}
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		for i := range max(8, *histories/2) {
			o.Oracles = []string{oracles[i/4%2]}
			ops := runRetryingTank(*firstSeed+uint64(i), []int{0, 15, 30, 81}[i%4])
			a, r := explainTank(t, ops, o)
			confirmCauses(t, ops, a, r, isYAML(o))
			if len(a.Causes) == 0 || a.Causes[0].Kind != "twice" || !slices.Equal(a.Causes[0].Ops, []int64{retriedFill}) {
				t.Fatalf("the repeat of line %d is not listed first:\n%v\n%s", retriedFill+2, r, tankHistory(ops))
			}
		}
	})
}
