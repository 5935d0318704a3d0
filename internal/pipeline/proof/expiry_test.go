package proof_test

// This file tests proofs that rest on a limit on pending operations.

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// lateWrite returns a history in which a write times out, and is first seen by the last of many reads.
func lateWrite(header string, reads int) string {
	text := header + `{"process":0,"f":"write","in":1,"invoke":0,"outcome":"info"}` + "\n"
	for i := 1; i <= reads; i++ {
		text += fmt.Sprintf(`{"process":1,"f":"read","out":%d,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
			i/reads, 10*i, 10*i+5)
	}
	return text
}

func TestTheProofDecidesTheLimit(t *testing.T) {
	const limitedHeader = `{"pinyon":"history","version":1,"model":"cas-register","initial":0,"pending_expires":5}` + "\n"
	dir := t.TempDir()
	for _, header := range []string{casHeader, limitedHeader} {
		for _, reads := range []int{3, 100} {
			path := writeFile(t, dir, "h.jsonl", lateWrite(header, reads))
			r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{PendingExpires: -1})
			pass := proofOf(t, r)
			violation := bareClaim(t, r)
			lastOldRead := int64(10 * (reads - 1))
			for limit, passes := range map[int64]bool{0: true, lastOldRead - 1: false, lastOldRead: true} {
				pass.Rules.PendingExpires = limit
				violation.Rules.PendingExpires = limit
				answer := map[bool]verify.Answer{true: verify.Accepted, false: verify.Refused}
				wantAnswer(t, dir, path, pass, answer[passes])
				wantAnswer(t, dir, path, violation, answer[!passes])
			}
			r, _ = pinyon.CheckFile(t.Context(), path, pinyon.Options{PendingExpires: time.Second})
			if got := proofOf(t, r).Rules.PendingExpires; got != int64(time.Second) {
				t.Errorf("the proof has the limit %d, want a second", got)
			}
		}
	}
}

// The first dequeue expires before the element arrives, but the second one explains why the queue is empty.
func TestCounterexampleNeedsTheRemovalThatExpiresLater(t *testing.T) {
	dir := t.TempDir()
	path := writeFile(t, dir, "h.jsonl", `{"pinyon":"history","version":1,"model":"queue","pending_expires":5}
{"id":1,"process":1,"f":"dequeue","invoke":0,"outcome":"info"}
{"id":2,"process":2,"f":"enqueue","in":1,"invoke":10,"return":11,"outcome":"ok"}
{"id":3,"process":3,"f":"dequeue","invoke":20,"outcome":"info"}
{"id":4,"process":4,"f":"dequeue","out":null,"invoke":30,"return":31,"outcome":"ok"}
`)
	r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{})
	forged := bareClaim(t, r)
	forged.Parts[0] = verify.FilePart{Verdict: forged.Verdict, Core: []int64{1, 2, 4}}
	wantAnswer(t, dir, path, forged, verify.Refused)
}

func TestEveryLevelAgreesWithItsDefinitionUnderALimit(t *testing.T) {
	effort.Slow(t)
	dir := t.TempDir()
	r := rand.New(rand.NewPCG(8, 0))
	for _, level := range everyLevel(t) {
		t.Run(level, func(t *testing.T) {
			for range *proofRuns {
				path := writeFile(t, dir, "h.jsonl", withEarlyTimeouts(r))
				verifyBothWays(t, dir, path, pinyon.Options{Level: level, PendingExpires: time.Second, NoAdvice: true})
			}
		})
	}
}

// withEarlyTimeouts returns a history in which two writes time out, and later reads return any value written so far.
func withEarlyTimeouts(r *rand.Rand) string {
	text := casHeader
	written := 0
	for i := range 5 + r.IntN(4) {
		call := time.Duration(i) * time.Second
		ret := call + time.Duration(1+r.IntN(3))*time.Second/2
		fields := fmt.Sprintf(`"process":%d,"outcome":"ok","return":%d,`, 2+i%2, ret)
		if i < 2 {
			fields = fmt.Sprintf(`"process":%d,"outcome":"info",`, i)
		}
		if i < 2 || r.IntN(2) == 0 {
			written++
			fields += fmt.Sprintf(`"f":"write","in":%d`, written)
		} else {
			fields += fmt.Sprintf(`"f":"read","out":%d`, r.IntN(written+1))
		}
		text += fmt.Sprintf(`{"node":"n","invoke":%d,%s}`+"\n", call, fields)
	}
	return text
}
