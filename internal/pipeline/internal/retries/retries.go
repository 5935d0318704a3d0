package retries

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
)

// Joined is a history in which each request is one operation.
type Joined struct {
	*history.Raw
	Retried int // how many requests had several attempts
	// Repeated lists the operations that have their results from joiner.repeats, and are no reads.
	Repeated []int
	Doubts
	// DisputedResult is about the first request whose answers have different results, or nil. Such a request has become
	// pending, so a violation is real, but no other verdict can be trusted.
	DisputedResult error
}

// Doubts say where the first request is that gives each reason to doubt a verdict. They are "" if there is none.
type Doubts struct {
	SeveralClients string // sent its attempts, and its id could be each one's own count
	DisputedHints  string // its answers have different hints, which were dropped
	LeftSession    string // it is not in the process of a client that got an answer and made other calls
	Unlimited      string // it is pending and may write, but no limit on pending operations applies to it

	// Provisional has no places. By key, it says why further lines of a growing history may undo a violation.
	Provisional map[string]string
}

// The reasons in Doubts.Provisional.
const (
	MayBeRetried  = "a pending request does not expire if it is retried later"
	MayBeDisputed = "an attempt that is still in flight may get another answer to its request"
)

// OwnIDsAdvice is for calls whose ids may be equal by accident.
const OwnIDsAdvice = "If each client numbers its own requests, make the client a part of the id, " +
	"as with request=client+request in --map (in a table, name its two columns)"

// request is the attempts that share an id. Its fields are indexes of operations.
type request struct {
	attempts []int // in the order of their calls
	first    int   // the first attempt that did not fail, or else the first of all
	answer   int   // the attempt that was answered first, or -1
	dispute  error // says that the answers have different results; answer is then -1
}

// joiner reads the recorded history, which it does not change.
type joiner struct {
	*history.Raw
	clock *history.Clock
}

func newJoiner(h *history.Raw) joiner { return joiner{Raw: h, clock: h.Clock()} }

// Join returns a new history in which the attempts of each request of h are one operation. h must be valid, and have
// a list of Processes. The error is about attempts that cannot be one operation.
func Join(h *history.Raw) (*Joined, error) {
	j := newJoiner(h)
	requests, err := j.retriedRequests()
	if err != nil {
		return nil, err
	}
	isDropped := make([]bool, h.Len())
	for _, r := range requests {
		for _, i := range r.attempts {
			isDropped[i] = i != r.first
		}
	}
	kept := slices.DeleteFunc(algo.Identity(h.Len()), func(i int32) bool { return isDropped[i] })
	out := &Joined{Raw: h.Select(kept), Retried: len(requests)}
	for _, r := range requests {
		at, _ := slices.BinarySearch(kept, int32(r.first))
		j.join(r, out, at)
	}
	j.assignSessions(requests, kept, out)
	out.SeveralClients = j.firstWithOwnCount(requests)
	out.Unlimited = firstUnlimited(out.Raw)
	out.Provisional = j.whyProvisional(requests, out.Raw)
	return out, history.Validate(out.Raw)
}

// mayAffect reports whether attempt a may have been called by the time that b returned.
func (j joiner) mayAffect(a, b int) bool {
	return j.clock.CallTime(a)-j.clock.MaxSkew() <= j.clock.ReturnTime(b)
}

func (j joiner) client(i int) history.Value { return j.ClientOf(j.Process(i)) }

func (j joiner) compareCalls(a, b int) int {
	return cmp.Or(cmp.Compare(j.clock.CallTime(a), j.clock.CallTime(b)), a-b)
}

// attemptsByRequest returns the attempts of each request that has several, in the order of their calls.
func (j joiner) attemptsByRequest() [][]int {
	byID := map[history.Value][]int{}
	var repeated []history.Value
	for i := range j.Len() {
		if id := j.Request(i); id != history.Absent {
			byID[id] = append(byID[id], i)
			if len(byID[id]) == 2 {
				repeated = append(repeated, id)
			}
		}
	}
	return algo.Map(repeated, func(id history.Value) []int { return algo.SortedFunc(byID[id], j.compareCalls) })
}

