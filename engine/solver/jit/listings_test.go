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
	"pinyon/engine/solver/jit"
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

// Some bookings overlap a listing that has seen none of them. Each new value names the two guests that the listing shows
// on either side of the seat's name, so the words of the listing speak for the new value, and against the right one.
func TestMisleadingWordsOfAListingCostNoFurtherRound(t *testing.T) {
	const seats, overlapping, maxSteps = 40, 12, 100_000 // with fewer seats, the read would be no listing
	h := &history.Of[seatCall, string]{}
	add := func(call seatCall, out string, start, end int) {
		h.Ops = append(h.Ops, history.Op[seatCall, string]{
			Process: len(h.Ops), F: call.Op, In: call, Out: out, Invoke: int64(start), Return: int64(end),
		})
	}
	seat := func(i int) string { return fmt.Sprintf("s%02d", i) }
	guests := map[string]string{}
	for i := range seats {
		guests[seat(i)] = fmt.Sprint("g", i)
		add(seatCall{Op: "book", Seat: seat(i), Guest: guests[seat(i)]}, "", 2*i, 2*i+1)
	}
	for i := 1; i < 2*overlapping; i += 2 {
		couple := guests[seat(i-1)] + " and " + guests[seat(i)]
		add(seatCall{Op: "book", Seat: seat(i), Guest: couple}, guests[seat(i)], 100, 300)
	}
	add(seatCall{Op: "list"}, listSeats("list", guests), 150, 200)

	product := jit.NewProduct(newProductCase(t, h, seatsModel()).Problem)
	got := product.Decide(func() bool { return product.Steps() > maxSteps })
	// The first round leaves the listing out, and the second must place it.
	if want := 2 * len(h.Ops); got != spec.Consistent || product.Progress() > want {
		t.Errorf("got %v after %d ends of operations, want a pass after %d", got, product.Progress(), want)
	}
}
