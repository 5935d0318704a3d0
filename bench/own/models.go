package own

// This file has the models. The comment of each lists its operations, with the fields of In that they take and
// the fields of Out that they return. numKeys, the size of a bank or a map, is 8. Init returns the initial state,
// and Equal compares states for which == will not do.

import (
	"fmt"
	"maps"
	"slices"
)

// Named has every model, with its type of state hidden, under the name that a gen.Shape uses for it.
var Named = map[string]Untyped{
	"own-appends":   Appends.untyped(),
	"own-versioned": Versioned.untyped(),
	"own-cas":       Cas.untyped(),
	"own-bank":      Bank.untyped(),
	"own-jobs":      Jobs.untyped(),
	"own-scans":     Scans.untyped(),
	"own-cache":     Cache.untyped(),
	"own-checksum":  Checksum.untyped(),
}

func zeroValue[S any]() (s S) { return s }

// Appends is a string, as in the key-value labs of the course MIT 6.824. Its operations are get, which returns
// Text, put(Text) and append(Text).
var Appends = Model[string]{
	Init: zeroValue[string],
	Apply: func(s string, in In) (string, Out) {
		switch in.F {
		case "put":
			return in.Text, Out{}
		case "append":
			return s + in.Text, Out{}
		}
		return s, Out{Text: s}
	},
	Choose: func(c Choice) In {
		in := In{F: "append", Text: fmt.Sprintf("x %d y", c.Unique)}
		if !c.Update {
			return In{F: "get"}
		} else if c.Rand.IntN(20) == 0 {
			in.F = "put"
		}
		return in
	},
}

// Version is a string, and how often it was replaced.
type Version struct {
	Text string
	N    int
}

// Versioned is a string with a version, as in the course MIT 6.5840. get returns Text and the version N.
// cas(Text, A) replaces the string and returns OK, but only if the version is A.
var Versioned = Model[Version]{
	Init: zeroValue[Version],
	Apply: func(s Version, in In) (Version, Out) {
		switch {
		case in.F == "get":
			return s, Out{Text: s.Text, N: s.N}
		case in.A == s.N:
			return Version{Text: in.Text, N: s.N + 1}, Out{OK: true}
		}
		return s, Out{}
	},
	Choose: func(c Choice) In {
		// A client that has not just read the version mostly does that first.
		if !c.Update || c.Last.Text == "" && c.Rand.IntN(4) > 0 {
			return In{F: "get"}
		}
		return In{F: "cas", Text: fmt.Sprint("v", c.Unique), A: c.Last.N}
	},
}

// Cas is a register whose writes use only five values. get returns N, put(B) writes B, and cas(A, B) writes B
// if the register holds A. Both return OK if they write.
var Cas = Model[int]{
	Init: zeroValue[int],
	Apply: func(s int, in In) (int, Out) {
		switch {
		case in.F == "get":
			return s, Out{N: s}
		case in.F == "put" || s == in.A:
			return in.B, Out{OK: true}
		}
		return s, Out{}
	},
	Choose: func(c Choice) In {
		if !c.Update {
			return In{F: "get"}
		} else if c.Rand.IntN(2) == 0 {
			return In{F: "put", B: 1 + c.Rand.IntN(5)}
		}
		return In{F: "cas", A: 1 + c.Rand.IntN(5), B: 1 + c.Rand.IntN(5)}
	},
}

// Bank is accounts that start with 100 each, and cannot be overdrawn. get returns all balances in All.
// transfer(A, B, C) moves the amount C from account A to account B, and returns OK unless A holds too little.
var Bank = Model[[numKeys]int]{
	Init: func() [numKeys]int { return [numKeys]int(slices.Repeat([]int{100}, numKeys)) },
	Apply: func(s [numKeys]int, in In) ([numKeys]int, Out) {
		switch {
		case in.F == "get":
			return s, Out{All: s}
		case s[in.A] < in.C:
			return s, Out{}
		}
		s[in.A] -= in.C
		s[in.B] += in.C
		return s, Out{OK: true}
	},
	Choose: func(c Choice) In {
		if !c.Update {
			return In{F: "get"}
		}
		from := c.Rand.IntN(numKeys)
		to := (from + 1 + c.Rand.IntN(numKeys-1)) % numKeys // any other account
		return In{F: "transfer", A: from, B: to, C: 1 + c.Rand.IntN(5)}
	},
}

// Checksum is a number that depends on all updates so far, and on their order. get returns it as N. mix(A) folds one of
// only three values into it, and returns nothing.
var Checksum = Model[int]{
	Init: zeroValue[int],
	Apply: func(s int, in In) (int, Out) {
		if in.F == "get" {
			return s, Out{N: s}
		}
		return (3*s + in.A) % 1_000_003, Out{}
	},
	Choose: func(c Choice) In {
		if !c.Update {
			return In{F: "get"}
		}
		return In{F: "mix", A: 1 + c.Rand.IntN(3)}
	},
}

