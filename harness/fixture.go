package harness

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/privatenet"
	"pinyon/kvstores"
)

// fixture is a store of package kvstores as a Target.
type fixture struct {
	store   kvstores.Store
	bug     string
	options kvstores.Options
	program string
	http    *http.Client
	claim   Claim
	dial    dialFunc // nil unless the clients run on a private network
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
	f := &fixture{store: s, bug: bug, options: options, program: program, http: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	if i := slices.IndexFunc(s.Bugs, func(b kvstores.Bug) bool { return b.Name == bug && b.Workload != "" }); i >= 0 {
		if workload = cmp.Or(workload, s.Bugs[i].Workload); workload != s.Bugs[i].Workload {
			return nil, fmt.Errorf("%w %q for the bug %s, which shows only under %s", ErrWorkload, workload, bug, s.Bugs[i].Workload)
		}
	}
	var err error
	if f.claim, err = claimOf(fixtureClaim(s, options), workload); bug != "" {
		f.claim.Name += " --bug " + bug
	}
	f.claim.Apart = s.Apart
	if bug != "" {
		f.claim.RecoverWithin = buggyRecoverWithin
	}
	return f, err
}

// buggyRecoverWithin is the time to recover for a fixture with a bug. It is short so that a demonstration does not take
// a minute. A correct fixture has the usual time, since a slow machine must not fail it.
const buggyRecoverWithin = 5 * time.Second

// kvOps are the operations of the model kv.
var kvOps = []string{"get", "put", "cas", "append", "add", "delete"}

func fixtureClaim(s kvstores.Store, options kvstores.Options) adapter.Claim {
	c := adapter.Claim{Name: s.Name, Keys: s.Keys, Leaderless: s.Leaderless, Converges: s.Converges,
		Survives: s.Survives, Moments: s.Moments, Mix: s.Mix}
	for _, action := range s.Actions {
		c.Actions = append(c.Actions, adapter.Action(action))
	}
	// Swarm lets the clocks of a store drift if it survives wrong clocks, and not every machine can do that.
	if i := slices.Index(c.Survives, "clock"); i >= 0 && canPatchClocks() != nil {
		c.Survives = slices.Concat(c.Survives[:i], c.Survives[i+1:])
	}
	for _, name := range s.Workloads {
		workload := adapter.Workload{Name: name}
		if s.Claim != "linearizable" { // that is the default, and the models of some workloads take no level
			workload.Level = s.Claim
		}
		c.Workloads = append(c.Workloads, workload)
	}
	if c.Workloads != nil {
		return c
	}
	level, oracle := s.Claims(options)
	if c.Model, c.Level, c.Ops, c.Read = s.Model, level, s.Ops, "get"; oracle != "" {
		c.Oracles = []string{oracle}
	}
	if c.Ops == nil {
		c.Ops = kvOps
	}
	if slices.Contains(c.Ops, "read") {
		c.Read = "read"
	}
	if slices.Contains(c.Ops, "txn") {
		c.Workloads = []adapter.Workload{{Name: "scans", Level: c.Level, Oracles: c.Oracles}}
	}
	if slices.Contains(c.Ops, "add") {
		c.Workloads = []adapter.Workload{{Name: "counter", Model: c.Model, Level: c.Level, Oracles: c.Oracles, Ops: []string{"add", "get"}, Read: "get"}}
	}
	return c
}

func (f *fixture) Claim() Claim { return f.claim }

func (f *fixture) Command(n NodeSpec) (Command, error) {
	args := []string{"store", f.store.Name, "--id", n.ID, "--listen", n.Listen, "--dir", n.Dir}
	if f.bug != "" {
		args = append(args, "--bug", f.bug)
	}
	for _, p := range n.Nodes {
		if p != n.ID {
			args = append(args, "--peer", p+"="+n.Peers[p])
		}
	}
	options := kvstores.Options{}
	maps.Copy(options, f.options)
	if n.Server != "" { // the node was upgraded; see Config.upgrades
		maps.Copy(options, f.store.Upgraded)
	}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		args = append(args, "--option", name+"="+options[name])
	}
	return Command{Path: f.program, Args: args, Env: []string{"PINYON_NODE=1"}}, nil
}

func (f *fixture) Ping(ctx context.Context, address string) error {
	_, err := f.exchange(ctx, http.MethodGet, address, "/ping", "") // the caller sets the time limit
	return err
}

