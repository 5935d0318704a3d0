package checks

// This file keeps track of when each node last served a read and a write, and of how the attempts since then failed.
// The check of recovery (unavailable.go) asks it whether the store serves again.

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
)

// service is a kind of operation that a store must serve. Its values appear in report.Unavailability.Missed.
type service string

const (
	readService  service = "read"
	writeService service = "write"
)

const (
	// maxDistinctErrors bounds the errors that are counted for one node, since each may have a new text.
	maxDistinctErrors = 64
	// refusalsOfAStandby is how many of its first operations a node must refuse to be taken for a standby.
	refusalsOfAStandby = 3
)

// attempts sums up the operations of one service, at one node or several. Times are those of the run's clock.
type attempts struct {
	servedCall   int64 // the call of the latest operation that was served
	servedReturn int64 // its return; 0 if none was ever served

	// These describe the failures since then, as far as they came after serviceLog.forgetFailures.
	failures   int
	failedCall int64          // the call of the latest
	never      bool           // the latest said that the node will never answer otherwise
	lastError  string         // of the latest; for several nodes, that of the last node
	errors     map[string]int // how often each error came
}

// commonestError returns the most frequent error, or "".
func (a attempts) commonestError() string {
	if len(a.errors) == 0 {
		return ""
	}
	byCount := func(x, y string) int { return cmp.Compare(a.errors[x], a.errors[y]) }
	return slices.MaxFunc(algo.SortedKeys(a.errors), byCount)
}

// nodeService is a key of serviceLog.attempts.
type nodeService struct {
	node    string
	service service
}

// serviceLog has the attempts of all nodes.
type serviceLog struct {
	mutex    sync.Mutex
	attempts map[nodeService]attempts
	// firstRefusals counts, by node, the operations that it refused before it served any. It is -1 once the node has
	// served one without having been taken for a standby.
	firstRefusals map[string]int
}

// add notes an operation that has ended. served says whether it counts as served.
func (s *serviceLog) add(at nodeService, called, returned int64, r workload.Result, served bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	a := s.attempts[at]
	if served {
		s.attempts[at] = attempts{servedCall: max(a.servedCall, called), servedReturn: max(1, returned)}
		return
	}
	a.failures++
	a.failedCall = max(a.failedCall, called)
	a.never = r.Never
	a.lastError = r.Error
	if a.errors == nil {
		a.errors = map[string]int{}
	}
	if a.errors[r.Error] > 0 || len(a.errors) < maxDistinctErrors {
		a.errors[r.Error]++
	}
	s.attempts[at] = a
}

// addFirstOutcome counts a node's refusals, until it serves an operation or is taken for a standby.
func (s *serviceLog) addFirstOutcome(node string, outcome history.Outcome) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	switch refusals := s.firstRefusals[node]; {
	case refusals < 0 || refusals >= refusalsOfAStandby: // it is decided
	case outcome == history.OK:
		s.firstRefusals[node] = -1
	case outcome == history.Fail:
		s.firstRefusals[node]++
	}
}

// addFirstReads notes that some nodes served a read just before the load began.
func (s *serviceLog) addFirstReads(nodes []string) {
	for _, id := range nodes {
		s.add(nodeService{node: id, service: readService}, 0, 0, workload.Result{}, true)
		s.addFirstOutcome(id, history.OK)
	}
}

// NodesThatServeReads tries one read at each node before the load begins, and returns those that served it. Only
// such a node can be blamed for serving none later, and the load alone may not show that: on a slow machine, or at
// a low rate, a fault can come before a node's first read. The read changes nothing, and is not recorded.
func NodesThatServeReads(
	ctx context.Context, connect clients.ConnectFunc, work *workload.Workload, nodes []string,
) []string {
	if !work.FinalReadRepeats() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, maxProbeTimeout)
	defer cancel()
	served := make([]string, len(nodes))
	async.Each(nodes, func(i int, id string) {
		name := cluster.Admin + "." + id
		client, err := connect(ctx, name, faultnet.Link{From: cluster.Admin, To: id})
		if err != nil {
			return
		}
		defer client.Close()
		op := work.Generator(0, name).ScriptedRead(workload.KeyName(0))
		if client.Do(ctx, op).Outcome == history.OK {
			served[i] = id
		}
	})
	return slices.DeleteFunc(served, func(id string) bool { return id == "" })
}

// forgetFailures drops the failures so far, which the faults explain.
func (s *serviceLog) forgetFailures() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for at, a := range s.attempts {
		s.attempts[at] = attempts{servedCall: a.servedCall, servedReturn: a.servedReturn}
	}
}

// total sums up the attempts at some nodes. The field never is set if it is at all of them.
func (s *serviceLog) total(what service, nodes ...string) attempts {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	sum := attempts{never: true, errors: map[string]int{}}
	for _, id := range nodes {
		a := s.attempts[nodeService{node: id, service: what}]
		sum.servedCall = max(sum.servedCall, a.servedCall)
		sum.servedReturn = max(sum.servedReturn, a.servedReturn)
		sum.failures += a.failures
		sum.failedCall = max(sum.failedCall, a.failedCall)
		sum.never = sum.never && a.never
		sum.lastError = a.lastError
		for text, count := range a.errors {
			if !a.never { // a standby's refusal does not say what is wrong
				sum.errors[text] += count
			}
		}
	}
	return sum
}

// sawStandby reports whether some node refused all of its first operations. Only a primary serves in such a store,
// whether or not its claim says so, and a former primary must not be blamed for refusing too.
func (s *serviceLog) sawStandby() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, refusals := range s.firstRefusals {
		if refusals >= refusalsOfAStandby {
			return true
		}
	}
	return false
}

// Observe takes note of an attempt of any client. It must be one of the load's listeners.
func (c *Checks) Observe(a clients.Attempt) {
	r := a.Result
	if r.Served {
		r.Outcome = history.OK
	}
	ok := r.Outcome == history.OK
	if ok || !c.Cluster.WasKilled(a.Node) { // a kill explains a refusal better than a role does
		c.services.addFirstOutcome(a.Node, r.Outcome)
	}
	// If the mix has no reads, only its other operations can show that a node serves.
	if a.FinalRead || slices.Contains(c.ops.Reads, a.Op.F) || c.ops.Reads == nil && !a.ByAdmin {
		c.services.add(nodeService{node: a.Node, service: readService}, a.Called, a.Returned, r, ok)
	}
	if slices.Contains(c.ops.Writes, a.Op.F) && !c.Work.IsReadOnlyTransaction(a.Op) {
		refused := c.ops.MayRefuse && a.Sent && r.Outcome == history.Fail
		c.services.add(nodeService{node: a.Node, service: writeService}, a.Called, a.Returned, r, ok || refused)
	}
}
