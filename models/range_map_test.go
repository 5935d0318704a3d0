package models

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// randomCuts returns sorted positions from 0 to noEnd, some adjacent and some far apart.
func randomCuts(random *rand.Rand) []int64 {
	cuts := []int64{0, noEnd - 1, noEnd}
	for range 8 {
		pos := random.Int64N(noEnd-32) >> random.IntN(63)
		cuts = append(cuts, pos, pos+1, pos|15, pos|15+1)
	}
	slices.Sort(cuts)
	return slices.Compact(cuts)
}

// The reference is a slice with the value between each cut and the next.
func TestRangeMapAgreesWithASlice(t *testing.T) {
	type run struct {
		spec.Places
		value int
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		cuts := randomCuts(random)
		values := make([]int, len(cuts)-1)
		between := func(from, to int) spec.Places { return spec.Places{From: cuts[from], To: cuts[to]} }
		pick := func() (from, to int) {
			from = random.IntN(len(values))
			return from, min(len(values), from+random.IntN(2<<random.IntN(5)))
		}
		var m rangeMap[int]
		for range 40 {
			from, to := pick()
			value := random.IntN(3)
			m = m.with(between(from, to), value)
			copy(values[from:], slices.Repeat([]int{value}, to-from))

			var rebuilt rangeMap[int]
			for i, want := range values {
				rebuilt = rebuilt.with(between(i, i+1), want)
				if m.at(cuts[i]) != want || m.at(cuts[i+1]-1) != want {
					t.Fatalf("%v does not have the value %d", between(i, i+1), want)
				}
			}
			if rebuilt != m {
				t.Fatalf("two maps of %v at %v are not ==", values, cuts)
			}

			var got, want []run
			from, to = pick()
			for p, v := range m.runsIn(between(from, to)) {
				got = append(got, run{p, v})
			}
			for i := from; i < to; i++ {
				if i == from || values[i] != values[i-1] {
					want = append(want, run{between(i, i), values[i]})
				}
				want[len(want)-1].To = cuts[i+1]
			}
			if !slices.Equal(got, want) {
				t.Fatalf("the runs are %v, want %v", got, want)
			}
		}
		if m.with(allPositions, 0) != (rangeMap[int]{}) {
			t.Fatal("a cleared map is not the zero map")
		}
	}
}

// A listing is checked by runs of names. The reference looks at one name after the other.
func TestListingAgreesWithLookups(t *testing.T) {
	const size = 6
	table := nameTable{all: spec.Places{To: size}, positions: map[string]int64{}}
	n := &namespace{tables: map[string]nameTable{"": table}}
	renamed := nameState{inode: nameExists, keptIf: ListOf(nameExists), entries: noEntries}
	states := []nameState{{}, {}, {origin: originBeforeRecording}, noName, {inode: nameExists}, renamed}
	random := rand.New(rand.NewPCG(3, 4))
	for range 1000 {
		var start directories
		var listing dirOut
		var lookups []sighting
		for at := range int64(size) {
			name := history.Int(at).Text()
			table.positions[name] = at
			start = start.with(singlePlace(at), states[random.IntN(len(states))])
			held := nameAbsent
			if random.IntN(3) > 0 {
				held = nameExists
				listing.entries = append(listing.entries, dirEntry{name: name, inode: held})
			}
			lookups = append(lookups, foundAt(path{at}, held))
		}
		got, gotConflict := seeAll(start, n.pageSightings(&dirIn{offset: wholeListing}, &listing))
		want, wantConflict := seeAll(start, lookups)
		if got != want || !slices.Equal(gotConflict, wantConflict) {
			t.Fatalf("listing %v: conflict at %v, want %v; same state: %v",
				listing.entries, gotConflict, wantConflict, got == want)
		}
	}
}

// seeAll returns the state after some sightings, or the first conflict.
func seeAll(s directories, saw []sighting) (_ directories, conflict path) {
	for _, seen := range saw {
		s, conflict = s.see(seen)
		if conflict != nil {
			return directories{}, conflict
		}
	}
	return s, nil
}
