package combinations

// This file says what the hints of each kind of store mean, and writes that as an oracle in each form.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/engine/order"
)

// A scheme is the way in which a store numbers its operations.
type scheme struct {
	name                string
	writeHint, readHint string
	sawHint             string // the hint with which a get names the write that it saw, if any
	allKeys             bool
	yaml                string // the lines of an oracle file that sorts, without the design
	rule                string // the same as a condition

	// before gives the order of a scheme that only compares pairs. The fields after it are for the other schemes.
	before func(a, b hinted) bool

	unique        bool // no two writes have one number
	ownPositions  bool // a pending write needs a free number
	countsChanges bool // an operation that neither stores nor removes a key keeps the number
	idleKeeps     bool // so does any write that changes nothing
	batches       bool // a refused write may stand among the writes that have its number
	restarts      bool // the numbers of a key start again after a delete
}

// hinted is an operation as a comparison sees it.
type hinted struct {
	number    int
	isRead    bool
	call, ret time.Duration
}

func (d *draw) hinted(o *operation) hinted {
	widening := d.clockErrorOf(o)
	return hinted{o.number, !o.isOrderedAsWrite(), o.call - widening, o.latest() + widening}
}

// isOrderedAsWrite reports whether o is a write, or a successful compare-and-set from a value to itself.
func (o *operation) isOrderedAsWrite() bool { return !o.isRead() || o.stores() && !o.pending }

func sortsBefore(a, b hinted) bool {
	return a.number < b.number || a.number == b.number && !a.isRead && b.isRead
}

const (
	sortedYAML = "order_by: n\nidle_writes: new\n"
	sortedRule = `a.n < b.n || a.n == b.n && a.kind == "write" && b.kind == "read"`
)

var schemes = []scheme{
	{name: "none"},
	{name: "key-version", writeHint: "version", readHint: "version", unique: true, ownPositions: true,
		yaml: "order_by: version\nunique: version\n"},
	{name: "postgres", writeHint: "lsn", readHint: "lsn", unique: true, yaml: "order_by: lsn\nunique: lsn\n"},
	{name: "applied-index", writeHint: "index", readHint: "applied", allKeys: true, ownPositions: true,
		yaml: "order_by: {write: index, read: applied}\n"},
	{name: "etcd", writeHint: "revision", readHint: "revision", sawHint: "mod_revision", allKeys: true,
		unique: true, ownPositions: true, countsChanges: true,
		yaml: "order_by: revision\nunique: revision\ncounts_changes: revision\n" +
			"reads_from: {read: mod_revision, write: revision}\n"},
	{name: "sorted-key", writeHint: "n", readHint: "n", before: sortsBefore, rule: sortedRule,
		yaml: sortedYAML + "deletes: continue\n"},
	{name: "sorted-log", writeHint: "n", readHint: "n", allKeys: true, before: sortsBefore, rule: sortedRule,
		yaml: sortedYAML},
	{name: "window", writeHint: "n", readHint: "n", allKeys: true, rule: "a.n + 1 < b.n",
		before: func(a, b hinted) bool { return a.number+1 < b.number }},
	{name: "times", writeHint: "n", readHint: "n", allKeys: true, rule: "a.n > 0 && b.n > 0 && a.return < b.invoke",
		before: func(a, b hinted) bool { return a.ret < b.call }},
}

func schemeNames() (names []string) {
	for _, s := range schemes {
		names = append(names, s.name)
	}
	return names
}

// scheme returns the scheme of the question's oracle under the stated design.
func (d *draw) scheme() scheme {
	s := schemes[d.index(oracle)]
	if d.isPlain(sources) {
		s.sawHint = ""
	}
	s.idleKeeps = d[design] == "idle-writes=same"
	s.restarts = d[design] == "deletes=restart"
	s.ownPositions = s.ownPositions && d[design] != "positions=shared"
	s.batches = slices.Contains(d.designSettings(), "positions=shared")
	s.unique = s.unique && !s.batches
	return s
}

// scope returns the same index for the operations whose numbers can be compared.
func (s *scheme) scope(o *operation) int {
	if s.allKeys {
		return 0
	}
	return o.key()
}

// keepsNumber reports whether the store gives a write no new number.
func (s *scheme) keepsNumber(o *operation, changed bool) bool {
	if changed || o.isTransaction && o.stores() {
		return false
	}
	return s.idleKeeps || s.countsChanges && !o.stores()
}

// designSettings returns what the question states about the store. It states either nothing or all that is open.
func (d *draw) designSettings() []string {
	if d.isPlain(design) {
		return nil
	}
	settings := map[string][]string{
		"key-version":   {"idle-writes=new", "deletes=continue", "positions=own"},
		"postgres":      {"deletes=continue"},
		"applied-index": {"idle-writes=new", "positions=own"},
		"etcd":          {"positions=own"},
	}[d[oracle]]
	name, _, _ := strings.Cut(d[design], "=")
	for i := range settings {
		if strings.HasPrefix(settings[i], name) {
			settings[i] = d[design]
		}
	}
	return settings
}

// oracleYAML returns the oracle as a file.
func (d *draw) oracleYAML() string {
	s := schemes[d.index(oracle)]
	fields := s.writeHint + ": int"
	for _, hint := range []string{s.readHint, s.sawHint} {
		if hint != "" && hint != s.writeHint {
			fields += ", " + hint + ": int"
		}
	}
	text := fmt.Sprintf("oracle: my-%s\nversion: 1\nfields: {%s}\n", s.name, fields)
	if s.allKeys {
		text += "scope: all\n"
	}
	if d[oracleForm] == "YAML rules" {
		return text + "hard:\n  - '" + s.rule + "'\n"
	}
	if d.scheme().batches { // the setting overrides what a built-in oracle assumes, but not what a file says
		s.yaml = strings.Replace(s.yaml, "unique: "+s.writeHint+"\n", "", 1)
	}
	text += s.yaml + "ties: write_before_read\n"
	if d.meets(storeOracle) {
		text += "reads: exact\n"
	}
	for _, setting := range d.designSettings() {
		if setting == "positions=shared" { // for these built-in oracles, it means what a file calls batches
			setting = "positions=batches"
		}
		text += strings.NewReplacer("-", "_", "=", ": ").Replace(setting) + "\n"
	}
	if d.isPlain(design) && s.ownPositions {
		text += "positions: own\n"
	}
	return text
}

func (s *scheme) compare(a, b hinted) pinyon.Ordering {
	switch {
	case s.before(a, b):
		return pinyon.HardBefore
	case s.before(b, a):
		return pinyon.HardAfter
	}
	return pinyon.Unordered
}

func (s scheme) inGo() order.Oracle {
	o := pinyon.NewOracle("go-"+s.name, func(a, b pinyon.Operation[any, any, struct{ N int }]) pinyon.Ordering {
		first := hinted{a.Hints.N, a.ReadOnly, a.Call, a.Return}
		second := hinted{b.Hints.N, b.ReadOnly, b.Call, b.Return}
		return s.compare(first, second)
	})
	o.AllKeys = s.allKeys
	return o
}
