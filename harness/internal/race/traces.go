package race

// This file finds the gaps between a call's statements at which a pause could show a race. It works from the trace of
// each operation, which is the list of the statements that the proxy sees if the operation is a round's first call.

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/dbproxy"
)

// A statement is one element of a trace.
type statement struct {
	dbproxy.Statement
	// isRoutine says that all operations begin with it, as with a login or a rate limit. If it changes something, that
	// alone is no reason for a pause.
	isRoutine bool
	// isOnlyChange says that it is routine, but also the last change of a write that has no other. The data of that write
	// may be in a session, which every operation stores.
	isOnlyChange bool
	// isBackground says that the service also makes it while it is idle. It may be the call's check all the same, but the
	// proxy might hold a poller in place of the call.
	isBackground bool
}

func (s statement) isOwn() bool { return !s.isBackground }

// changesData reports whether a statement changes something, or makes a change visible.
func (s statement) changesData() bool { return len(s.Changes) > 0 || s.IsCommit }

// isParticularChange reports whether a statement makes a change that is not routine.
func (s statement) isParticularChange() bool { return len(s.Changes) > 0 && !s.isRoutine }

// ownChanges returns what the statement changes, if that is a reason for a pause.
func (s statement) ownChanges() []string {
	if s.isRoutine && !s.isOnlyChange {
		return nil
	}
	return s.Changes
}

// readTwice returns the serial order that makes a read twice.
func readTwice(read string) []Call { return []Call{{Write: read}, {Write: read, Client: 1}} }

// traceOperations works out the traces from the rounds of the trial. It then adds the pairs of the reads that store
// something, and sets the gaps of all pairs.
func (e *evidence) traceOperations(o Options) {
	e.traces = map[string][]statement{}
	for _, write := range e.writes() {
		e.traces[write] = e.commonStatements(e.serialRounds(Call{Write: write}), 0)
	}
	for _, read := range e.api.Reads {
		e.traces[read] = e.commonStatements(e.serialRounds(readTwice(read)...), 0)
	}
	markRoutine(e.traces)
	for _, write := range e.writes() {
		if e.replyAlone(write).succeeded() && !slices.ContainsFunc(e.traces[write], statement.isParticularChange) {
			markOnlyChange(e.traces, write)
		}
	}
	e.statements = map[string][]statement{}
	e.additions = map[string][]statement{}
	for operation, trace := range e.traces {
		e.statements[operation] = e.allStatementsOf(operation)
		e.additions[operation] = additionsIn(trace, o.IgnoredTables)
	}
	for _, read := range e.api.Reads {
		// A read that has filled a cache makes fewer statements the second time.
		again := e.commonStatements(e.serialRounds(readTwice(read)...), 1)
		storing := slices.DeleteFunc(slices.Clone(e.traces[read]), func(s statement) bool {
			isAlike := func(other statement) bool { return other.Shape == s.Shape }
			return s.isBackground || len(s.Changes) == 0 && slices.ContainsFunc(again, isAlike)
		})
		for _, write := range e.writes() {
			if len(o.Only) == 0 && conflicting(storing, e.statements[write]) != nil {
				e.pairs = append(e.pairs, &pair{calls: []Call{{Write: write}, {Write: read, Client: 1}}})
			}
		}
	}
	for _, p := range e.pairs {
		p.gaps = e.gapsOf(p)
	}
}

// findJobs sets jobs, from the rounds in which each write was made alone.
func (e *evidence) findJobs() {
	e.jobs = map[string]dbproxy.Point{}
	for _, write := range e.writes() {
		for _, r := range e.serialRounds(Call{Write: write}) {
			if start, hasJob := e.startOfJob(r.replies[0]); hasJob {
				e.jobs[write] = start
			}
		}
	}
}

// withLateJobs returns the orders of two calls, followed by those in which the first starts a job that comes last.
func (e *evidence) withLateJobs(orders [][]Call) [][]Call {
	for _, order := range orders {
		if _, hasJob := e.jobs[order[0].Write]; hasJob {
			orders = append(orders, []Call{{Write: order[0].Write, Client: order[0].Client, HasLateJob: true}, order[1]})
		}
	}
	return orders
}

