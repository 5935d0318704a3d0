package views_test

import (
	"flag"
	"math/rand/v2"
	"strconv"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

var sessionsN = flag.Int("sessions.n", 1000, "histories for TestManySessions")

// shortSessions is a history of two registers, whose few clients often start a new
// session, and read any of the last few values. Its times say little. Values repeat in
// some of the shorter ones. With byClient, a session instead goes on after each of its many timeouts.
func shortSessions(t *testing.T, rng *rand.Rand, n int, byClient bool) *spec.Subject {
	distinct := int64(n + 1)
	if n <= 10 && rng.IntN(2) == 0 {
		distinct = 2 + rng.Int64N(2)
	}
	h := &history.Of[models.RegisterIn, history.Value]{}
	clients, written, next := []int{0, 1, 2}, [2][]int64{{0}, {0}}, 3
	behind, skew := 2+rng.IntN(4), make([]int64, n+3)
	for i := range int64(n) {
		client, key := rng.IntN(3), rng.IntN(5)/4
		process := clients[client]
		op := history.Op[models.RegisterIn, history.Value]{Process: process, Key: strconv.Itoa(key), F: "read", In: models.RegisterIn{F: "read"}, Invoke: 2*i + skew[process], Return: 2*i + skew[process] + 1}
		if values := written[key]; rng.IntN(2) == 0 {
			op.Out = history.Int(values[max(0, len(values)-1-rng.IntN(behind))])
		} else {
			op.F, op.In, written[key] = "write", models.Write(history.Int((i+1)%distinct)), append(values, (i+1)%distinct)
		}
		if byClient && rng.IntN(2) == 0 {
			op.Outcome = history.Info
			h.Header.Sessions = history.SessionsByClient
			if err := h.SetClient(next, history.Int(int64(client))); err != nil {
				t.Fatal(err)
			}
			clients[client] = next
			next++
		} else if !byClient && rng.IntN(4) == 0 {
			if clients[client], skew[next], next = next, rng.Int64N(12), next+1; rng.IntN(2) == 0 {
				op.Outcome, op.Return = history.Info, history.Never
			}
		}
		h.Ops = append(h.Ops, op)
	}
	s, err := spec.Erase(h, models.Register(history.Int(0)))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestManySessions: sessions that share slots, and processes that share an order, change no
// verdict. The reference decides the small histories, and the verifier checks all evidence.
func TestManySessions(t *testing.T) {
	effort.Slow(t)
	counts := map[string]*[2]int{}
	for i := range 2 * *sessionsN {
		byClient := i >= *sessionsN
		rng := rand.New(rand.NewPCG(*evidenceSeed, uint64(i)))
		s, l := shortSessions(t, rng, 6+rng.IntN(1+[...]int{0, 4, 80, 80}[rng.IntN(4)]), byClient), levels[i%4]
		p, restore := problem(s), views.SetFewSessions(0)
		p.Mute = true
		got, err := l.decide(p)
		restore()
		want, _ := l.decide(p)
		if s.View.N <= brute.MaxViewOps {
			if allowed, _ := brute.DecideViews(s, l.name); allowed == (want.Kind == spec.Violation) {
				t.Fatalf("history %d, %s: %v, but the reference allows it: %v", i, l.name, want.Kind, allowed)
			}
		}
		if err != nil || got.Kind != want.Kind {
			t.Fatalf("history %d, %s: %v (%v), want %v", i, l.name, got.Kind, err, want.Kind)
		}
		if r, err := file(s, l.name, got).Check(s, nil); err != nil || r.Answer != verify.Accepted && (r.Answer != verify.NotCheckable || got.Proof.Kind != spec.ProofExhausted) {
			t.Fatalf("history %d, %s: %v is %v: %s (%v)", i, l.name, got.Kind, r.Answer, r.Reason, err)
		}
		if counts[l.name] == nil {
			counts[l.name] = &[2]int{}
		}
		counts[l.name][min(got.Kind, spec.Violation)]++
	}
	for name, n := range counts {
		if 6*min(n[0], n[1]) < max(n[0], n[1]) {
			t.Errorf("%s: %d consistent and %d violations: one verdict is rare", name, n[0], n[1])
		}
	}
}

// TestConflictHiddenByASharedSlot: the third session takes the slot of the first, so only
// the order that the second forces shows that it disagrees about x.
func TestConflictHiddenByASharedSlot(t *testing.T) {
	defer views.SetFewSessions(0)()
	s := drawn(t, "p: w x 1; w y 1\np: w x 2; r x 1; w z 1\np: r z 1; r y 1; r x 2")
	if part, err := views.CausalLevel(problem(s), views.Convergence); err != nil || part.Kind != spec.Violation {
		t.Errorf("%v (%v), want a violation", part.Kind, err)
	}
}

// TestAReadFollowsAllOwnWrites: the cycle rests on a write that is not the session's last.
func TestAReadFollowsAllOwnWrites(t *testing.T) {
	s := drawn(t, "p: w x 1; w x 2; r x 3\np: w x 3; r x 1")
	if part, err := views.SessionLevel(problem(s), views.Guarantees{ReadYourWrites: true}); err != nil || part.Kind != spec.Violation {
		t.Errorf("%v (%v), want a violation", part.Kind, err)
	}
}