// Duplicates returns the attempts whose answers only say that another attempt had been applied. saysDuplicate has the
// operations whose results can mean that. The other attempt must be no such duplicate itself.
func Duplicates(h *history.Raw, saysDuplicate map[int]bool) (duplicates []int) {
	j := newJoiner(h)
	for _, attempts := range j.attemptsByRequest() {
		isCandidate := map[int]bool{}
		for _, i := range j.repeats(j.requestOf(attempts)) {
			isCandidate[i] = saysDuplicate[i]
		}
		original := slices.IndexFunc(attempts, func(i int) bool { return !isCandidate[i] && j.Outcome(i) != history.Fail })
		for _, i := range attempts {
			if isCandidate[i] && original >= 0 && j.mayAffect(attempts[original], i) {
				duplicates = append(duplicates, i)
			}
		}
	}
	return duplicates
}

// repeats returns the attempts of r that were answered after the call of another, which is pending or has a different
// result. An equal result does not count, because two attempts cannot both be duplicates of each other.
func (j joiner) repeats(r request) (repeats []int) {
	earliestOther := map[history.Value]int{} // by result: an index into r.attempts, or -1
	for _, i := range j.withResults(r) {
		at, isKnown := earliestOther[j.Out(i)]
		if !isKnown {
			at = slices.IndexFunc(r.attempts, func(other int) bool {
				return j.Outcome(other) == history.Info || j.Outcome(other) == history.OK && j.Out(other) != j.Out(i)
			})
			earliestOther[j.Out(i)] = at
		}
		if at >= 0 && j.mayAffect(r.attempts[at], i) {
			repeats = append(repeats, i)
		}
	}
	return repeats
}

// retriedRequests returns the requests that have several attempts, in the order of the history.
func (j joiner) retriedRequests() (requests []request, err error) {
	for _, attempts := range j.attemptsByRequest() {
		r := j.requestOf(attempts)
		if err := j.checkCalls(r); err != nil {
			return nil, err
		}
		results := j.withResults(r)
		other := slices.IndexFunc(results, func(i int) bool { return j.Out(i) != j.Out(results[0]) })
		switch {
		case other < 0:
			requests = append(requests, r)
		// A store may run a read again. Its attempts then stay apart, so that each result is checked.
		case !isRead(j.F(r.first)):
			r.dispute = j.Errorf(results[other], "request %s got the result %s here, but %s at %s, so the "+
				"store may have applied it twice. If one result only says that the call was a duplicate, state that with "+
				"--answer OP:RESULT=duplicate. If the store may run such a call again, as with a read, give it no id",
				j.Request(r.first).Label(), j.quoteResult(results[other]), j.quoteResult(results[0]), j.Where(results[0]))
			if j.hasSeveralClients(r) {
				r.dispute = fmt.Errorf("%w. %s", r.dispute, OwnIDsAdvice)
			}
			r.answer = -1
			requests = append(requests, r)
		}
	}
	return requests, nil
}

func (j joiner) quoteResult(i int) string {
	return history.Readable(phrase.Clip(cmp.Or(j.Out(i).Text(), "none"), 60))
}

func (j joiner) hasSeveralClients(r request) bool {
	return slices.ContainsFunc(r.attempts, func(i int) bool { return j.client(i) != j.client(r.first) })
}

func isRead(f string) bool { return opname.KindOf(f) == opname.Read }

func (j joiner) requestOf(attempts []int) request {
	mayApply := func(i int) bool { return j.Outcome(i) != history.Fail }
	r := request{attempts: attempts, first: attempts[max(0, slices.IndexFunc(attempts, mayApply))], answer: -1}
	for _, i := range j.having(history.OK, r) {
		if r.answer < 0 || j.clock.ReturnTime(i) < j.clock.ReturnTime(r.answer) {
			r.answer = i
		}
	}
	return r
}

// having returns the attempts of r that have an outcome.
func (j joiner) having(outcome history.Outcome, r request) []int {
	return slices.DeleteFunc(slices.Clone(r.attempts), func(i int) bool { return j.Outcome(i) != outcome })
}

// withResults returns the attempts of r that were answered, except those whose results mean nothing.
func (j joiner) withResults(r request) []int {
	return slices.DeleteFunc(j.having(history.OK, r), j.NoOut)
}

