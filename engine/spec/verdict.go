package spec

import (
	"fmt"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/ondemand"
)

// Kind is the answer. Unknown and Vacuous are never a pass.
type Kind uint8

// Consistent: an order exists. Violation: none does. Unknown: a budget ran
// out. Vacuous: nothing was tested.
const (
	Consistent Kind = iota
	Violation
	Unknown
	Vacuous
)

func (k Kind) String() string {
	return [...]string{"consistent", "violation", "unknown", "vacuous"}[k]
}

// ParseKind is the inverse of String.
func ParseKind(s string) (Kind, error) {
	for k := Consistent; k <= Vacuous; k++ {
		if k.String() == s {
			return k, nil
		}
	}
	return 0, fmt.Errorf("invalid verdict %q; expected consistent, violation, unknown or vacuous", s)
}

// Worse combines the verdicts of parts: any violation is a violation;
// else any unknown is unknown; else any consistent is consistent;
// else vacuous.
func Worse(a, b Kind) Kind {
	rank := [...]int{Consistent: 1, Violation: 3, Unknown: 2, Vacuous: 0}
	if rank[b] > rank[a] {
		return b
	}
	return a
}

// Verdict is the answer for one history.
type Verdict struct {
	Kind    Kind
	Model   string
	Level   string   // "linearizable", or "etcd-linearizable" with oracles
	Oracles []string // in force
	Parts   []Part   // by key in key order, or one Part for the whole
	Split   bool     // parts are keys
	OnlyKey *string  // if not nil, only this key was checked
	Counts  Counts
	Elapsed time.Duration
	// Remarks are the warnings and notices. A pass that one of them has made Vacuous keeps its Parts.
	Remarks
	// LateWrite is set for a pass that needs a pending write to take effect unusually late. It is what fails otherwise.
	LateWrite *Suspect
	// Clauses say what was checked of the Parts that pass. They are nil if the verdict is a violation.
	Clauses []Clause
	// Statements list all that the oracles of the check say.
	Statements []Statement
	// ReadsByHints says that each read stands at the version that it saw in the witnesses, although the level, such as
	// bounded-staleness:k, places reads in real time unless there are hints.
	ReadsByHints bool
	// ExactPositions says that the check had the clause ClausePositions.
	ExactPositions bool
	// Work is what the check has cost, in units of about a tenth of a microsecond. It is counted, and never measured, so
	// it is the same on every machine.
	Work int64
	// Plan is how the history was decided. If it was split, each Part has the rest.
	Plan []Attempt
}

// Attempt is one run of a decider. The names of deciders may change.
type Attempt struct {
	Decider string
	Depth   int // 1 more than that of the decider that called on it, which is listed before it
	Kind    Kind
	States  int64
	Work    int64  // of all its turns; see Verdict.Work
	Budget  string // unknown: what ran out, or "cancelled" if another decider ended the check
	Reason  string // unknown: why it could not tell, or does not apply; may be ""
	Filter  bool   // the decider looks only for violations
}

// Counts are operations of the whole history.
type Counts struct {
	OK, Fail, Info int
	Constrained    int // outputs that had to fit
	Keys           int
}

