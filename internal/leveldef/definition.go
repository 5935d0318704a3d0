package leveldef

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Kind names the pairs of a definition, one constant for each line of the
// list of levels.
type Kind uint8

// The kinds of level, most of them named after their level. The comments of inSession and inTime give the pairs
// that each orders.
const (
	// Linearizable orders all pairs by session and by real time.
	Linearizable Kind = iota
	sequential
	orderedSequential
	realTimeWrites
	// RegularSequential orders by session, and by real time a write before writes and before reads of its key.
	RegularSequential
	// StaleByVersions is bounded-staleness with k alone. It has the order of Linearizable.
	StaleByVersions
	StaleByTime // also with versions: the order is the same
	perKeySequential
	singleOrder // with the guarantees of the Definition
	prefixSequential
	prefixLinearizable
	timeline
	regular
	safe
	kLinearizable // reads miss fewer than Missing writes, see Definition
	prefixStale   // also by time
	CosmosRegions // cosmos-tla2018
	cosmosLog     // cosmos-tla2022
	MaxStale      // max-staleness: by Missing, Bound or both, each of which must hold
	severalLevels // all of Parts
	ByOperation   // by entitled
)

var plainLevels = map[string]Kind{
	"linearizable":       Linearizable,
	"sequential":         sequential,
	"ordered-sequential": orderedSequential,
	"real-time-writes":   realTimeWrites,
	"regular-sequential": RegularSequential,
	"per-key-sequential": perKeySequential,

	"strict-serializable":         Linearizable,
	"strong-session-serializable": sequential,

	"prefix-sequential":   prefixSequential,
	"prefix-linearizable": prefixLinearizable,
	"timeline":            timeline,
	"regular":             regular,
	"safe":                safe,
}

// Classes are the pairs of a session, by whether each side is a read.
type Classes uint8

const (
	WriteRead  Classes = 1 << iota // read-your-writes
	ReadRead                       // monotonic-reads
	WriteWrite                     // monotonic-writes
	ReadWrite                      // writes-follow-reads
	// AllClasses is every pair of a session.
	AllClasses = WriteRead | ReadRead | WriteWrite | ReadWrite
)

// Guarantees gives, for the name of each session guarantee, the pairs that it orders.
var Guarantees = map[string]Classes{
	"read-your-writes": WriteRead, "monotonic-reads": ReadRead,
	"monotonic-writes": WriteWrite, "writes-follow-reads": ReadWrite,
}

// ClassOf is the class of a pair.
func ClassOf(firstIsRead, secondIsRead bool) Classes {
	switch {
	case !firstIsRead && secondIsRead:
		return WriteRead
	case firstIsRead && secondIsRead:
		return ReadRead
	case firstIsRead:
		return ReadWrite
	}
	return WriteWrite
}

// Definition is a level as it is written down: which operation must come
// before which, and how old a version a read may return.
type Definition struct {
	Name string
	// Versions is K of bounded-staleness: a read may return what any of the last
	// K versions of its key gives. 0: the level does not say, each output is
	// what the model's step gives.
	Versions int
	// Bound is t of bounded-staleness, in nanoseconds: a read may be ordered up
	// to that long before its invocation.
	Bound int64
	// Timed says that t is given, if only as 0.
	Timed bool
	// Missing, where not 0, is a bound on what a read may miss: fewer than that
	// many of the writes that precede it in real time, Bound left between, stand
	// behind it in the order; those of its key, or of all keys.
	Missing    int
	MissingAll bool
	// LogVersions, where not 0, is K of cosmos-tla2022: a read may return what its
	// key held after any of the last K prefixes of the writes of all keys.
	LogVersions int
	// Parts are the levels that the level is made of: each has an order of its
	// own. Nil at all other levels.
	Parts []Definition
	// entitled is what each operation of a View is promised, at a level per
	// operation.
	entitled func(v *history.View, i int32) spec.Entitlement
	level    Kind
	// session is which pairs of a session are ordered.
	session Classes
	// The functions of hinted.go set these three. readsFloat says that real time puts nothing before a read.
	readsFloat   bool
	withoutHints *Definition
	condition    func(v *history.View, order []int32) bool
	// lastCallUntil gives the position of the last call that is no later than a time; see ForHistory.
	lastCallUntil func(time int64) int64
}

