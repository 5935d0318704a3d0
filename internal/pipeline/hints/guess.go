package hints

// This file has the evidence for and against each oracle that may be guessed.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/definitions"
	"pinyon/oracles"
)

// PositionOracles are the candidates, in order of preference: the built-in oracles whose hints are positions in a
// store's log. The first is Pinyon's own convention, in which a write has the hint index, and a read the hint
// applied.
var PositionOracles = []string{
	"applied-index", "etcd", "zookeeper", "raft", "postgres", "redis", "mongodb", "nats", "key-version",
}

// minReadsOfCounter is how many reads must raise a hint before it looks like a request counter.
const minReadsOfCounter = 5

// OracleGuess is what a history says for and against each oracle that fits the names of its hints.
type OracleGuess struct {
	Candidates []*Candidate // in order of preference
	// RanOut is the limit on time or memory that cut the test of a candidate short, or "". Add does not copy it.
	RanOut string
}

// Candidate is an oracle that nobody named, but that fits the names of the hints, with the evidence about it.
// No key is in more than one of its sets.
type Candidate struct {
	Oracle string

	Confirming    map[string]bool // keys with a read that carries the hints and agrees with them
	Contradicting map[string]bool // keys that pass without the oracle, but not with it
	// Untested has the keys that fail without the oracle too, or that a brief check left undecided.
	Untested map[string]bool

	// Settings describe the store's design, if the history breaks assumptions of the oracle. Breaches are the warnings
	// that say so.
	Settings []string
	Breaches []spec.Remark

	// Objection names the first operation that contradicts the oracle, such as "line 7".
	Objection string
	// Undecided is set if the brief check ran out of states or time on some key.
	Undecided bool
	// WithinKeys is set if the oracle orders all keys, but the hints fit only within each key, as
	// with one log for each shard.
	WithinKeys bool
	// KeysClash is set if the oracle finds a contradiction between the hints of different keys.
	KeysClash bool

	// RisingReads counts the reads whose hint is greater than that of their client's previous
	// operation. Stalls is set if some operation's hint is not. A position in a log stalls whenever
	// nobody writes in between, while a client's request counter never does.
	RisingReads int
	Stalls      bool

	RanOut string // see OracleGuess
}

// Used returns the candidate whose hints are used, or nil if no key confirms any. g may be nil.
func (g *OracleGuess) Used() *Candidate {
	if g == nil {
		return nil
	}
	for _, c := range g.Candidates {
		if len(c.Confirming) > 0 {
			return c
		}
	}
	return nil
}

// Oracles returns the oracle of the candidate that is used, limited to its scope, or nil.
func (g *OracleGuess) Oracles() []order.Oracle {
	c := g.Used()
	if c == nil {
		return nil
	}
	return []order.Oracle{c.Limited()}
}

// Limited returns the candidate's oracle, limited to its scope.
func (c *Candidate) Limited() order.Oracle {
	oracle, _ := oracles.Lookup(c.Oracle) // candidates are built in
	if c.Settings != nil {
		oracle, _ = oracle.WithSettings(c.Settings) // they came from this oracle
	}
	return c.Scope().Limit(oracle)
}

// Scope returns the part of the history on which the candidate's hints may be used.
func (c *Candidate) Scope() definitions.OracleScope {
	except := slices.Concat(algo.SortedKeys(c.Contradicting), algo.SortedKeys(c.Untested))
	return definitions.OracleScope{WithinKeys: c.WithinKeys, ExceptKeys: except}
}

// Doubt says why the keys that confirm the candidate may do so only by chance, or is "". A violation
// that needs a doubtful guess is not believed.
func (c *Candidate) Doubt() string {
	switch {
	case len(c.Contradicting) > 1: // one contradiction may be a bug in the store, but several suggest a wrong guess
		return fmt.Sprintf("the history contradicts it on %d keys (see %s)", len(c.Contradicting), c.Objection)
	case c.RisingReads >= minReadsOfCounter && !c.Stalls:
		return "the hint grows with every request of each client, as a request counter would"
	}
	return ""
}

// Add adds the evidence from another part of the same history to g. A key that has contradicted a
// candidate, in either part, never confirms it again. other may be nil, and is not changed.
func (g *OracleGuess) Add(other *OracleGuess) {
	if other == nil {
		return
	}
	for _, theirs := range other.Candidates {
		at := slices.IndexFunc(g.Candidates, func(c *Candidate) bool { return c.Oracle == theirs.Oracle })
		if at < 0 {
			at = len(g.Candidates)
			g.Candidates = append(g.Candidates, NewCandidate(theirs.Oracle))
		}
		g.Candidates[at].add(theirs)
	}
	algo.SortFunc(g.Candidates, func(a, b *Candidate) int {
		return slices.Index(PositionOracles, a.Oracle) - slices.Index(PositionOracles, b.Oracle)
	})
}

// NewCandidate returns a candidate without any evidence.
func NewCandidate(oracle string) *Candidate {
	return &Candidate{
		Oracle:        oracle,
		Confirming:    map[string]bool{},
		Contradicting: map[string]bool{},
		Untested:      map[string]bool{},
	}
}

// add merges other's evidence into c. Of a key's results, a contradiction wins, and then "untested".
func (c *Candidate) add(other *Candidate) {
	maps.Copy(c.Contradicting, other.Contradicting)
	maps.Copy(c.Untested, other.Untested)
	maps.Copy(c.Confirming, other.Confirming)
	for _, keys := range []map[string]bool{other.Contradicting, other.Untested, other.Confirming} {
		for key := range keys {
			if c.Contradicting[key] {
				delete(c.Untested, key)
			}
			if c.Contradicting[key] || c.Untested[key] {
				delete(c.Confirming, key)
			}
		}
	}
	c.Objection = cmp.Or(c.Objection, other.Objection)
	for _, setting := range other.Settings {
		if !slices.Contains(c.Settings, setting) {
			c.Settings = append(slices.Clip(c.Settings), setting)
			c.Breaches = other.Breaches
		}
	}
	c.Undecided = c.Undecided || other.Undecided
	c.WithinKeys = c.WithinKeys || other.WithinKeys
	c.KeysClash = c.KeysClash || other.KeysClash
	c.RisingReads += other.RisingReads
	c.Stalls = c.Stalls || other.Stalls
}
