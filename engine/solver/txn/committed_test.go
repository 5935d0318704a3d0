package txn_test

// This file tests the shortcuts for long histories of plain registers: that of committed.go, and the one of Confirm.

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/internal/size"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var committedLevels = []string{"read-committed", "monotonic-atomic-view", "strong-session-read-committed"}

// With the threshold lowered, the shortcut gets histories that are small enough for the reference.
func TestCommittedAgainstReference(t *testing.T) {
	effort.Slow(t)
	alwaysStronger(t)
	allowed, forbidden := 0, 0
	for seed := range *small {
		txns, kind := isolation.Random(uint64(seed), 4+seed%2)
		if kind != isolation.Register {
			continue
		}
		text := isolation.EDN(txns)
		s := bind(t, text, modelOf[kind])
		for _, level := range committedLevels {
			v := decide(t, s, level, consistency.Options{Mute: true})
			want := isolation.Allows(txns, level)
			if v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
				t.Fatalf("seed %d, %s: %v, but the reference allows it: %v\n%s", seed, level, v.Kind, want, text)
			}
			if !want {
				forbidden++
				continue
			}
			allowed++
			if v.Kind == spec.Consistent && verified(t, s, level, v, nil).Answer != verify.Accepted {
				t.Fatalf("seed %d, %s: the order is refused\n%s", seed, level, text)
			}
		}
	}
	if 10*forbidden < allowed {
		t.Errorf("%d allowed and %d forbidden: violations are too rare", allowed, forbidden)
	}
}

// sloppyHistory returns 150 transactions that run one after the other, a few of which write very many keys. About
// one read in the history returns an older value, which may be the initial one. Half the values are strings.
func sloppyHistory(seed int) string {
	const keys, txns = 60, 150
	rng := rand.New(rand.NewPCG(uint64(seed), 46))
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"rw-register"}` + "\n")
	versions := slices.Repeat([][]string{{"null"}}, keys)
	written := 0
	for x := range txns {
		steps, readShare := 1+rng.IntN(8), 0.7
		if x%10 == 0 {
			steps, readShare = 3*keys, 0
		}
		var in, out []string
		for range steps {
			key := rng.IntN(keys)
			if rng.Float64() < readShare {
				version := len(versions[key]) - 1
				if rng.IntN(300) == 0 {
					version = rng.IntN(version + 1)
				}
				in = append(in, fmt.Sprintf(`["r",%d,null]`, key))
				out = append(out, fmt.Sprintf(`["r",%d,%s]`, key, versions[key][version]))
				continue
			}
			written++
			value := fmt.Sprint(written / 2)
			if written%2 == 0 {
				value = `"` + value + `"`
			}
			versions[key] = append(versions[key], value)
			in = append(in, fmt.Sprintf(`["w",%d,%s]`, key, value))
			out = append(out, in[len(in)-1])
		}
		fmt.Fprintf(&text, `{"process":%d,"f":"txn","outcome":"ok","invoke":%d,"return":%d,"in":[%s],"out":[%s]}`+"\n",
			rng.IntN(3), 2*x, 2*x+1, strings.Join(in, ","), strings.Join(out, ","))
	}
	return text.String()
}

// withoutShortcuts calls f with the shortcuts turned off.
func withoutShortcuts(f func()) {
	usual := size.FewTransactions
	defer func() { size.FewTransactions = usual }()
	size.FewTransactions = math.MaxInt
	f()
}

// Long transactions are beyond the reference, so the full check stands in for it.
func TestCommittedEqualsFullCheck(t *testing.T) {
	effort.Slow(t)
	const histories = 150
	passes := make([]int, len(committedLevels))
	for seed := range histories {
		s := bind(t, sloppyHistory(seed), "rw-register")
		for i, level := range committedLevels {
			got := decide(t, s, level, consistency.Options{Mute: true}).Kind
			withoutShortcuts(func() {
				if want := decide(t, s, level, consistency.Options{Mute: true}).Kind; got != want {
					t.Fatalf("seed %d, %s: %v, but the full check says %v", seed, level, got, want)
				}
			})
			if got == spec.Consistent {
				passes[i]++
			}
		}
	}
	if passes[0] <= passes[1] || passes[1] <= passes[2] || 5*passes[2] < histories {
		t.Errorf("%v of %d pass, which does not tell the levels apart", passes, histories)
	}
}

// Confirm accepts the same orders with its shortcut as without.
func TestConfirmCommittedEqualsReplay(t *testing.T) {
	effort.Slow(t)
	accepted, refused := 0, 0
	for seed := range 30 {
		s := bind(t, sloppyHistory(seed), "rw-register")
		uses := s.Transactions(t.Context(), s.View, nil)
		p := txn.Problem{Uses: uses, Strength: txn.ReadCommitted, Rules: order.NewRules(s.View)}
		for at := range 20 {
			commits := slices.Clone(s.View.Positions())
			commits[at], commits[at+1] = commits[at+1], commits[at]
			got := p.Confirm(commits)
			withoutShortcuts(func() {
				if want := p.Confirm(commits); (got == nil) != (want == nil) {
					t.Fatalf("seed %d, swap at %d: %v, but the replay says %v", seed, at, got, want)
				}
			})
			if got == nil {
				accepted++
			} else {
				refused++
			}
		}
	}
	if min(accepted, refused) < 50 {
		t.Errorf("%d accepted and %d refused: one answer is rare", accepted, refused)
	}
}