// checkCalls returns an error unless the attempts of r are the same call, with times that can be compared.
func (j joiner) checkCalls(r request) error {
	id := j.Request(r.first).Label()
	for _, i := range r.attempts {
		switch {
		case j.F(i) != j.F(r.first) || j.Key(i) != j.Key(r.first) || j.In(i) != j.In(r.first):
			return j.Errorf(i, "request %s has another operation, key or input here than at %s. %s",
				id, j.Where(r.first), OwnIDsAdvice)
		case j.Header.ClockError.ByNode != nil && j.Outcome(i) != history.Fail && j.Node(i) != j.Node(r.first):
			return j.Errorf(i, "request %s has the clock of another node here than at %s, but one operation has only "+
				"one clock; give one error for all clocks with --clock-error", id, j.Where(r.first))
		}
	}
	return nil
}

// join makes operation at of out, which is a copy of the first attempt of r, stand for the whole request.
func (j joiner) join(r request, out *Joined, at int) {
	op := j.Op(r.first)
	if r.dispute != nil {
		out.DisputedResult = cmp.Or(out.DisputedResult, r.dispute)
		op.Outcome = history.Info
		op.Out = history.Absent
		op.Return = 0
		op.Hints = nil
		op.Error = history.StillInFlight
		out.Set(at, &op)
		return
	}
	if r.answer < 0 {
		if pending := j.having(history.Info, r); len(pending) > 1 {
			op.Hints, _ = j.commonHints(pending)
			// A limit on pending operations would count from the first call, although the last may be applied.
			op.Error = history.StillInFlight
			out.Set(at, &op)
		}
		return
	}
	results := j.withResults(r)
	if len(results) == 0 {
		results = j.having(history.OK, r)
	}
	answered := j.Op(results[0])
	answered.Process = op.Process
	answered.Invoke = op.Invoke
	answered.Return = j.Return(r.answer)
	var isDisputed bool
	answered.Hints, isDisputed = j.commonHints(results)
	if isDisputed {
		out.DisputedHints = cmp.Or(out.DisputedHints, j.Where(r.first))
	}
	out.Set(at, &answered)
	if !isRead(op.F) && len(j.repeats(r)) == len(results) {
		out.Repeated = append(out.Repeated, at)
	}
	if out.Origins == nil {
		return
	}
	origin := &out.Origins[at]
	if j.FileOf(j.ID(r.first)) == j.FileOf(j.ID(r.answer)) {
		origin.DoneLine = j.Origins[r.answer].DoneLine
		origin.DoneSeq = j.Origins[r.answer].DoneSeq
	} else { // an operation has lines in only one file
		origin.DoneLine = origin.Line
		origin.DoneSeq = origin.Seq
	}
}

// commonHints returns the hints that all the attempts have, and whether some attempt has others. Those need not be
// true of the attempt that was applied.
func (j joiner) commonHints(attempts []int) (common []history.Hint, hasOthers bool) {
	_, _, common = j.Details(attempts[0])
	most := 0
	for _, i := range attempts {
		_, _, own := j.Details(i)
		most = max(most, len(own))
		common = slices.DeleteFunc(common, func(hint history.Hint) bool { return !slices.Contains(own, hint) })
	}
	return common, most > len(common)
}

// firstUnlimited returns Doubts.Unlimited. It also finds a request that was joined when its file was converted.
func firstUnlimited(h *history.Raw) string {
	for i := range h.Len() {
		if h.Outcome(i) != history.Info || h.Request(i) == history.Absent || isRead(h.F(i)) {
			continue
		}
		if _, why, _ := h.Details(i); why == history.StillInFlight {
			return h.Where(i)
		}
	}
	return ""
}

// whyProvisional returns Doubts.Provisional.
func (j joiner) whyProvisional(requests []request, joined *history.Raw) map[string]string {
	reasons := map[string]string{}
	for i := 0; j.Header.PendingExpires > 0 && i < joined.Len(); i++ {
		if joined.Outcome(i) == history.Info && joined.Request(i) != history.Absent {
			reasons[joined.Key(i)] = MayBeRetried
		}
	}
	isInFlight := func(i int) bool {
		_, why, _ := j.Details(i)
		return why == history.StillInFlight || j.Origins != nil && j.Origins[i].DoneLine == 0
	}
	for _, r := range requests {
		if r.answer >= 0 && slices.ContainsFunc(j.having(history.Info, r), isInFlight) {
			reasons[j.Key(r.first)] = MayBeDisputed
		}
	}
	return reasons
}
