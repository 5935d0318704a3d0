package probe

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
)

// This file has the entry point, Run, with its configuration. Run chooses the suite of tests for the kind of store,
// and holds the state that all parts of a suite share.

// Store is a running store whose adapter has already contacted it. The probe gets an empty prefix or table in it.
type Store struct {
	Claim     harness.Claim // the store's name, operations and level, from its adapter
	Endpoints []Endpoint
	// MayBeSharded says that different keys may have different primaries.
	MayBeSharded bool
	// Open connects a new client to the endpoint whose Node is node.
	Open func(ctx context.Context, node string) (harness.Client, error)
}

// Endpoint is one address of a store.
type Endpoint = harness.Endpoint

// Config says what to probe, and how hard.
type Config struct {
	Store
	Scheme  string   // of the store's URL, such as "s3"; it chooses the suite
	Dir     string   // the directory for the results; it must exist
	Require []string // guarantees that must hold, claimed or not; see Accepts
	Seed    uint64   // for the random choices of the load
	// Duration is the time for all load together. A guarantee that needs longer to get its chances runs longer.
	Duration time.Duration
	Rate     float64       // operations a second, on average
	Timeout  time.Duration // of one operation
	// Options are the store options that the user or a cluster file chose. Some, such as one that allows stale
	// reads, lower the level that the store promises.
	Options map[string]string
	// DeclaredLevel is the level that a cluster file claims for a key-value store, or "". As in a run, it is promised
	// of every endpoint, whatever the adapter, the options or the manual say.
	DeclaredLevel string
	// Say, if set, shows a message about the probe's progress.
	Say func(format string, args ...any)
}

// suite is the set of tests for one kind of store.
type suite struct {
	schemes []string                      // of the URLs of such stores
	accept  func(name string) error       // returns an error unless the suite has a guarantee of that name
	run     func(context.Context, *probe) // tests all guarantees, and adds the findings to the report
}

var suites = []suite{
	{[]string{"s3"}, acceptS3, runS3},
	{[]string{"postgres", "postgresql", "mysql", "mariadb"}, acceptSQL, runSQL},
	{[]string{fsadapter.Scheme}, acceptFiles, runFiles},
}

// suiteFor returns the suite for a URL scheme. A store of any unlisted scheme is taken for a key-value store.
func suiteFor(scheme string) suite {
	for _, s := range suites {
		if slices.Contains(s.schemes, scheme) {
			return s
		}
	}
	return suite{schemes: nil, accept: acceptKV, run: runKV}
}

// Accepts returns nil if name is a guarantee that can be required of stores with this URL scheme, and otherwise an
// error that lists the valid names.
func Accepts(scheme, name string) error { return suiteFor(scheme).accept(name) }

// UsesClaimedLevel reports whether stores with this URL scheme are checked against the level of their claim. That is so
// for key-value stores. The other suites have their own claims.
func UsesClaimedLevel(scheme string) bool { return suiteFor(scheme).schemes == nil }

// Run probes the store, and keeps histories and counterexamples in c.Dir. When ctx ends, the load stops,
// and the checks get half a second more; what they have not decided by then is untested. An error means that there
// is no report.
func Run(ctx context.Context, c Config) (*Report, error) {
	return runSuite(ctx, c, suiteFor(c.Scheme).run)
}

// runSuite is Run with the given tests.
func runSuite(ctx context.Context, c Config, run func(context.Context, *probe)) (*Report, error) {
	p := &probe{Config: c, random: rand.New(rand.NewPCG(c.Seed, 0))}
	p.interrupted = ctx.Done()
	checking, release := budget.Grace(ctx)
	defer release()
	p.checkContext = checking
	p.limits.slowdown = 1 // the factor by which throttling has lowered the load
	p.firstReplicationID = map[string]string{}
	p.report = &Report{
		Store:     c.Claim.Name,
		Endpoints: c.Endpoints,
		Started:   time.Now().UTC().Format(time.RFC3339),
		Seed:      c.Seed,
	}
	run(ctx, p)
	p.disclaimAfterFailover() // Redis and Valkey promise nothing if their primary has changed
	p.report.Interrupted = ctx.Err() != nil
	// Requests counts all requests that were sent. Its notes are about those that failed or were slow.
	p.report.Notes = append(p.report.Notes, p.report.Requests.notes()...)
	p.report.Notes = append(p.report.Notes, p.throttlingNotes()...)
	return p.report, p.err
}

// probe is the state of one call of Run. Of its methods, only fail, countRequest, detectFailover and newValue may be
// called concurrently.
type probe struct {
	Config
	report    *Report
	random    *rand.Rand
	lastValue atomic.Int64 // the latest result of newValue
	// storeIsSlow is set once a round has taken over a second, or keys must rest between writes. Rounds then use
	// more keys, with fewer writers for each.
	storeIsSlow bool
	limits      limits // what is known of the store's throttling; see pacing.go

	interrupted  <-chan struct{} // closed when the user interrupts the probe
	checkContext context.Context // of all checks and explanations; it ends half a second after an interrupt

	mutex sync.Mutex // guards the fields below, and report.Requests
	err   error      // the first error that was passed to fail

	// Each primary of Redis or Valkey has a replication ID of its own, so a second ID reveals a failover.
	// firstReplicationID has the first ID that was seen: for each key if MayBeSharded, and else under "".
	firstReplicationID map[string]string
	failedOver         bool // a result has shown another ID
}

// fail records err as the error of Run, unless err is nil or an error is already recorded. It is for Pinyon's own
// errors, such as a full disk, and not for the store's.
func (p *probe) fail(err error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.err = cmp.Or(p.err, err)
}

// newValue returns an integer that no earlier call has returned, so that each write has a unique value.
func (p *probe) newValue() history.Value { return history.Int(p.lastValue.Add(1)) }

// addFinding adds a finding to the report, and marks it as required if the user has named it.
func (p *probe) addFinding(f Finding) {
	f.Required = slices.Contains(p.Require, f.Name)
	p.report.Findings = append(p.report.Findings, f)
}

// stateOf returns the state of the guarantee with this name, or "" if there is no finding about it yet.
func (p *probe) stateOf(name string) State {
	for _, f := range p.report.Findings {
		if f.Name == name {
			return f.State
		}
	}
	return ""
}
