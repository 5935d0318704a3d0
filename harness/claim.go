package harness

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
)

// claimOf validates and converts an adapter's claim.
func claimOf(a adapter.Claim) (c Claim, err error) {
	c = Claim{Name: a.Name, Model: a.Model, Level: a.Level, Oracles: a.Oracles, Ops: a.Ops, Read: a.Read, Keys: a.Keys,
		Leaderless: a.Leaderless, Direct: a.Links != nil && !*a.Links, Ports: a.Ports, Unprivileged: a.Unprivileged,
		Options: a.Options, Nodes: a.Nodes, Rate: a.Rate, AllowCrashes: a.AllowCrashes, Failover: time.Duration(a.FailoverMS) * time.Millisecond,
		Timeout: time.Duration(a.TimeoutMS) * time.Millisecond, Startup: time.Duration(a.StartMS) * time.Millisecond}
	switch {
	case c.Name == "" || c.Model == "" || len(c.Ops) == 0:
		return c, errors.New("its claim needs name, model and ops")
	case c.Keys < 0 || c.Nodes < 0 || c.Rate < 0 || c.Timeout < 0 || c.Startup < 0:
		return c, errors.New("claim: keys, nodes, rate, timeout_ms and start_ms must not be negative")
	case a.FailoverMS < 0 || a.FailoverMS > time.Hour.Milliseconds():
		return c, fmt.Errorf("claim: failover_ms is %d; expected milliseconds, up to an hour", a.FailoverMS)
	}
	if a.Initial != nil {
		if c.Initial, err = history.ParseValue(string(a.Initial)); err != nil {
			return c, fmt.Errorf("claim: initial: %w", err)
		}
	}
	if a.Mix != "" {
		if c.Mix, err = ParseMix(a.Mix); err == nil {
			err = c.Mix.fits(c)
		}
		if err != nil {
			return c, fmt.Errorf("claim: mix: %w", err)
		}
	}
	return c, nil
}

// portNames lists each of a node's ports once, the client port first.
func (c Claim) portNames() []string {
	names := []string{adapter.ClientPort}
	for _, name := range c.Ports {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