// Define returns the definition of a level by its full name, such as
// "linearizable" or "bounded-staleness:k=3,t=100ms".
func Define(name string) (Definition, error) {
	d := Definition{Name: name, session: AllClasses}
	if name == "serializable" {
		return Unordered(name), nil
	}
	if l, ok := plainLevels[name]; ok {
		d.level, d.session = l, l.sessionClasses()
		return d, nil
	}
	if list, ok := strings.CutPrefix(name, "single-order:"); ok {
		d.level = singleOrder
		err := d.guarantee(list)
		return d, err
	}
	family, list, _ := strings.Cut(name, ":")
	if family == "max-staleness" {
		err := d.maxStaleness(list)
		return d, err
	}
	read, ok := boundedLevels[family]
	if !ok {
		return d, fmt.Errorf("the verifier has no definition of level %q", name)
	}
	if err := d.bounds(list); err != nil {
		return d, err
	}
	err := read(&d)
	if err == nil && d.level == severalLevels {
		err = d.split()
	}
	return d, err
}

// split gives cosmos-docs its parts: neither bound is forgiven.
func (d *Definition) split() error {
	for _, name := range []string{fmt.Sprintf("prefix-staleness:k=%d", d.Versions+1), "prefix-staleness:t=" + time.Duration(d.Bound).String()} {
		part, err := Define(name)
		if err != nil {
			return err
		}
		d.Parts = append(d.Parts, part)
	}
	d.Versions, d.Bound = 0, 0
	return nil
}

// PerOperation is the definition of a level that promises each operation of a
// View what entitled says:
//
//	session: every pair of a session in which neither is Sessionless
//	real time: before(any, any) of those that are not Untimed, with the call of
//	a read so much earlier as it is Early
//
// A read with a spec.ReadPromise is in no session, and follows what it would at that level max-staleness.
func PerOperation(name string, entitled func(v *history.View, i int32) spec.Entitlement) Definition {
	return Definition{Name: name, level: ByOperation, session: AllClasses, entitled: entitled}
}

// boundedLevels are the levels with the parameters k and t, which bounds has
// read into Versions, Bound and level.
var boundedLevels = map[string]func(d *Definition) error{
	"bounded-staleness": func(d *Definition) error {
		if d.Timed {
			d.session = WriteWrite
		}
		return nil
	},
	"k-linearizability": func(d *Definition) error {
		d.Missing, d.Versions, d.session = d.Versions, 0, 0
		return d.exactly(kLinearizable, false)
	},
	"prefix-staleness": func(d *Definition) error {
		d.Missing, d.Versions, d.level = d.Versions, 0, prefixStale
		return nil
	},
	"cosmos-docs": func(d *Definition) error { return d.exactly(severalLevels, true) },
	"cosmos-tla2018": func(d *Definition) error {
		d.Missing, d.MissingAll, d.Versions, d.session = d.Versions+1, true, 0, 0
		return d.exactly(CosmosRegions, false)
	},
	"cosmos-tla2022": func(d *Definition) error {
		d.LogVersions, d.Versions = d.Versions, 0
		return d.exactly(cosmosLog, false)
	},
}

// exactly makes d the level of a family that takes k, and t where timed.
func (d *Definition) exactly(l Kind, timed bool) error {
	hasK := d.Versions+d.Missing+d.LogVersions > 0
	if !hasK || timed != d.Timed {
		return fmt.Errorf("level %q has the wrong parameters", d.Name)
	}
	d.level = l
	return nil
}

// Misses reports whether x may not stand where behind says which operations
// come later or never: it is a read and would miss more than the level allows.
func (d Definition) Misses(v *history.View, x int32, behind func(w int32) bool) bool {
	mayMiss, isLimited := d.MayMiss(v, x)
	if !isLimited {
		return false
	}
	var missed []int32
	for w := range int32(v.N) {
		if v.MakesVersion(w) && behind(w) && (d.MissingAll || v.Key[w] == v.Key[x]) && d.Old(v, w, x) {
			missed = append(missed, w)
		}
	}
	return d.VersionsBehind(v, x, missed) > mayMiss
}

// Old reports whether w returned before x, a read, was invoked; with a bound in
// time that relaxes Missing, by more than that.
func (d Definition) Old(v *history.View, w, x int32) bool {
	if d.Timed && d.level != MaxStale {
		return !v.Info[w] && d.beforeBound(v, w, x)
	}
	return Before(v, w, x)
}

// guarantee reads the parameters of single-order.
func (d *Definition) guarantee(list string) error {
	d.session = 0
	for _, name := range strings.Split(list, "+") {
		class, ok := Guarantees[name]
		if !ok {
			return fmt.Errorf("level %q: %q is not a session guarantee", d.Name, name)
		}
		d.session |= class
	}
	return nil
}

