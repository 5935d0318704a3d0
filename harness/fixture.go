package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/examplestore"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/privatenet"
	"pinyon/kvstores"
)

// fixture is a store of package kvstores as a Target. Most of its methods come from package examplestore.
type fixture struct {
	*examplestore.Store
	program string
	claim   Claim
}

// Fixture returns a fixture store as a Target. program is this binary, which
// runs a node as `program store NAME`.
func Fixture(s kvstores.Store, bug string, options kvstores.Options, program string) Target {
	t, _ := FixtureWith("", s, bug, options, program) // every store has its default workload
	return t
}

// FixtureWith is Fixture under a workload; "" is that of the bug, or else the store's
// default. The error is ErrWorkload.
func FixtureWith(workload string, s kvstores.Store, bug string, options kvstores.Options, program string) (Target, error) {
	f := &fixture{Store: examplestore.New(s, bug, options), program: program}
	if i := slices.IndexFunc(s.Bugs, func(b kvstores.Bug) bool { return b.Name == bug && b.Workload != "" }); i >= 0 {
		if workload = cmp.Or(workload, s.Bugs[i].Workload); workload != s.Bugs[i].Workload {
			return nil, fmt.Errorf("%w %q for the bug %s, which shows only under %s", ErrWorkload, workload, bug, s.Bugs[i].Workload)
		}
	}
	var err error
	f.claim, err = claimOf(f.Store.Claim(nemesis.CanPatchClocks), workload)
	f.claim.Apart = s.Apart
	f.claim.bugNeedsMoves = slices.ContainsFunc(s.Bugs, func(b kvstores.Bug) bool {
		return b.Name == bug && b.NeedsMovingClients
	})
	if bug != "" {
		f.claim.Name += " --bug " + bug
		f.claim.RecoverWithin = buggyRecoverWithin
	}
	return f, err
}

// buggyRecoverWithin is the time to recover for a fixture with a bug. It is short so that a demonstration does not take
// a minute. A correct fixture has the usual time, since a slow machine must not fail it.
const buggyRecoverWithin = 5 * time.Second

func (f *fixture) Claim() Claim { return f.claim }

func (f *fixture) Command(n NodeSpec) (Command, error) {
	return Command{Path: f.program, Args: f.Args(n), Env: []string{"PINYON_NODE=1"}}, nil
}

func (f *fixture) Connect(ctx context.Context, name, address string) (Client, error) {
	return f.NewClient(name, address, clients.SessionToken(ctx)), nil
}

// moveTo returns a copy whose connections start inside the network.
func (f *fixture) moveTo(_ context.Context, _ *cluster.Cluster, network *privatenet.Network) (Target, error) {
	return &fixture{Store: f.Inside(network), program: f.program, claim: f.claim}, nil
}

// upgrades returns the programs with which upgrades restart a node. The next version of a fixture is the same program,
// which fixture.Command starts with other options.
func (c *Config) upgrades() []string {
	if f, ok := c.Target.(*fixture); ok && f.CanUpgrade() {
		return []string{f.program}
	}
	return c.Upgrades
}