// JobQueue is the jobs that wait, and those that a worker holds.
type JobQueue struct {
	Ready  []int
	Leased map[int]bool
}

// Jobs is a queue of jobs, which are positive numbers. push(A) adds job A. lease hands the oldest ready job to
// the caller, and returns it as N, with OK. ack(A) finishes job A, and returns OK if that job was leased.
var Jobs = Model[JobQueue]{
	Init:  func() JobQueue { return JobQueue{Leased: map[int]bool{}} },
	Equal: func(a, b JobQueue) bool { return slices.Equal(a.Ready, b.Ready) && maps.Equal(a.Leased, b.Leased) },
	Apply: func(s JobQueue, in In) (JobQueue, Out) {
		switch {
		case in.F == "push":
			return JobQueue{Ready: append(slices.Clip(s.Ready), in.A), Leased: s.Leased}, Out{}
		case in.F == "lease" && len(s.Ready) > 0:
			next := JobQueue{Ready: s.Ready[1:], Leased: maps.Clone(s.Leased)}
			next.Leased[s.Ready[0]] = true
			return next, Out{OK: true, N: s.Ready[0]}
		case in.F == "ack" && s.Leased[in.A]:
			s.Leased = maps.Clone(s.Leased)
			delete(s.Leased, in.A)
			return s, Out{OK: true}
		}
		return s, Out{}
	},
	Choose: func(c Choice) In {
		if c.Last.N > 0 { // the client has just leased this job
			return In{F: "ack", A: c.Last.N}
		} else if c.Update {
			return In{F: "push", A: c.Unique}
		}
		return In{F: "lease"}
	},
}

// intMap is the state of a map. An absent key reads as 0.
type intMap = map[int]int

// Scans is a map. get(A) returns the value of key A as N, put(A, B) sets key A to B, and delete(A) removes it.
// scan(A, B) returns the values of the keys from A up to but not including B, at the start of All.
var Scans = Model[intMap]{
	Init:  func() intMap { return intMap{} },
	Equal: maps.Equal[intMap, intMap],
	Apply: func(s intMap, in In) (_ intMap, out Out) {
		switch in.F {
		case "get":
			out.N = s[in.A]
		case "scan":
			for k := in.A; k < in.B; k++ {
				out.All[k-in.A] = s[k]
			}
		case "put":
			s = maps.Clone(s)
			s[in.A] = in.B
		default:
			s = maps.Clone(s)
			delete(s, in.A)
		}
		return s, out
	},
	Choose: func(c Choice) In {
		k := c.Rand.IntN(numKeys)
		roll := c.Rand.Float64()
		switch {
		case c.Update && roll < .8:
			return In{F: "put", A: k, B: c.Unique}
		case c.Update:
			return In{F: "delete", A: k}
		case roll < .5:
			return In{F: "scan", A: k, B: k + numKeys/2}
		default:
			return In{F: "get", A: k}
		}
	},
}

// Cache is a map with the get and put of Scans, but with room for only half of the keys. The model is
// nondeterministic: a put into a full cache may evict any other entry. The simulated store always evicts the entry
// that was put first.
var Cache = Model[intMap]{
	Init: Scans.Init, Equal: Scans.Equal, Steps: cacheSteps,
	Apply: func(s intMap, in In) (intMap, Out) {
		_, out := Scans.Apply(s, in)
		return cacheSteps(s, in, nil)[0], out
	},
	Choose: func(c Choice) In {
		if c.Update {
			return In{F: "put", A: c.Rand.IntN(numKeys), B: c.Unique}
		}
		return In{F: "get", A: c.Rand.IntN(numKeys)}
	},
}

// cacheSteps lists the states of Cache that can follow an operation: one for each entry that may be evicted, and
// none if the operation is illegal. out is nil if the result is not to be checked, as for a pending operation.
// Values grow with each put, so sorting by value puts the eviction of the oldest entry first.
func cacheSteps(s intMap, in In, out *Out) (next []intMap) {
	if in.F == "get" && out != nil && out.N != s[in.A] {
		return nil
	}
	s, _ = Scans.Apply(s, in)
	if len(s) <= numKeys/2 {
		return []intMap{s}
	}
	for _, k := range slices.SortedFunc(maps.Keys(s), func(a, b int) int { return s[a] - s[b] }) {
		if k != in.A {
			evicted, _ := Scans.Apply(s, In{F: "delete", A: k})
			next = append(next, evicted)
		}
	}
	return next
}
