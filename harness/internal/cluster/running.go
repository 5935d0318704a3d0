package cluster

// This file has the Location of a store that was running before the harness came.

import (
	"context"

	"pinyon/faultnet"
	"pinyon/harness/internal/process"
)

// running is a store whose nodes belong to somebody else. Its cluster has their addresses, but no processes, logs or
// directories, and no link that a fault could hit.
type running struct {
	urls    map[string]map[string]string
	reserve func() error
}

// AlreadyRunning returns the Location of a store that the harness neither starts nor stops. urls has the addresses of
// its nodes, by node and port. reserve is called when the cluster is made, and fails if the store cannot take a run.
func AlreadyRunning(urls map[string]map[string]string, reserve func() error) Location {
	return running{urls: urls, reserve: reserve}
}

func (running) Traits() Traits                   { return Traits{} }
func (running) Check(s *faultnet.Schedule) error { return refusePacketFaults(s) }

func (r running) open(_ context.Context, c *Cluster) error {
	noLinks := faultnet.New(0)
	c.links = noLinks
	c.toClose = append(c.toClose, noLinks)
	return r.reserve()
}

func (r running) addresses(_ faultnet.Link, to string) map[string]string { return r.urls[to] }

// There is no process to start or to watch.

func (running) start(context.Context) error         { return nil }
func (running) place(string) process.Placement      { return process.Placement{} }
func (running) setRunning(string, bool)             {}
func (running) portTaken(string) bool               { return false }
func (running) bypasses() ([]Bypass, error)         { return nil, nil }
func (running) notices(*faultnet.Schedule) []string { return nil }