// bounds reads the parameters of a family with bounds.
func (d *Definition) bounds(bounds string) error {
	d.level = StaleByVersions
	k, t, both := strings.Cut(bounds, ",")
	if !both && strings.HasPrefix(bounds, "t=") {
		k, t = "", bounds
	}
	if k != "" {
		n, err := strconv.Atoi(strings.TrimPrefix(k, "k="))
		if err != nil || n < 1 || !strings.HasPrefix(k, "k=") {
			return fmt.Errorf("level %q: expected k=N with N at least 1, got %q", d.Name, k)
		}
		d.Versions = n
	}
	if t != "" || both || k == "" {
		span, err := time.ParseDuration(strings.TrimPrefix(t, "t="))
		if err != nil || span < 0 || !strings.HasPrefix(t, "t=") {
			return fmt.Errorf("level %q: expected t=DURATION, such as t=100ms, got %q", d.Name, t)
		}
		d.level, d.Timed, d.Bound = StaleByTime, true, int64(span)
	}
	return nil
}

// Unordered is a level that binds neither sessions nor real time.
func Unordered(name string) Definition {
	return PerOperation(name, func(*history.View, int32) spec.Entitlement { return spec.Entitlement{Untimed: true, Sessionless: true} })
}

// sessionClasses is which pairs of a session a level without parameters orders.
func (l Kind) sessionClasses() Classes {
	switch l {
	case prefixSequential:
		return WriteWrite
	case prefixLinearizable, timeline, regular, safe:
		return 0
	}
	return AllClasses
}

// AsksReads reports whether the level depends on what a read is.
func (d Definition) AsksReads() bool {
	switch d.level {
	case Linearizable, sequential, perKeySequential, ByOperation: // the last: see Usable
		return false
	}
	return true
}

// PerKey reports whether the level is a condition on each key alone, so that
// its relation never leads from one key to another.
func (d Definition) PerKey() bool {
	switch d.level {
	case perKeySequential, prefixLinearizable, timeline, regular, safe, kLinearizable, MaxStale:
		return true
	}
	return false
}

// Usable refuses a View whose model cannot tell reads where the level asks, or has keys on demand where the
// level needs fixed ones.
func Usable(d Definition, v *history.View) error {
	if v.OnDemand && d.needsFixedKeys(v) {
		return errKeysOnDemand
	}
	if v.Read != nil {
		return nil
	}
	for i := range int32(v.N) {
		if d.AsksReads() || d.level == ByOperation && isAboutReads(d.entitled(v, i)) {
			return spec.ErrCannotTell
		}
	}
	return nil
}

// Holds reports whether a must come before b by the level alone: by session or
// by real time. It is the direct relation, not its closure.
func (d Definition) Holds(v *history.View, a, b int32) bool {
	return a != b && (d.InSession(v, a, b) || d.InTime(v, a, b))
}

// Timely reports whether a must come before b by the real-time part alone.
func (d Definition) Timely(v *history.View, a, b int32) bool { return a != b && d.InTime(v, a, b) }

// InSession is the session part of each level:
//
//	linearizable, sequential, ordered-sequential, real-time-writes,
//	regular-sequential, bounded-staleness:k: every pair of a session
//	bounded-staleness:t, prefix-sequential: the pairs in which neither is a read
//	single-order: the pairs of the guarantees
//	per-key-sequential: the pairs of one key
//	max-staleness: the pairs of one key in which neither is a read, and those of its guarantees
//	prefix-staleness: every pair of a session
//	prefix-linearizable, timeline, regular, safe, k-linearizability,
//	cosmos-tla2018: none
//	cosmos-tla2022: every pair of a session
func (d Definition) InSession(v *history.View, a, b int32) bool {
	if d.level == ByOperation {
		d = d.ForOperation(v, b)
	}
	if v.OnDemand && d.level == MaxStale && v.Read[b] { // see OnConflict
		return false
	}
	return d.inSessionByKeys(v, a, b)
}

// inSessionByKeys is inSession as if View.Key had the keys of the operations. d must be the definition for b.
func (d Definition) inSessionByKeys(v *history.View, a, b int32) bool {
	switch {
	case d.session == 0:
		return false
	case d.level == ByOperation && d.ForOperation(v, a).level == MaxStale:
		return false
	case d.level == ByOperation && (d.entitled(v, a).Sessionless || d.entitled(v, b).Sessionless):
		return false
	case d.session != AllClasses && d.session&ClassOf(v.Read[a], v.Read[b]) == 0:
		return false
	}
	return Session(v, a, b) && (!d.PerKey() || v.Key[a] == v.Key[b])
}