// Part is the verdict for one key, or for the whole history. Operations are
// positions in the Subject's View.
type Part struct {
	Key     string
	Kind    Kind
	Ops     int
	Engine  string // what decided: "search", "order", "brute", "merge", or the name of a fast path
	Tried   string // the deciders that could not tell, and why; "" if none knows the object
	States  int64  // configurations visited
	Work    int64  // of a key: what its verdict has cost; see Verdict.Work
	Reason  string // why unknown or vacuous; "" otherwise
	Partly  bool   // vacuous: the rest of the level holds, and Reason says what was not tested
	Budget  string // unknown: "states", "time", "memory", or "cancelled"
	Advice  string // unknown: what may help, or ""
	Placed  int    // unknown: most operations placed
	Stuck   string // unknown or unexplained: where to find the operation that the longest order needed next, or ""
	Culprit string // violation of the whole that one key's operations show alone: the key
	// Analysis names the analysis that gave this answer in place of the level, or is "".
	Analysis string
	// Approximate says of a pass that some counts were only checked against their bounds.
	Approximate bool
	// NeedsNoExpiry says of a violation that it also holds if pending operations never expire.
	NeedsNoExpiry bool
	// Suspects are, for an unknown verdict, what fails under limits on pending operations, from the shortest limit on.
	Suspects []Suspect
	// MayRestOnGaps says of a violation that the history may pass if pending writes need no free position in the log.
	MayRestOnGaps bool
	Skipped       bool // not checked: --fail-fast stopped before it

	Plan []Attempt // of a key; see Verdict.Plan

	Witness []int32 // consistent: the order found; optional operations that never happened are left out
	// Views are the orders of the processes, at levels where each has its own;
	// Process is the one whose view is impossible, of a violation there.
	Views   []ViewOrder
	Process string
	// Saw says which write each operation saw, and Arbitration is an order of
	// the writes: consistent, at the levels that ask for them.
	Saw         []SawEdge
	Arbitration []int32
	// Orders are the witnesses at a level that is several levels at once, one
	// for each; Level is the one of them that a violation breaks.
	Orders  []LevelOrder
	Level   string
	Proof   *Proof // violation
	Explain *Explanation
	Elapsed time.Duration
}

// ViewOrder is the order in which one process may have seen the operations.
type ViewOrder struct {
	Process string
	Order   []int32
}

// LevelOrder is a witness for one level.
type LevelOrder struct {
	Level string
	Order []int32
}

// SawEdge says that an operation saw what Write left; -1: the initial value.
type SawEdge struct{ Op, Write int32 }

// Translate puts other positions in place of all operations of p, such as
// those of the whole for those of a part; negative ones stay.
func (p *Part) Translate(to func(x int32) int32) {
	t := translation(to)
	t.list(p.Witness)
	for _, v := range p.Views {
		t.list(v.Order)
	}
	for _, o := range p.Orders {
		t.list(o.Order)
	}
	for i, e := range p.Saw {
		p.Saw[i] = SawEdge{t.of(e.Op), t.of(e.Write)}
	}
	t.list(p.Arbitration)
	for i := range p.Suspects {
		p.Suspects[i].Op = t.of(p.Suspects[i].Op)
	}
	if p.Proof != nil {
		p.Proof.Translate(to)
	}
	if p.Explain != nil {
		p.Explain.Translate(to)
	}
}

// translation gives operations other positions. Its methods leave the negative ones as they are.
type translation func(x int32) int32

func (t translation) of(x int32) int32 {
	if x < 0 {
		return x
	}
	return t(x)
}

func (t translation) list(ops []int32) {
	for i, x := range ops {
		ops[i] = t.of(x)
	}
}

func (t translation) edges(edges []Edge) {
	for i, e := range edges {
		edges[i].From, edges[i].To = t.of(e.From), t.of(e.To)
	}
}

// ProofKind says what refutes.
type ProofKind string

// The kinds of proof. A cycle needs no model; Exhausted is a search's word, at
// levels without a single order together with how one of its tries failed.
const (
	ProofCycle     ProofKind = "cycle"     // hard edges that form a cycle
	ProofExhausted ProofKind = "exhausted" // every order was tried
	ProofCore      ProofKind = "core"      // a few operations that are impossible by themselves
	ProofPattern   ProofKind = "pattern"   // operations in a relation that the level forbids; see Words
	ProofHints     ProofKind = "hints"     // hints of a few operations that contradict each other without any order; see Words
)

