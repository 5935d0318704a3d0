package harness

// This file connects the comparison of replicas (package internal/checks) to each kind of Target, and to continuous
// runs.

import (
	"context"
	"errors"
	"slices"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// Replicated is a Target whose nodes tell their state, if its claim says so. See docs/reference/replica-checks.md.
type Replicated interface {
	// State returns how far the node behind address has applied the store's log, and optionally a digest of its data
	// at that position, as in "1042 9f3c".
	State(ctx context.Context, node, address string) (string, error)
}

// stateAsker returns the function that asks a node for its state, over a link that no fault touches. It returns nil if
// the target claims no such thing.
func stateAsker(target Target, cl *deployment) func(context.Context, string) (string, error) {
	if !target.Claim().HasState {
		return nil
	}
	return func(ctx context.Context, node string) (string, error) {
		replicated, ok := target.(Replicated)
		if !ok {
			return "", errors.New("the claim has HasState, but the target has no method State")
		}
		if cl.Traits().OwnsNodes && (!cl.IsUp(node) || cl.IsPaused(node)) {
			return "", errors.New("the node was not running")
		}
		link := faultnet.Link{From: cluster.Admin, To: node}
		return replicated.State(cl.WithRoutes(ctx, link), node, cl.Address(link))
	}
}

func (p *program) State(ctx context.Context, node, address string) (string, error) {
	var reply struct{ State string }
	err := p.call(ctx, adapter.Request{Call: "state", Node: node, Address: address}, &reply)
	return checks.StateWithoutSecrets(reply.State, redact.Message), err
}

// State asks the adapter for the state of a node. The node's URL takes the place of the address.
func (a *Attached) State(ctx context.Context, node, _ string) (string, error) {
	ctx = cluster.ContextWithRoutes(ctx, node, a.addresses)
	return a.program.State(ctx, node, a.addresses[node][adapter.ClientPort])
}

// State runs the file's state command, or else asks the adapter.
func (d *clusterFileTarget) State(ctx context.Context, node, address string) (string, error) {
	if d.file.parsed.State == "" {
		return d.clients.State(ctx, node, address)
	}
	answer, err := d.RunStateCommand(ctx, node)
	return checks.StateWithoutSecrets(answer, redact.Message), err
}

// errBrokenReplica ends a continuous run in which a replica has diverged or is stuck.
var errBrokenReplica = errors.New("a replica has diverged or is stuck")

// checkReplicas waits until the replicas have caught up after a round of faults, and records the result. It reports
// whether the run may go on.
func (s *continuousRun) checkReplicas(ctx context.Context, l *load) (goOn bool) {
	var faults []checks.Fault
	var serves bool
	s.locked(func() {
		faults = faultsForChecks(s.faults.latest)
		serves = !s.recovery.Unavailable
	})
	if serves {
		l.checks.WatchReplicas(ctx, faults)
	}
	latest := l.checks.Replicas()
	var known []report.Failure
	s.locked(func() {
		known = s.replicas.Failures()
		s.replicas = latest
	})
	goOn = true
	for _, failure := range latest.Failures() {
		if slices.ContainsFunc(known, func(f report.Failure) bool { return f.Symptom == failure.Symptom }) {
			continue
		}
		s.locked(s.save)
		s.Say("%s: %s", failure.Verdict, phrase.Printable(failure.Text))
		goOn = goOn && (failure.Allowed || s.Endless.KeepGoing)
	}
	return goOn
}
