package order

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Relation is one source of order. Precedes(a, a) is never asked.
type Relation interface {
	Precedes(a, b int32) bool
	Why(a, b int32) string // the reason for an edge that Precedes affirms
}

// The values of a clock that order nothing, for operations without a hint.
const (
	OutNever = math.MaxInt64 // as Out: precedes nothing
	InNever  = math.MinInt64 // as In: is preceded by nothing
)

// Clock is the relation "a precedes b iff Out[a] < In[b]": sessions, real
// time, log indexes and time bounds are all clocks. Within, where set, limits
// it to pairs with equal groups; a negative group stands alone.
type Clock struct {
	Name    string
	Out, In []int64
	Within  []int32
	Reason  func(a, b int32) string // nil: the two numbers
}

// Precedes implements Relation.
func (c *Clock) Precedes(a, b int32) bool {
	if c.Within != nil && (c.Within[a] != c.Within[b] || c.Within[a] < 0) {
		return false
	}
	return c.Out[a] < c.In[b]
}

// GroupOf returns the group of op in Within, or 0 if the clock has no groups. It is negative if op is in no group.
func (c *Clock) GroupOf(op int32) int32 {
	if c.Within == nil {
		return 0
	}
	return c.Within[op]
}

// DenseGroups returns Within, renumbered if necessary so that its groups are below a limit that is not far above the
// number of operations. The result must not be changed.
func (c *Clock) DenseGroups() (within []int32, limit int) {
	within, n := dense(c.Within)
	return within, int(n)
}

// Why implements Relation.
func (c *Clock) Why(a, b int32) string {
	if c.Reason != nil {
		return c.Reason(a, b)
	}
	return fmt.Sprintf("%s %d < %d", c.Name, c.Out[a], c.In[b])
}

// Pair is a relation given by a function: the last resort, as it is asked for
// every pair.
type Pair struct {
	Before func(a, b int32) bool
	Reason func(a, b int32) string
}

// Precedes implements Relation.
func (p *Pair) Precedes(a, b int32) bool { return p.Before(a, b) }

// Why implements Relation.
func (p *Pair) Why(a, b int32) string {
	if p.Reason == nil {
		return "pair rule"
	}
	return p.Reason(a, b)
}

// Source is a relation with its origin.
type Source struct {
	Relation
	Name string // "real time", "session", or the oracle's name
	Hint bool   // it comes from what the store returned
	// PerKey: it orders operations of one key only. CrossKey: it orders
	// operations of different keys in a way that no level is local with.
	PerKey, CrossKey bool
	// Positions is set if the relation also says what each read saw.
	Positions *Positions
	// Starts is set if the hints also say when each transaction took its snapshot.
	Starts *Starts
	// NamesSources strengthens SeenBy: a write that the relation puts before such a read is the very one that it saw.
	NamesSources bool

	onAllKeys *Clock  // the clock from which OnCommonKeys has taken the relation, or nil
	seenBy    *Filter // see SeenBy; a pointer keeps Source comparable
	function  *Pair   // the hard order of the Comparison from which the relation was derived, or nil
	span      *Span   // from which RealTime made the relation, if that moves calls in a history ordered by its lines
}

// Function returns the answers of the Comparison from which s was derived, or nil. Unlike the edges of s, these include
// the pairs that follow by transitivity.
func (s Source) Function() *Pair { return s.function }

// RepeatsRealTime reports whether s is real time that an oracle has added, and so says nothing about the hints.
func (s Source) RepeatsRealTime() bool { return strings.HasSuffix(s.Name, ": "+RealTimeName) }

// Rules collects the order of a problem.
type Rules struct {
	View *history.View
	Hard []Source
	Soft []Source
	// Notices are for people: hints missing, comparisons that were unknown.
	Notices []string
	// Gaps say that the oracle orders no read, or no write, for lack of hints. A pass repeats them as warnings.
	Gaps []Gap
	// Omissions are clauses that say what else an oracle has left unordered. A pass repeats them as warnings.
	Omissions []string
	// Unreadable has the first unreadable value of each hint that the oracle treated as missing, if it ChecksHints.
	Unreadable []UnreadableHint
	// Unused are the rules that never apply. A pass repeats them as warnings.
	Unused []UnusedRule
	// Findings are hints that contradict each other, or what they name, without
	// any order: each is a violation by itself.
	Findings []Finding
	// Numberings are the conditions on hints that depend on what the writes did, and so cannot be relations.
	Numberings []Numbering
	// Logs give the operations their positions in a log, whose gaps say where pending writes can be.
	Logs []Log
	// WantsLogs asks an oracle for its Logs even if no write is pending, as one may be in a later part of the history.
	WantsLogs bool
	// LevelOrder is the hard order that the level requires. An oracle may read it, to derive further order.
	LevelOrder []Source
	// Defined lets an oracle say whether its rules are defined on any pair of
	// operations. If they are not, a pass is vacuous. Where it is nil, the check
	// judges by which operations have the oracle's hints.
	Defined *bool
	// SkipsPairs says that the hard order may lack some answers of a Comparison. One of the Omissions says why.
	SkipsPairs bool
	// Stop, if set, reports that the time for the check is over. It serves a Comparison that has no Stop of its own.
	Stop func() bool

	isTransitive bool              // the rules are those of an oracle that is stated to be Transitive
	isPerKey     bool              // the rules are those of an oracle of which only pairs of one key will be kept
	statementOf  map[string]string // see StatementOf
}