// InTime is the real-time part of each level:
//
//	linearizable, bounded-staleness:k: before(any, any)
//	ordered-sequential: before(any, write)
//	real-time-writes: before(write, write)
//	regular-sequential: before(write, write), before(write, read of its key)
//	bounded-staleness:t: before with the calls of reads t earlier
//	prefix-linearizable: before(write, write) of one key
//	timeline: before(any, write) of one key
//	regular, safe: before(any, any) of one key, one of them a write
//	k-linearizability: before(any, write) of one key
//	max-staleness: the same, and overdue(write, read) of one key
//	prefix-staleness: before(any, write); with t alone also before(write, read)
//	with the calls of reads t earlier
//	cosmos-tla2018: before(any, write), before(read, read of its node)
//	cosmos-tla2022: before(any, any)
//	sequential, per-key-sequential, prefix-sequential, single-order: none
//
// Where only writes come before a read, those are the writes that make a version (View.MakesVersion).
func (d Definition) InTime(v *history.View, a, b int32) bool {
	if d.level == ByOperation {
		d = d.ForOperation(v, b)
	}
	if (d.readsFloat || d.hasConflicts(v)) && v.Read[b] {
		return false
	}
	return d.inTimeByKeys(v, a, b)
}

// inTimeByKeys is inTime as if View.Key had the keys of the operations, and no hints placed the reads.
func (d Definition) inTimeByKeys(v *history.View, a, b int32) bool {
	switch d.level {
	case Linearizable, StaleByVersions, cosmosLog:
		return d.before(v, a, b)
	case prefixStale:
		return !v.Read[b] && d.before(v, a, b) || d.Missing == 0 && v.MakesVersion(a) && v.Read[b] && d.beforeBound(v, a, b)
	case CosmosRegions:
		return (!v.Read[b] || v.Read[a] && v.Node[a] == v.Node[b]) && d.before(v, a, b)
	case orderedSequential:
		return !v.Read[b] && d.before(v, a, b)
	case realTimeWrites:
		return !v.Read[a] && !v.Read[b] && d.before(v, a, b)
	case RegularSequential:
		return !v.Read[a] && (!v.Read[b] || v.MakesVersion(a) && v.Key[a] == v.Key[b] && concerns(v, a, b)) && d.before(v, a, b)
	case ByOperation:
		return d.beforeEntitled(v, a, b)
	case StaleByTime:
		return d.beforeBound(v, a, b)
	case prefixLinearizable:
		return v.Key[a] == v.Key[b] && !v.Read[a] && !v.Read[b] && d.before(v, a, b)
	case timeline, kLinearizable:
		return v.Key[a] == v.Key[b] && !v.Read[b] && d.before(v, a, b)
	case MaxStale:
		return v.Key[a] == v.Key[b] && (!v.Read[b] && d.before(v, a, b) || v.Read[b] && d.Overdue(v, a, b))
	case regular:
		return v.Key[a] == v.Key[b] && (!v.Read[b] || v.MakesVersion(a) && concerns(v, a, b)) && d.before(v, a, b)
	case safe:
		return v.Key[a] == v.Key[b] && (v.MakesVersion(a) || !v.Read[b]) && d.before(v, a, b)
	}
	return false
}

// Timeless reports that the level knows no real time.
func (d Definition) Timeless() bool {
	switch d.level {
	case sequential, perKeySequential, prefixSequential, singleOrder:
		return true
	}
	return false
}

// Session: one process, a got an answer, and a comes first by call, return and
// position. An operation without an answer precedes nothing in its session, and
// siblings do not precede each other.
func Session(v *history.View, a, b int32) bool {
	return v.Process[a] == v.Process[b] && !v.Info[a] && first(v, a, b) && !v.Siblings(a, b)
}

// first reports whether a comes before b by call, then return, then position. If sessions go on after timeouts, a
// pending operation sorts as if it had taken no time, since its client may make the next call at the same instant.
func first(v *history.View, a, b int32) bool {
	if v.Call[a] != v.Call[b] {
		return v.Call[a] < v.Call[b]
	}
	end := func(x int32) int64 {
		if v.Info[x] && v.Sessions == history.SessionsByClient {
			return v.Call[x]
		}
		return v.Ret[x]
	}
	if end(a) != end(b) {
		return end(a) < end(b)
	}
	return a < b
}

