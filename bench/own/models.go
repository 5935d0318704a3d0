package own

import (
	"fmt"
	"maps"
	"slices"
)

// Named are the models by the names that their histories have.
var Named = map[string]Untyped{
	"own-appends": Appends.untyped(), "own-versioned": Versioned.untyped(), "own-cas": Cas.untyped(), "own-bank": Bank.untyped(),
	"own-jobs": Jobs.untyped(), "own-scans": Scans.untyped(), "own-cache": Cache.untyped(),
}

func zero[S any]() (s S) { return s }

// Appends is a string with get, put and append, as in the key-value labs of MIT 6.824.
var Appends = Model[string]{
	Init: zero[string],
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

// Versioned is a string that is replaced only by who names its version, as in MIT 6.5840.
var Versioned = Model[Version]{
	Init: zero[Version],
	Apply: func(s Version, in In) (Version, Out) {
		switch {
		case in.F == "get":
			return s, Out{Text: s.Text, N: s.N}
		case in.A == s.N:
			return Version{in.Text, s.N + 1}, Out{OK: true}
		}
		return s, Out{}
	},
	Choose: func(c Choice) In {
		if !c.Update || c.Last.Text == "" && c.Rand.IntN(4) > 0 { // mostly, it reads the version first
			return In{F: "get"}
		}
		return In{F: "cas", Text: fmt.Sprint("v", c.Unique), A: c.Last.N}
	},
}

// Cas is a register of five values with compare-and-set.
var Cas = Model[int]{
	Init: zero[int],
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

// Bank is accounts that cannot be overdrawn. A transfer moves C from A to B.
var Bank = Model[[size]int]{
	Init: func() [size]int { return [size]int(slices.Repeat([]int{100}, size)) },
	Apply: func(s [size]int, in In) ([size]int, Out) {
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
		from := c.Rand.IntN(size)
		return In{F: "transfer", A: from, B: (from + 1 + c.Rand.IntN(size-1)) % size, C: 1 + c.Rand.IntN(5)}
	},
}

// JobQueue is the jobs that wait, and those that a worker holds.
type JobQueue struct {
	Ready  []int
	Leased map[int]bool
}

// Jobs is a queue whose elements are leased, and then acknowledged.
var Jobs = Model[JobQueue]{
	Init:  func() JobQueue { return JobQueue{Leased: map[int]bool{}} },
	Equal: func(a, b JobQueue) bool { return slices.Equal(a.Ready, b.Ready) && maps.Equal(a.Leased, b.Leased) },
	Apply: func(s JobQueue, in In) (JobQueue, Out) {
		switch {
		case in.F == "push":
			return JobQueue{append(slices.Clip(s.Ready), in.A), s.Leased}, Out{}
		case in.F == "lease" && len(s.Ready) > 0:
			next := JobQueue{s.Ready[1:], maps.Clone(s.Leased)}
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
		if c.Last.N > 0 {
			return In{F: "ack", A: c.Last.N}
		} else if c.Update {
			return In{F: "push", A: c.Unique}
		}
		return In{F: "lease"}
	},
}

type table = map[int]int

// Scans is a map with get, put, delete, and scans of the keys from A up to B.
var Scans = Model[table]{
	Init: func() table { return table{} }, Equal: maps.Equal[table, table],
	Apply: func(s table, in In) (_ table, out Out) {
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
		switch k, x := c.Rand.IntN(size), c.Rand.Float64(); {
		case c.Update && x < .8:
			return In{F: "put", A: k, B: c.Unique}
		case c.Update:
			return In{F: "delete", A: k}
		case x < .5:
			return In{F: "scan", A: k, B: k + size/2}
		default:
			return In{F: "get", A: k}
		}
	},
}

// Cache is a map that holds half of its keys. A put may evict any other entry; the store
// evicts the one that was put first.
var Cache = Model[table]{
	Init: Scans.Init, Equal: Scans.Equal, Steps: cacheSteps,
	Apply: func(s table, in In) (table, Out) {
		_, out := Scans.Apply(s, in)
		return cacheSteps(s, in, nil)[0], out
	},
	Choose: func(c Choice) In {
		if c.Update {
			return In{F: "put", A: c.Rand.IntN(size), B: c.Unique}
		}
		return In{F: "get", A: c.Rand.IntN(size)}
	},
}

func cacheSteps(s table, in In, out *Out) (next []table) {
	if in.F == "get" && out != nil && out.N != s[in.A] {
		return nil
	}
	if s, _ = Scans.Apply(s, in); len(s) <= size/2 {
		return []table{s}
	}
	for _, k := range slices.SortedFunc(maps.Keys(s), func(a, b int) int { return s[a] - s[b] }) {
		if k != in.A {
			evicted, _ := Scans.Apply(s, In{F: "delete", A: k})
			next = append(next, evicted)
		}
	}
	return next
}
