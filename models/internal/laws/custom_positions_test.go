package laws

// This file extends the law to histories with hints, in which a repeated write leaves a free position in the log.

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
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

// runRetryingTank returns a history in which one fill is applied again after delay further calls, and the positions that
// no completed write has. Unless delay is 0, that fill times out.
func runRetryingTank(seed uint64, delay int) (ops []tankOp, free []string) {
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
			free = append(free, strconv.Itoa(seq))
		}
		ops = append(ops, op)
		if i == retriedFill+delay {
			level += ops[retriedFill].amount
			seq++
			free = append(free, strconv.Itoa(seq))
		}
	}
	return ops, free
}

var freePositions = regexp.MustCompile(
	`No completed write has seq (.+?)\. At seq (\d+), (.+?)(?: and (\d+) other calls?)? may have been running\.`)

// freePositionsHold reports whether a text has the sentence on free positions, and that agrees with what the store did.
func freePositionsHold(ops []tankOp, free []string, text string) bool {
	told := freePositions.FindStringSubmatch(text)
	last := free[len(free)-1]
	if told == nil || told[2] != last || told[1] != last && told[1] != strings.Join(free, " and ") {
		return false
	}
	// The position was filled after the write before it was called, and before any operation that saw it had returned.
	seq, _ := strconv.Atoi(last)
	from := ops[slices.IndexFunc(ops, func(op tankOp) bool { return op.seq == seq-1 })].call
	cited := citedIn(told[3])
	others, _ := strconv.Atoi(told[4])
	return slices.ContainsFunc(ops, func(later tankOp) bool {
		var running []int
		for i, op := range ops {
			if !op.isRead() && overlap(op, tankOp{call: from, ret: later.ret}) {
				running = append(running, i)
			}
		}
		return (later.seq == seq || later.seq == seq+1) && len(running) == len(cited)+others &&
			!slices.ContainsFunc(cited, func(op int) bool { return !slices.Contains(running, op) })
	}) && (slices.Contains(cited, retriedFill) || others > 0 && !isPending(ops[retriedFill]))
}

func TestARepeatedWriteAtAFreePositionIsListedFirst(t *testing.T) {
	effort.Slow(t)
	oracles := []string{writeYAML(t, seqOracle), writeYAML(t, seqOracle+"positions: own\n")}
	eachTank(t, func(t *testing.T, o pinyon.Options) {
		for i := range max(8, *histories/2) {
			o.Oracles = []string{oracles[i/4%2]}
			ops, free := runRetryingTank(*firstSeed+uint64(i), []int{0, 15, 30, 81}[i%4])
			a, r := explainTank(t, ops, o)
			confirmCauses(t, ops, a, r, isYAML(o))
			if len(a.Causes) == 0 || a.Causes[0].Kind != "twice" || !slices.Equal(a.Causes[0].Ops, []int64{retriedFill}) {
				t.Fatalf("the repeat of line %d is not listed first:\n%v\n%s", retriedFill+2, r, tankHistory(ops))
			}
			if !freePositionsHold(ops, free, fmt.Sprint(a.Context)) {
				t.Fatalf("the sentence on the free positions %v is missing or untrue:\n%v\n%s", free, r, tankHistory(ops))
			}
		}
	})
}