// Finding is a contradiction between the hints of a few operations.
type Finding struct {
	Name  string // the oracle's name, and that of its rule
	Ops   []int32
	Words string // what contradicts what
	// Measure is set if Ops are a write and a read that missed it, beyond Oracle.Bound. It
	// returns the lag of the read, and the missed write that returned first.
	Measure func() (lag history.Lag, first int32)
	// AgainstValues says that the hints contradict what the operations wrote and read, rather than each other.
	AgainstValues bool
	// SharesPosition says that Ops are two writes with one position, which the store should give out only once.
	SharesPosition bool
	// Anomaly names a violation that the check has found by comparing exact Positions. An oracle leaves it empty.
	Anomaly string
}

// Gap says that no completed operation of one kind has the hints with which an oracle would order it.
type Gap struct {
	Reads bool   // the kind is reads; otherwise it is writes
	Needs string // the hints that they lack, such as "applied"

	_ struct{}
}

// NewRules returns empty rules for v.
func NewRules(v *history.View) *Rules { return &Rules{View: v} }

// AddHard adds a relation that every order must obey. The name stands in every
// explanation; of an oracle's several rules each has its own.
func (r *Rules) AddHard(name string, rel Relation) {
	r.Hard = append(r.Hard, Source{Relation: rel, Name: name})
}

// AddSoft adds a relation that a search should follow where it can.
func (r *Rules) AddSoft(name string, rel Relation) {
	r.Soft = append(r.Soft, Source{Relation: rel, Name: name})
}

// AddFinding adds a contradiction between the hints of some operations.
func (r *Rules) AddFinding(words string, ops ...int32) {
	r.Findings = append(r.Findings, Finding{Ops: ops, Words: words})
}

// Contradictions are the operations of the findings.
func (r *Rules) Contradictions() [][]int32 {
	return algo.Map(r.Findings, func(f Finding) []int32 { return f.Ops })
}

// HasConditions reports whether the oracles require more of an order than that it obeys hard order.
func (r *Rules) HasConditions() bool {
	return len(r.Numberings) > 0 || slices.ContainsFunc(r.Logs, func(log Log) bool { return log.OwnPositions })
}

// Notice adds a line for people.
func (r *Rules) Notice(format string, args ...any) {
	r.Notices = append(r.Notices, fmt.Sprintf(format, args...))
}

// Omit adds a clause to the Omissions.
func (r *Rules) Omit(format string, args ...any) {
	r.Omissions = append(r.Omissions, fmt.Sprintf(format, args...))
}

// Oracle yields order between the operations of a View.
type Oracle struct {
	Name string
	// AllKeys: it orders operations of different keys, which makes any level
	// non-local (see package consistency/internal/question). Otherwise only pairs of one key are kept.
	AllKeys bool
	// Transitive states that the hard order of its function is transitive: if that puts a before b, and b before c, it also
	// puts a before c. Comparisons of numbers, tuples and vector clocks all do. The function is then asked about a few
	// pairs for each operation, and otherwise about all pairs. It concerns only an oracle that is made from a [Comparison].
	Transitive bool
	// ShardHints only describe the oracle: it compares operations that have the same values of these hints.
	ShardHints []string
	// Order adds to r what v's hints say. An error is the oracle's own fault
	// (it orders an operation before itself, or a pair both ways by one rule).
	Order func(v *history.View, r *Rules) error
	// Text describes the oracle in proof files: its YAML source, or a name.
	Text string
	// Hints are the names of the hints that Order reads; optional. A check in which
	// no operation has any of them is vacuous.
	Hints []string
	// ChecksHints says that Order reports the hints that it cannot read, each as an UnreadableHint. Otherwise the check
	// warns of those that Column.Unusable returns.
	ChecksHints bool
	// Bound is how far it lets a replica lag behind the log, if it is about that. A read may
	// miss so many entries of those that are older than the time.
	Bound *history.Lag
	// Statements list what the oracle says, for people and for the account of what was checked; optional.
	Statements []Statement
	// Rewrites lists the reads of v that stored the value which they found, and that the store numbered like any other
	// write. A check orders them as writes, but a read that misses one is not stale. It is needed only for a model that
	// does not say what its operations store, since View.Rewrite has all others. It may be nil.
	Rewrites func(v *history.View) []int32
	// Assumptions are what must be true of the store's hints for the order to be right; optional.
	Assumptions []Assumption
	// Settings are what has been stated about the design of the store, such as "deletes=restart". They are no part of
	// the Name.
	Settings []string
	// WithSettings returns the oracle for a store of which these settings are true as well. It must be set if some
	// assumption has Alternatives.
	WithSettings func(settings []string) (Oracle, error)

	_ struct{}
}

