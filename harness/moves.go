package harness

// This file settles whether the clients of a run move between the nodes. Package internal/clients moves them.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/workload"
	"pinyon/internal/remark"
)

// ErrCannotMove means that Config.MovingClients does not suit the store, or the numbers of nodes and clients.
var ErrCannotMove = errors.New("the clients cannot move")

// clientsMove reports whether the run has moving clients.
func (c *Config) clientsMove() bool { return c.settleMoves(&settler{}) }

// settleMoves is clientsMove, and adds the setting to s.
func (c *Config) settleMoves(s *settler) bool {
	// Swarm is there to find a bug without being told how.
	byDefault := c.Target.Claim().bugNeedsMoves && !c.isSwarm()
	return *settleOne(s, "moving-clients", c.MovingClients, nil, &byDefault)
}

// whyNoClientCanMove returns nil if clients could move. The numbers of nodes and clients must be settled.
func (c *Config) whyNoClientCanMove() error {
	claim := c.Target.Claim()
	model := cmp.Or(c.Model, claim.Model)
	switch nodes := len(c.topology(c.Nodes, 1).Dialed()); {
	case claim.MovingClients == adapter.NoMoves:
		return fmt.Errorf("the claim of %s has moving_clients: never; leave out --moving-clients", claim.Name)
	case claim.MovingClients != adapter.OneSession && workload.ModelEntry(model).Traits.Workload.FollowsClients:
		return fmt.Errorf("the model %s compares the calls of a client across its connections, so --moving-clients needs "+
			"a claim whose moving_clients is %s", model, adapter.OneSession)
	case claim.MovingClients != adapter.OneSession && claim.Sessions == history.SessionsByClient:
		return fmt.Errorf("with sessions: client, all connections of a client are one session, so --moving-clients needs "+
			"a claim whose moving_clients is %s", adapter.OneSession)
	case nodes == 1:
		return errors.New("there is only one node; add nodes, or leave out --moving-clients")
	case c.Clients <= nodes:
		return fmt.Errorf("one client stays with each of the %d nodes, so --moving-clients needs --clients %d or more",
			nodes, nodes+1)
	}
	return nil
}

// drawMoves reports whether swarm lets the clients move. The numbers of nodes and clients must be settled.
func (c *Config) drawMoves() bool {
	// What a claim says of moving clients is about its own level.
	if c.Target.Claim().MovingClients == "" || c.Level != "" || c.Nodes < 1 || c.whyNoClientCanMove() != nil ||
		slices.Contains(faultnet.SplitFaults(c.Faults), faultnet.FirstSwarm) {
		return false
	}
	// Only a paused leader still believes in itself after another has been elected, so no pause is wasted.
	return slices.Contains(c.swarmFaults(c.Nodes), "pause") || drawOne(c.Seed, drawsMoves, false, true)
}

// moves returns how the clients move, or nil if they do not.
func (c *Config) moves() *clients.Moves {
	if !c.clientsMove() {
		return nil
	}
	return &clients.Moves{Seed: c.Seed, KeepSessions: c.Target.Claim().MovingClients == adapter.OneSession}
}

// warnAboutMoves says if the clients of a run were meant to move but never did.
func (c *Config) warnAboutMoves(sum *Summary) {
	if sum.moves != nil && sum.moves.Count() == 0 {
		// In a run of swarm, the moves were drawn and not asked for.
		remark.MovesUntested.ExcusedIf(c.isSwarm()).Warn(&sum.warnings, "no moving client was served by a second node",
			"a client moves about once a second, so raise --duration")
	}
}

func (c *Config) isSwarm() bool {
	return IsSwarm(c.Faults) || c.Schedule != nil && IsSwarm(c.Schedule.Profile)
}

// moveNotices says how the run has treated the sessions of moving clients, where a user might expect otherwise.
func (c *Config) moveNotices() []string {
	claim := c.Target.Claim()
	switch {
	case !c.clientsMove():
	case claim.MovingClients == "":
		return []string{fmt.Sprintf("the claim of %s does not say whether it holds for clients that move, so each had a "+
			"separate session at each node; to check sessions across nodes, set its moving_clients to %s",
			claim.Name, adapter.OneSession)}
	case claim.MovingClients == adapter.SessionPerNode && !c.ordersSessionsByTime():
		return []string{"no session guarantee was checked across nodes, because the claim's moving_clients is " +
			adapter.SessionPerNode + " and not " + adapter.OneSession}
	case claim.MovingClients == adapter.OneSession && !c.checksClaimedLevel():
		return []string{fmt.Sprintf("each client kept its session when it moved, as %s allows at its own level, %s; "+
			"to keep sessions at one node, use --moving-clients=false", claim.Name, c.claimedLevel())}
	}
	return nil
}