// startOfJob returns the first statement of SQL of the job that a call has started. A hold in Redis could stop the queue.
//
// A job is known by the statements that follow the reply. But it may also overtake the reply, so the last statements
// count too if they have another connection than the first. Should those be the call's own, holding them only delays it.
func (e *evidence) startOfJob(reply *observation) (_ dbproxy.Point, hasJob bool) {
	isOwnSQL := func(s dbproxy.Statement) bool { return !s.IsRedis && !slices.Contains(e.api.BackgroundShapes, s.Shape) }
	early := algo.Filter(reply.Statements, isOwnSQL)
	all := slices.Concat(early, algo.Filter(reply.LaterStatements, isOwnSQL))
	start := len(early)
	if start > 0 {
		last := all[min(start, len(all)-1)].Connection
		for last != all[0].Connection && all[start-1].Connection == last {
			start--
		}
	}
	if start == len(all) {
		return dbproxy.Point{}, false
	}
	isAlike := func(s dbproxy.Statement) bool { return s.Shape == all[start].Shape }
	return dbproxy.Point{Shape: all[start].Shape, Nth: algo.Count(all[:start], isAlike)}, true
}

// commonStatements returns the statements that the call with this index has made in each of two rounds. The others are
// background work, or fill a cache that lasts. The changes of a poller are left out too.
func (e *evidence) commonStatements(rounds []*round, call int) (common []statement) {
	// The shorter list has less background work, and so gives the order.
	shorter := rounds[1].replies[call].Statements
	longer := rounds[0].replies[call].Statements
	if len(longer) < len(shorter) {
		shorter, longer = longer, shorter
	}
	left := map[string]int{}
	for _, s := range longer {
		left[s.Shape]++
	}
	for _, s := range shorter {
		isBackground := slices.Contains(e.api.BackgroundShapes, s.Shape)
		if left[s.Shape] > 0 && (!isBackground || len(s.Changes) == 0) {
			common = append(common, statement{Statement: s, isBackground: isBackground})
		}
		left[s.Shape]--
	}
	return common
}

// markRoutine marks the statements that all traces have before any other change. They need not be at the same index,
// since a background job may have put its reads in between.
func markRoutine(traces map[string][]statement) {
	tracesWith := func(include func(trace []statement) []statement) map[string]int {
		count := map[string]int{} // by shape
		for _, trace := range traces {
			for _, shape := range slices.Compact(algo.Sorted(algo.Map(include(trace), func(s statement) string { return s.Shape }))) {
				count[shape]++
			}
		}
		return count
	}
	anywhere := tracesWith(func(trace []statement) []statement { return trace })
	beginningOf := func(trace []statement) []statement {
		isParticular := func(s statement) bool { return len(s.Changes) > 0 && anywhere[s.Shape] < len(traces) }
		if at := slices.IndexFunc(trace, isParticular); at >= 0 {
			return trace[:at]
		}
		return trace
	}
	atBeginning := tracesWith(beginningOf)
	for _, trace := range traces {
		for i, s := range beginningOf(trace) {
			trace[i].isRoutine = atBeginning[s.Shape] == len(traces)
		}
	}
}

// markOnlyChange sets isOnlyChange for the last change of a write, and for the same statement in all other traces.
func markOnlyChange(traces map[string][]statement, write string) {
	shape := ""
	for _, s := range traces[write] {
		if len(s.Changes) > 0 {
			shape = s.Shape
		}
	}
	for _, trace := range traces {
		for i, s := range trace {
			trace[i].isOnlyChange = s.isOnlyChange || s.Shape == shape
		}
	}
}

// allStatementsOf returns the trace of an operation, followed by any other statements that it has made in serial rounds,
// even after its reply or after another call.
func (e *evidence) allStatementsOf(operation string) []statement {
	all := slices.Clone(e.traces[operation])
	isKnown := map[string]bool{}
	for _, shape := range slices.Concat(e.api.BackgroundShapes, algo.Map(all, func(s statement) string { return s.Shape })) {
		isKnown[shape] = true
	}
	for _, order := range algo.SortedKeys(e.serial) {
		for _, r := range e.serial[order] {
			for i, call := range r.Calls {
				for _, s := range slices.Concat(r.replies[i].Statements, r.replies[i].LaterStatements) {
					if call.Write == operation && !isKnown[s.Shape] {
						isKnown[s.Shape] = true
						all = append(all, statement{Statement: s})
					}
				}
			}
		}
	}
	return all
}