// Bootstrap waits until every node is ready, and somebody leads where the
// store has leaders.
func (f *fixture) Bootstrap(ctx context.Context, nodes map[string]string) error {
	for {
		late := ""
		for _, id := range slices.Sorted(maps.Keys(nodes)) {
			if s, err := f.status(ctx, nodes[id]); err != nil || !s.Ready {
				late = id
			}
		}
		if late == "" {
			return nil
		}
		if !async.Sleep(ctx, 20*time.Millisecond) {
			return fmt.Errorf("node %s did not become ready: %w", late, ctx.Err())
		}
	}
}

// Leader is the node that most say leads; of two that are named as often, the
// one that names itself in the later term.
func (f *fixture) Leader(ctx context.Context, nodes map[string]string) (string, error) {
	votes, term := map[string]int{}, map[string]int64{}
	var last error
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		if s, err := f.status(ctx, nodes[id]); err != nil {
			last = err
		} else if s.Leader != "" {
			votes[s.Leader]++
			term[s.Leader] = max(term[s.Leader], s.Term)
		}
	}
	best := ""
	for _, id := range slices.Sorted(maps.Keys(votes)) {
		if best == "" || votes[id] > votes[best] || votes[id] == votes[best] && term[id] > term[best] {
			best = id
		}
	}
	if best == "" && last != nil {
		return "", last
	}
	return best, nil
}

func (f *fixture) status(ctx context.Context, address string) (s kvstores.Status, err error) {
	text, err := f.ask(ctx, http.MethodGet, address, "/status", "")
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

func (f *fixture) Shift(ctx context.Context, address string, offset time.Duration) error {
	_, err := f.ask(ctx, http.MethodPost, address, "/clock", fmt.Sprintf(`{"offset":%q}`, offset))
	return err
}

func (f *fixture) Offset(ctx context.Context, address string) (time.Duration, error) {
	s, err := f.status(ctx, address)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(s.Clock)
}

// ask is exchange with a time limit, so that a node that is paused does not hold its caller up.
func (f *fixture) ask(ctx context.Context, method, address, path, body string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return f.exchange(ctx, method, address, path, body)
}

// exchange sends a request to a node, and returns the body of its reply.
func (f *fixture) exchange(ctx context.Context, method, address, path, body string) ([]byte, error) {
	q, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r, err := f.http.Do(q)
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err == nil && r.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", r.Status, bytes.TrimSpace(text))
	}
	return text, err
}

func (f *fixture) Connect(_ context.Context, name, address string) (Client, error) {
	if f.dial != nil {
		return &fixtureClient{client: kvstores.NewClientDialing(address, f.dial), name: name}, nil
	}
	return &fixtureClient{client: kvstores.NewClient(address), name: name}, nil
}

// fixtureClient is one session of a fixture store.
type fixtureClient struct {
	client  *kvstores.Client
	name    string
	seq     int64
	carried json.RawMessage
}

func (c *fixtureClient) Close() { c.client.Close() }

func (c *fixtureClient) Do(ctx context.Context, op Operation) Result {
	c.seq++
	r := c.client.Do(ctx, kvstores.Request{Client: c.name, Seq: c.seq, F: op.F, Key: op.Key.Label(), In: rawJSON(op.In), Carried: c.carried})
	if r.Carried != nil {
		c.carried = r.Carried
	}
	return understood(r)
}

// understood turns the answer of a fixture into a result; an answer that holds
// no value that a history can hold is no answer.
func understood(r kvstores.Reply) Result {
	res, out := Result{Outcome: history.Info, Error: r.Error}, json.RawMessage(nil)
	switch r.Outcome {
	case kvstores.Fail:
		return Result{Outcome: history.Fail, Never: r.Never, Error: cmp.Or(r.Error, "refused")}
	case kvstores.OK:
		res.Outcome, out = history.OK, r.Out
	}
	var hints json.RawMessage
	if r.Hints != nil {
		hints, _ = json.Marshal(r.Hints)
	}
	return res.with(out, hints)
}

// dialFunc opens a connection, like net.Dialer.DialContext.
type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// moveTo returns a copy whose connections start inside the network. The clients themselves stay in our process.
func (f *fixture) moveTo(_ context.Context, _ *cluster.Cluster, network *privatenet.Network) (Target, error) {
	moved := *f
	moved.dial = func(ctx context.Context, _, address string) (net.Conn, error) { return network.Dial(ctx, address) }
	moved.http = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: moved.dial}}
	return &moved, nil
}
