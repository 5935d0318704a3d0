package jit_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// seatCall is a call of a service that books seats. "book" returns the earlier guest of a seat, "list" all seats with
// their guests, and "count" how many seats are taken.
type seatCall struct{ Op, Seat, Guest string }

func listSeats(op string, guests map[string]string) string {
	if op == "count" {
		return strconv.Itoa(len(guests))
	}
	items := algo.Map(algo.SortedKeys(guests), func(seat string) string { return seat + "=" + guests[seat] })
	return strings.Join(items, " ")
}

func seatsModel() spec.Model[map[string]string, seatCall, string] {
	m := spec.ApplyOnDemand(func(seats spec.Keys[string], call seatCall) string {
		if call.Op == "book" {
			earlier := seats.Get(call.Seat)
			seats.Set(call.Seat, call.Guest)
			return earlier
		}
		guests := map[string]string{}
		for seat, guest := range seats.All() {
			guests[seat] = guest
		}
		return listSeats(call.Op, guests)
	})
	m.Name = "seats"
	m.ReadOnly = func(call seatCall, _ *string) bool { return call.Op != "book" }
	return m
}

// crowdedSeats returns a linearizable history with so many clients that no listing can join their factors.
func crowdedSeats(seed uint64, listing string) *history.Of[seatCall, string] {
	const calls, clients, seats, callsPerListing, maxDuration = 600, 40, 400, 50, 1000
	random := rand.New(rand.NewPCG(seed, 3))
	h := &history.Of[seatCall, string]{}
	var free [clients]int64
	var moments []int64
	for i := range calls {
		call := seatCall{Op: "book", Seat: fmt.Sprint("s", random.IntN(seats)), Guest: fmt.Sprint("g", i)}
		if i%callsPerListing == callsPerListing-1 {
			call = seatCall{Op: listing}
		}
		client := slices.Index(free[:], slices.Min(free[:]))
		start := free[client] + 1
		free[client] = start + 1 + random.Int64N(maxDuration)
		h.Ops = append(h.Ops, history.Op[seatCall, string]{
			Process: client, F: call.Op, In: call, Invoke: start, Return: free[client],
		})
		moments = append(moments, start+random.Int64N(free[client]-start))
	}
	byMoment := algo.Identity(calls)
	slices.SortStableFunc(byMoment, func(a, b int32) int { return cmp.Compare(moments[a], moments[b]) })
	guests := map[string]string{}
	for _, i := range byMoment {
		op := &h.Ops[i]
		if op.In.Op == "book" {
			op.Out = guests[op.In.Seat]
			guests[op.In.Seat] = op.In.Guest
		} else {
			op.Out = listSeats(listing, guests)
		}
	}
	return h
}

func TestListingsOfManyClientsPassWithLittleWork(t *testing.T) {
	effort.Slow(t)
	const maxStepsPerCall = 50
	for _, listing := range []string{"list", "count"} {
		for seed := range uint64(6) {
			h := crowdedSeats(seed, listing)
			got := newProductCase(t, h, seatsModel()).decide(t, maxStepsPerCall*int64(len(h.Ops)), never)
			if got != spec.Consistent {
				t.Errorf("%s, seed %d: got %v", listing, seed, got)
			}
		}
	}
}

// One listing needs far more rows than the memory allows, and fits nowhere. That must not hide the violation of a later
// one, which overlaps nothing.
func TestViolationThatOnlyAListingShows(t *testing.T) {
	effort.Slow(t)
	h := crowdedSeats(0, "list")
	crowded := slices.IndexFunc(h.Ops, func(op history.Op[seatCall, string]) bool { return op.F == "list" })
	h.Ops[crowded].Out += " s999=nobody"
	const afterAll = 1 << 30
	h.Ops = append(h.Ops, history.Op[seatCall, string]{
		F: "count", In: seatCall{Op: "count"}, Out: "1", Invoke: afterAll, Return: afterAll + 1,
	})
	if got := newProductCase(t, h, seatsModel()).decide(t, 50*int64(len(h.Ops)), never); got != spec.Violation {
		t.Errorf("got %v", got)
	}
}
