package harness

// This file connects the clients of a run (package internal/clients) and its checks (package internal/checks) to the
// Target and the cluster.

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/observer"
	"pinyon/harness/internal/runclock"
	"pinyon/internal/algo"
)

// DefaultRecoverWithin is the time limit for serving again, unless the user or the store's claim sets another.
const DefaultRecoverWithin = time.Minute

// load is the work of all clients of a run, with those who watch it.
type load struct {
	*clients.Load
	checks   *checks.Checks
	observer *observer.Observer
}

// newLoad prepares the clients and the checks of a run. firstReaders is the result of checks.NodesThatServeReads. The
// caller must close the observer.
func (c *Config) newLoad(
	ctx context.Context, cl *deployment, clock runclock.Clock, rec *history.Recorder,
	sum *Summary, firstReaders []string,
) (l *load, err error) {
	l = &load{Load: &clients.Load{
		Settings: clients.Settings{
			Clients:  cl.Topology.Clients,
			Duration: c.Duration,
			Endless:  c.Endless != nil,
			Ops:      c.Ops,
			Rate:     c.Rate,
			Think:    c.Think,
			Timeout:  c.Timeout,
		},
		Connect:  connectTo(c.Target, cl),
		Work:     c.newWorkload(),
		Clock:    clock,
		Recorder: rec,
		Moves:    c.moves(),

		KeepsTokens: c.sessions() == history.SessionsByClient,
	}}
	if l.observer, err = c.observe(cl, l.Load); err != nil {
		return nil, err
	}
	claim := c.Target.Claim()
	run := checks.Run{
		Nodes:        cl.Topology.Dialed(),
		Topology:     cl.Topology,
		Cluster:      cl,
		Clients:      l.Load,
		Work:         l.Work,
		Promises:     c.promises(),
		StoreErr:     c.targetErr,
		State:        stateAsker(c.Target, cl),
		Clock:        clock,
		Granularity:  sum.Granularity,
		Recorder:     rec,
		History:      sum.History,
		Continuous:   c.Endless != nil,
		Model:        c.Model,
		Level:        cmp.Or(c.Level, claim.Level),
		Timeout:      c.Timeout,
		Startup:      claim.Startup,
		FirstReaders: firstReaders,
		Say:          c.Say,
	}
	l.checks = checks.New(ctx, run)
	l.Listeners = []func(clients.Attempt){l.observer.Add, l.checks.Observe}
	return l, nil
}

// targetErr says why the target's adapter answers no more, or returns nil.
func (c *Config) targetErr() error {
	if target, ok := c.Target.(interface{ Err() error }); ok {
		return target.Err()
	}
	return nil
}

// observe starts to gather the statistics of a load.
func (c *Config) observe(cl *deployment, l *clients.Load) (*observer.Observer, error) {
	claim := c.Target.Claim()
	logErrors, errLogErrors := claim.compile("log_errors", claim.LogErrors)
	moments, errMoments := claim.compile("moments", claim.Moments)
	if err := cmp.Or(errLogErrors, errMoments); err != nil {
		return nil, err
	}
	settings := observer.Settings{
		Nodes:       cl.Topology.Dialed(),
		PrimaryOnly: claim.PrimaryOnly,
		Continuous:  c.Endless != nil,
		Logs:        map[string]*nodelog.Log{},
		LogErrors:   logErrors,
		Moments:     moments,
	}
	for _, id := range cl.StartedNodes() {
		settings.Logs[id] = cl.Log(id)
	}
	return observer.Start(settings, l.Clock, l.Work), nil
}

// compile compiles the patterns in one field of the claim.
func (c Claim) compile(field string, texts []string) (patterns []*regexp.Regexp, err error) {
	for _, text := range texts {
		pattern, err := regexp.Compile(text)
		if err != nil {
			return nil, fmt.Errorf(`the claim of %s has %q in %q: %w`, c.Name, text, field, err)
		}
		patterns = append(patterns, pattern)
	}
	return patterns, nil
}

// connectTo returns the function with which clients connect to the nodes of a cluster.
func connectTo(target Target, cl *deployment) clients.ConnectFunc {
	return func(ctx context.Context, name string, link faultnet.Link) (clients.Client, error) {
		return target.Connect(cl.WithRoutes(ctx, link), name, cl.Address(link))
	}
}

// faultsForChecks returns what the checks need to know of the faults.
func faultsForChecks(evidence []Evidence) []checks.Fault {
	return algo.Map(evidence, func(e Evidence) checks.Fault {
		fault := checks.Fault{Kind: e.Kind, Text: e.Hits, Applied: e.Applied, From: e.From, To: e.To}
		if e.Applied && e.Kind != faultnet.Command { // a user's fault goes by its name
			fault.Text = nemesis.Narrate(e.Step)
		}
		return fault
	})
}

// faultsForStatistics returns the faults that were applied, as the statistics name them.
func faultsForStatistics(evidence []Evidence) (faults []report.FaultImpact) {
	for _, e := range evidence {
		if !e.Applied {
			continue
		}
		fault := report.FaultImpact{Label: e.Label(), Text: nemesis.Narrate(e.Step), From: e.From, To: e.To}
		switch e.Kind {
		case faultnet.Command: // the user's own faults are told apart by their names
			fault.Label = e.Hits
			fault.Text = e.Hits
		case faultnet.Drop: // as a sweep's findings call it
			fault.Label = "partition"
		}
		faults = append(faults, fault)
	}
	return faults
}