// SortByCall sorts different operations as first says.
func SortByCall(v *history.View, ops []int32) {
	slices.SortFunc(ops, func(a, b int32) int {
		if first(v, a, b) {
			return -1
		}
		return 1
	})
}

// Before: a returned before b was invoked.
func Before(v *history.View, a, b int32) bool {
	return !v.Info[a] && returned(v, a, b, 0)
}

// beforeBound is before, with the call of a read moved Bound earlier. Where
// lines decide the order they have no durations, so the recorded times must
// grant the bound and the lines the order.
func (d Definition) beforeBound(v *history.View, a, b int32) bool {
	if !v.Read[b] {
		return d.before(v, a, b)
	}
	if v.Order == history.ByLine {
		return d.before(v, a, b) && Plus(endTime(v, a), d.Bound) < v.Invoke[b]
	}
	return returned(v, a, b, d.Bound)
}

// beforeEntitled is before for operations that are timed, each read as early as
// it is promised.
func (d Definition) beforeEntitled(v *history.View, a, b int32) bool {
	of, by := d.entitled(v, a), d.entitled(v, b)
	if of.Untimed || by.Untimed {
		return false
	}
	early, ok := by.EarlyRead(v.Read != nil && v.Read[b])
	if !ok {
		return d.before(v, a, b)
	}
	d.Bound = int64(early)
	return d.beforeBound(v, a, b)
}

// returned is the comparison of the return of a with the call of b, moved
// earlier by shift. Under TiesPrecede two operations without width at one
// instant stay concurrent; a call that was moved gives its operation a width.
// A deadline counts as a return, but where lines decide the order, only before
// can place it.
func returned(v *history.View, a, b int32, shift int64) bool {
	if !Ends(v, a) {
		return false
	}
	ret := v.Ret[a]
	if v.Info[a] {
		ret = endTime(v, a)
	}
	end := Plus(Plus(ret, clockError(v, a, b)), shift)
	if v.Ties == history.TiesConcurrent || end != v.Call[b] {
		return end < v.Call[b]
	}
	instants := v.Call[a] == v.Ret[a] && v.Call[b] == v.Ret[b] && shift == 0
	return !instants
}

// clockError is how far the clocks behind a's return and b's call may be
// apart. Lines have no clock.
func clockError(v *history.View, a, b int32) int64 {
	if v.Order == history.ByLine {
		return 0
	}
	if v.ClockError.ByNode == nil {
		return v.ClockError.All
	}
	if v.Node[a] == v.Node[b] {
		return 0
	}
	of := func(i int32) int64 { return v.ClockError.ByNode[v.NodeName[v.Node[i]]] }
	return Plus(of(a), of(b))
}

// Plus adds a span that is not negative, and stays at the greatest number
// where the sum would overflow: no call is as late.
func Plus(t, span int64) int64 {
	if t > math.MaxInt64-span {
		return math.MaxInt64
	}
	return t + span
}

// maxStaleness reads the bounds of max-staleness: a count, a duration, or both. Guarantees may follow, each after a +.
func (d *Definition) maxStaleness(text string) error {
	d.level, d.session = MaxStale, WriteWrite
	bounds, guarantees, hasGuarantees := strings.Cut(text, "+")
	if hasGuarantees {
		if d.guarantee(guarantees) != nil || d.session&^(WriteRead|ReadRead) != 0 {
			return fmt.Errorf("level %q: only monotonic-reads and read-your-writes can follow a bound", d.Name)
		}
		d.session |= WriteWrite
	}
	for bound := range strings.SplitSeq(bounds, ",") {
		if n, err := strconv.Atoi(bound); err == nil && n >= 0 && n < math.MaxInt && d.Missing == 0 {
			d.Missing = n + 1
		} else if t, err := time.ParseDuration(bound); err == nil && t >= 0 && !d.Timed {
			d.Timed, d.Bound = true, int64(t)
		} else {
			return fmt.Errorf("level %q: expected a count, a duration or both, such as 3,100ms", d.Name)
		}
	}
	return nil
}

// Overdue reports whether w returned or expired more than Bound before the read x was invoked. A gap of
// exactly Bound is allowed, however ties fall.
func (d Definition) Overdue(v *history.View, w, x int32) bool {
	if !d.Timed || !v.MakesVersion(w) || !d.before(v, w, x) || !concerns(v, w, x) {
		return false
	}
	if v.Order == history.ByLine {
		return Plus(endTime(v, w), d.Bound) < v.Invoke[x]
	}
	return Plus(Plus(endTime(v, w), clockError(v, w, x)), d.Bound) < v.Call[x]
}