// Proof refutes a part.
type Proof struct {
	Kind  ProofKind
	Cycle []Edge
	Ops   []int32 // of a pattern, a core or contradicting hints
	Words string  // for people only: what the pattern is, of its operations in order; what contradicts what
	// Name is the pattern, and Steps are what it rests on, each one on those
	// before it; empty for the findings of an analysis.
	Name  Pattern
	Steps []Step
	// Hinted is the order that hints say of the operations of a core.
	Hinted []Edge
	// HintsOnly: every edge of the cycle comes from hints ("hints contradict
	// each other"); HintEdge: at least one does.
	HintsOnly, HintEdge bool
	// AgainstValues says, of ProofHints, that the hints contradict what Ops wrote and read, rather than each other.
	AgainstValues bool
	// Transactions says that Ops are transactions that violate the level even if all
	// that they read from others is ignored.
	Transactions bool
	// Dependencies says that the violation lies in the dependencies between
	// transactions, and Arithmetic that Ops read numbers which do not add up.
	Dependencies, Arithmetic bool
	// Starters are those of Ops that cannot all have read the snapshots at their start timestamps.
	Starters []int32
	// Finding is set if the decider has named the violation itself.
	Finding *Finding
}

// Finding is a violation that a decider names and describes, without an order to show.
type Finding struct {
	Name   string // of the anomaly: "stale read"
	Text   string // a clause about the operations of the proof
	Others int    // further findings in the same part
	// Lag is that of the first operation of the proof, if it is a read beyond a bound.
	Lag *history.Lag
}

// Translate puts other positions in place of all operations of p, as that of a
// Part does.
func (p *Proof) Translate(to func(x int32) int32) {
	t := translation(to)
	t.edges(p.Cycle)
	t.edges(p.Hinted)
	t.list(p.Ops)
	t.list(p.Starters)
	for i, s := range p.Steps {
		p.Steps[i] = Step{From: t.of(s.From), To: t.of(s.To), Why: s.Why, Read: t.of(s.Read), After: t.of(s.After)}
	}
}

// Edge is one order constraint, from before to, with its reason.
type Edge struct {
	From, To int32
	Source   string // "real time", "session", or the oracle's name
	Why      string // the numbers behind it
}

// Explanation says in operations why no order exists, as far as the search
// got: the longest order found, and the operation that cannot follow.
type Explanation struct {
	Prefix  []int32 // an order of operations as long as any that was found
	Op      int32   // the operation that cannot be placed; -1: none stands out
	Before  int32   // the last operation with an answer before it; -1: none
	State   string  // the object's state after Prefix, in words
	Forced  []Edge  // hard order from updates at the end of Prefix to Op, last step first
	Refused []Refusal
	// AtReturn: the history up to the return of Op, and no further, is already
	// impossible, and up to the return before it, it is possible.
	AtReturn bool
	// Configurations are the ways in which the history can stand when Op returns, if the decider knows them. Only the
	// first thousand are kept. In none of them can Op come next.
	Configurations []Configuration
	// Trace has the steps of Prefix for a model with keys on demand, or is nil. Its type is not public, and may change.
	Trace *ondemand.Trace `json:"-"`
}

// Translate is Part.Translate for an explanation.
func (e *Explanation) Translate(to func(x int32) int32) {
	t := translation(to)
	t.list(e.Prefix)
	t.edges(e.Forced)
	e.Op, e.Before = t.of(e.Op), t.of(e.Before)
	for _, c := range e.Configurations {
		t.list(c.Placed)
	}
	for i, r := range e.Refused {
		e.Refused[i].Op, e.Refused[i].After = t.of(r.Op), t.of(r.After)
		if r.Demander != nil {
			e.Refused[i].Demander = new(t.of(*r.Demander))
		}
	}
}

// Refusal says why one operation cannot come next.
type Refusal struct {
	Op    int32
	After int32 // the operation that must come first and has not; -1: none
	// Demander is the operation that still needs the value which Op would
	// overwrite for good; nil: that is not the reason.
	Demander *int32
	Why      string
}
