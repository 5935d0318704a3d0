package harness

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

func TestSwarmMovesClientsOnlyWhereAllowed(t *testing.T) {
	effort.Slow(t)
	for _, c := range []struct {
		claimed string
		given   Config
		mayMove bool
	}{
		{adapter.OneSession, Config{Faults: "swarm"}, true},
		{adapter.SessionPerNode, Config{Faults: "swarm"}, true},
		{adapter.NoMoves, Config{Faults: "swarm"}, false},
		{"", Config{Faults: "swarm"}, false},
		{adapter.OneSession, Config{Faults: "swarm-1"}, false},
		{adapter.OneSession, Config{Faults: "swarm", Level: "sequential"}, false},
		{adapter.OneSession, Config{Faults: "swarm", Clients: 3}, false},
		{adapter.OneSession, Config{Faults: "swarm", MovingClients: new(false)}, false},
	} {
		const seeds = 20
		moved := 0
		for seed := range uint64(seeds) {
			target := storeClaiming(nil, "compact")
			c.given.Seed = seed
			c.given.Target = target
			earlier, err := c.given.SwarmLoad().PlannedSchedule()
			must(t, err)
			target.claim.MovingClients = c.claimed
			c.given.Target = target
			drawn := c.given.SwarmLoad()
			if plan, err := drawn.PlannedSchedule(); err != nil || !reflect.DeepEqual(plan, earlier) {
				t.Errorf("%q, seed %d: the schedule has changed: %v", c.claimed, seed, err)
			}
			if drawn.clientsMove() {
				moved++
			}
		}
		if moved > 0 != c.mayMove || moved == seeds {
			t.Errorf("%q, %+v: the clients move with %d seeds", c.claimed, c.given, moved)
		}
	}
}

func TestMovesThatCannotBeMadeAreRefused(t *testing.T) {
	never := storeClaiming(nil)
	never.claim.MovingClients = adapter.NoMoves
	ids := claiming{claim: Claim{Claim: adapter.Claim{Model: "client-monotonic-ids", Ops: []string{"generate"}}}}
	for _, c := range []Config{
		{Target: never}, {Target: ids}, {Target: storeClaiming(nil), Nodes: 1}, {Target: storeClaiming(nil), Clients: 3},
	} {
		must(t, c.Vain())
		c.MovingClients = new(true)
		if !errors.Is(c.Vain(), ErrCannotMove) {
			t.Errorf("%+v was accepted", c)
		}
	}
}

func TestARunWithoutAMoveHasACaveat(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, ops := range []int{1, 0} {
		c := Config{Target: fixtureOf(t, "kvzab", ""), MovingClients: new(true), Faults: "none", Ops: ops, Rate: 200}
		c.Duration = 3 * time.Second
		sum := recorded(t, c)
		_, why := sum.toRun(nil).Verdict(&spec.Verdict{Kind: spec.Consistent})
		if strings.Contains(why, "--allow moves-untested") != (ops == 1) {
			t.Errorf("Ops %d: after %d moves, the run is vacuous because %q", ops, sum.moves.Count(), why)
		}
	}
}

func TestOnlyMovingClientsExposeLocalSessions(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	isViolation := func(bug string, moves bool, seed uint64) bool {
		c := Config{Target: fixtureOf(t, "kvzab", bug), MovingClients: &moves, Clients: 12, Rate: 300, Seed: seed}
		c.Faults = "isolate-one"
		c.Duration = 4 * time.Second
		r, err := pinyon.CheckFile(t.Context(), recorded(t, c).History, pinyon.Options{})
		must(t, err)
		return r.Kind == pinyon.Violation
	}
	seed := uint64(1)
	for ; !isViolation("local-sessions", true, seed); seed++ {
		if seed == 8 {
			t.Fatal("moving clients did not expose the bug")
		}
	}
	if isViolation("local-sessions", false, seed) {
		t.Error("the bug shows with fixed clients")
	}
	if isViolation("", true, seed) {
		t.Error("the correct store is blamed")
	}
}