// conflicting returns the indexes of those of our statements that name what theirs change, or change what theirs name.
// The commit of such a change conflicts too.
func conflicting(ours, theirs []statement) (indexes []int) {
	isNamed := map[string]bool{}
	isChanged := map[string]bool{}
	for _, s := range theirs {
		for _, name := range s.Names {
			isNamed[name] = true
		}
		for _, name := range s.ownChanges() {
			isChanged[name] = true
		}
	}
	hasUncommitted := false
	for i, s := range ours {
		changesTheirs := slices.ContainsFunc(s.ownChanges(), func(name string) bool { return isNamed[name] })
		if changesTheirs || s.IsCommit && hasUncommitted || slices.ContainsFunc(s.Names, func(name string) bool { return isChanged[name] }) {
			indexes = append(indexes, i)
		}
		hasUncommitted = !s.IsCommit && (hasUncommitted || changesTheirs)
	}
	return indexes
}

// A gap lies between two conflicting statements of one call. To the other call, all pauses within it look alike.
type gap struct {
	client int
	// after and before are indexes into the trace of that call. before is its length if only the reply follows.
	after, before int
	// isUsual is false for a gap between two reads of a write. It matters only if those reads must agree.
	isUsual bool
}

// gapsOf returns the gaps of both calls of a pair, in the order of their traces.
func (e *evidence) gapsOf(p *pair) (gaps []gap) {
	for client, call := range p.calls {
		if client == 1 && call.Write == p.calls[0].Write {
			break
		}
		trace := e.traces[call.Write]
		indexes := conflicting(trace, e.statements[p.calls[1-client].Write])
		for i, after := range indexes {
			before := append(indexes, len(trace))[i+1]
			switch {
			case e.isRead(call.Write): // it may store what it has read in memory
				gaps = append(gaps, gap{client, after, before, true})
			case slices.ContainsFunc(trace[before:], statement.changesData): // a later pause would affect only the reply
				gaps = append(gaps, gap{client, after, before, trace[after].changesData() || trace[before].changesData()})
			}
		}
	}
	return gaps
}

// pointOf returns what the proxy is to hold for a pause in a gap of the trace.
func pointOf(trace []statement, g gap) dbproxy.Point {
	at := heldIn(trace, g)
	point := pointAt(trace, at)
	point.HoldsReply = at == g.after
	return point
}

// pointAt returns the point before the statement with this index.
func pointAt(trace []statement, at int) dbproxy.Point {
	isAlike := func(s statement) bool { return s.Shape == trace[at].Shape }
	return dbproxy.Point{Shape: trace[at].Shape, Nth: algo.Count(trace[:at], isAlike)}
}

// heldIn returns the index of the statement at which a gap has its pause. Of the statement that opens the gap, the reply
// is held. A later statement is held before it is sent.
//
// To hold the reply to a read also delays what the call does with that reply in memory. After a change, the call may
// have sent its next statement without waiting, so that statement is held. All calls often share one connection to
// Redis, on which any hold would stop the other call too, so a statement of SQL is preferred.
func heldIn(trace []statement, g gap) int {
	first := trace[g.after]
	within := trace[g.after+1 : min(g.before+1, len(trace))]
	next := slices.IndexFunc(within, statement.isOwn)
	nextInSQL := slices.IndexFunc(within, func(s statement) bool { return s.isOwn() && !s.IsRedis })
	at := g.after
	switch {
	case first.isOwn() && !first.IsRedis && !first.changesData():
	case nextInSQL >= 0:
		at += 1 + nextInSQL
	case next >= 0 && (first.isBackground || first.IsRedis && first.changesData()):
		at += 1 + next
	}
	return at
}
