package history

import (
	"math"
	"strconv"

	"pinyon/internal/redact"
)

// Outcome says what a client knows of its operation.
type Outcome uint8

// OK: the operation took effect inside its interval. Fail: it provably did
// not take effect. Info: unknown; it may take effect at any later time, or
// never.
const (
	OK Outcome = iota
	Fail
	Info
)

func (o Outcome) String() string { return [...]string{"ok", "fail", "info"}[o] }

// Never is the return time of an operation that got no answer.
const Never = math.MaxInt64

// MaxTime bounds recorded times (either sign), so that order keys cannot
// overflow: 2^60 + 2^59 ns, fifty-four years from the start of the run. Unix
// nanoseconds exceed it, and are counted from the first call: see Rebase.
const MaxTime = 1<<60 + 1<<59

// Hint is a named value that the store returned with a response and that says
// something about its order, such as a log index: an integer, a string, or an
// array or object of integers. Anything else counts as missing.
type Hint struct {
	Name  string
	Value Value
}

// Op is one client call. In and Out are the user's own types.
type Op[In, Out any] struct {
	Process int    // the sequential client that made the call
	F       string // the operation's name in the model, for people and rules
	Key     string // the object; "" where there is one object only
	In      In
	Out     Out // meaningful for an OK operation without NoOut

	Invoke, Return int64 // ns since the start of the run or the Unix epoch; Return must not be 0. For Info, see View.ErrorDelay
	Outcome        Outcome
	NoOut          bool // OK, but what it returned was not recorded: any output fits

	Node  string // the node that was asked, for people and per-node clocks
	Error string // why it failed or has no answer, for people
	Hints []Hint
}

// Ties says what it means that one operation returned at the very instant at
// which another was invoked.
type Ties uint8

// TiesConcurrent: the two overlap (closed intervals). TiesPrecede: the first
// precedes the second, unless both have zero width.
const (
	TiesConcurrent Ties = iota
	TiesPrecede
)

func (t Ties) String() string { return [...]string{"concurrent", "precede"}[t] }

// ClockError bounds how far recorded times may be off, in nanoseconds. With
// All, "a returned before b was invoked" needs return + All < invoke, for
// every pair. With ByNode (which then names every node), it needs return +
// ByNode[a's] + ByNode[b's] < invoke; pairs of one node are exact.
//
// So All bounds the difference between any two clocks, and ByNode each clock's
// distance from true time: 100 for every node is as lenient across nodes as an All
// of 200. Only All lets the clock of one client step back.
type ClockError struct {
	All    int64
	ByNode map[string]int64
}

// OrderBy says which clock of a file decides real-time order.
type OrderBy uint8

// ByTime: the recorded times. ByLine: the order of the lines, as in files
// whose times run backwards (Jepsen's).
const (
	ByTime OrderBy = iota
	ByLine
)

func (o OrderBy) String() string { return [...]string{"time", "file"}[o] }

// Header is what a history says about itself; every field is optional.
type Header struct {
	Model, Level string
	Oracles      []string
	Initial      Value  // Absent: the model's own
	NilRead      string // "", "unknown" or "absent"
	FailCas      string // "", "drop" or "observe"
	Ties         Ties
	HasTies      bool // the file itself named Ties
	ClockError   ClockError
	Nodes        []string
	Seed         Value
	Source       string
	Started      string
	TimeOrigin   int64 // the recorded time, in ns, that is now time 0; see Rebase
	// Completions is "jepsen" where an output is the value of a Jepsen :ok, left
	// out if it repeats the call's. The model then decides whether that value is
	// an output or replaces the input. "": outputs are outputs.
	Completions string
	// PendingExpires, if positive, assumes that a pending operation takes effect within so many nanoseconds of its
	// call, or never.
	PendingExpires int64
	// InitialUnknown: the objects existed before the recording, in any state.
	InitialUnknown bool
	// NilReadAssumed: NilRead is only the default of a format. A check also tries the other rule, and
	// set-full and set-final take null for the empty set.
	NilReadAssumed bool
	// Answers states what the results of operations mean, as the flag --answer does.
	Answers string
	// AppliedAnswers are the statements that convert has applied. A check only reports those that its model ignores.
	AppliedAnswers string
	// LiteralKeys says that a key is one key even if it looks like a range, as keys=literal does in --map.
	LiteralKeys bool
	// LacksVersions says that conditions on versions were turned into conditions on values. That was shown to be right
	// only for the operations of this history, so others cannot be merged with it.
	LacksVersions bool
	// ConvertedFrom is the format of the original recording. The conventions of that format still apply.
	ConvertedFrom string
	// UnitAssumed says that the times had no unit in the table that this history was converted from.
	UnitAssumed bool
	// Untimed is how a file keeps About.Untimed.
	Untimed bool
	// OrderAssumed says that nobody has chosen between the order of the original's lines and its times, which differ.
	// See RestoreTimes.
	OrderAssumed bool
	// SplitAtTimeouts says that some process of the original went on after a pending operation, and was given a new name.
	SplitAtTimeouts bool
	// Sessions says whether a timeout ends a session. It is SessionsByProcess, SessionsByClient, or "", which means the
	// first, but leaves it open whether the store promises more.
	Sessions string
}

// Note is something that happened around the operations, such as a fault.
type Note struct {
	Name     string
	From, To int64 // ns; To is Never where it has no end
	Detail   Value
	Line     int
}

// FaultPrefix begins the name of a note that is a fault, whatever its other words. Of other notes, reports show only
// those whose words name a fault, such as "partition" or "killed".
const FaultPrefix = "fault: "

// Origin says where an imported operation stood.
type Origin struct {
	Line, DoneLine int32 // 1-based lines of the call and of its completion; 0: none
	Seq, DoneSeq   int32 // positions of the two events in the file, notes counted; DoneSeq -1: none
	Refused        bool  // a failed operation whose completion repeats its input and carries no error
}

// Of is a history whose operations have input type In and output type Out. Ops
// alone suffice.
type Of[In, Out any] struct {
	About
	Ops []Op[In, Out]
}

// Records is a history of recorded values, to make and to change; Pack makes it
// a Raw.
type Records = Of[Value, Value]

// Error is malformed input: what is wrong and where. Bad input never yields a
// verdict.
type Error struct {
	Path      string
	Line, Col int // 1-based; 0: not known
	Msg       string
	Initial   bool // the fault is in the initial value
	NoCall    bool // the line completes an operation that no line invokes
	NoFormat  bool // the file is in no known format
}

func (e *Error) Error() string {
	s := ""
	if e.Path != "" {
		s = e.Path + ":"
	}
	if e.Line > 0 {
		s += strconv.Itoa(e.Line) + ":"
		if e.Col > 0 {
			s += strconv.Itoa(e.Col) + ":"
		}
	}
	if s != "" {
		s += " "
	}
	return s + redact.Strict(e.Msg) // the message may quote the file
}