// Apply adds the order of o to r, named after the oracle and limited to pairs
// of one key unless o.AllKeys. To o, a pending operation that cannot write is a read.
func (o *Oracle) Apply(r *Rules) error {
	sub := NewRules(withPendingReads(r.View))
	sub.isPerKey = !o.AllKeys
	sub.isTransitive = o.Transitive
	sub.Stop = r.Stop
	sub.LevelOrder = slices.DeleteFunc(slices.Clone(r.Hard), func(s Source) bool { return s.Hint })
	if err := o.Order(sub.View, sub); err != nil {
		return fmt.Errorf("oracle %s: %w", o.Name, err)
	}
	r.Defined = sub.Defined
	r.SkipsPairs = r.SkipsPairs || sub.SkipsPairs
	r.Gaps = append(r.Gaps, sub.Gaps...)
	r.Omissions = append(r.Omissions, sub.Omissions...)
	for omission, statement := range sub.statementOf {
		r.attribute(omission, statement)
	}
	r.Unreadable = append(r.Unreadable, sub.Unreadable...)
	r.Unused = append(r.Unused, sub.Unused...)
	r.Hard = append(r.Hard, o.adopt(sub.Hard, r.View)...)
	r.Soft = append(r.Soft, o.adopt(sub.Soft, r.View)...)
	for _, f := range sub.Findings {
		if o.AllKeys || together(pick(r.View.Key, f.Ops)) {
			f.Name = o.Name
			r.Findings = append(r.Findings, f)
		}
	}
	for _, n := range sub.Numberings {
		n.AllKeys = n.AllKeys && o.AllKeys
		r.Numberings = append(r.Numberings, n)
	}
	for _, log := range sub.Logs {
		r.addLog(log, sub.View, o.AllKeys)
	}
	for _, n := range sub.Notices {
		r.Notice("oracle %s: %s", o.Name, n)
	}
	return nil
}

// withPendingReads returns v with its idle operations among the reads.
func withPendingReads(v *history.View) *history.View {
	if v.Read == nil || !slices.Contains(v.Idle, true) {
		return v
	}
	w := *v
	w.Read = slices.Clone(v.Read)
	for x, idle := range v.Idle {
		w.Read[x] = w.Read[x] || idle
	}
	return &w
}

func (o *Oracle) adopt(sources []Source, v *history.View) []Source {
	for i, s := range sources {
		s.Hint = true
		if s.Name == "" || s.Name == o.Name {
			s.Name = o.Name
		} else {
			s.Name = o.Name + ": " + s.Name
		}
		s.PerKey, s.CrossKey = !o.AllKeys, o.AllKeys
		if !o.AllKeys {
			s.Relation = perKey(s.Relation, v)
		}
		sources[i] = s
	}
	return sources
}

// perKey limits a relation to pairs of operations of one key.
func perKey(rel Relation, v *history.View) Relation {
	if together(v.Key) {
		return rel
	}
	if c, ok := rel.(*Clock); ok {
		d := *c
		d.Within = product(c.Within, v.Key)
		return &d
	}
	return &oneKey{rel, v.Key}
}

// together reports whether all operations are of one group.
func together(group []int32) bool {
	return !slices.ContainsFunc(group, func(g int32) bool { return g < 0 || g != group[0] })
}

// product numbers the pairs of two groupings; a negative group stays so. If a is nil, it is one group.
func product(a, b []int32) []int32 {
	if a == nil {
		return b
	}
	if together(b) {
		return a
	}
	numbers := map[[2]int32]int32{}
	out := make([]int32, len(a))
	for i := range a {
		out[i], _ = algo.Number(numbers, [2]int32{a[i], b[i]})
		if a[i] < 0 || b[i] < 0 {
			out[i] = -1
		}
	}
	return out
}

type oneKey struct {
	Relation
	key []int32
}

// WithinKeys returns the relation that o limits, and the key of each operation.
func (o *oneKey) WithinKeys() (Relation, []int32) { return o.Relation, o.key }

func (o *oneKey) Precedes(a, b int32) bool { return o.key[a] == o.key[b] && o.Relation.Precedes(a, b) }
