package examplestore

// This file starts the nodes of an example store, and speaks to them as an operator would.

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
	"net/url"
	"slices"
	"strings"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/faultsupport"
	"pinyon/harness/internal/privatenet"
	"pinyon/internal/phrase"
	"pinyon/kvstores"
)

// Store is an example store with a choice of bug and options.
type Store struct {
	store   kvstores.Store
	bug     string
	options kvstores.Options
	http    *http.Client
	dial    dialFunc // nil unless the clients run on a private network
}

// dialFunc opens a connection, like net.Dialer.DialContext.
type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// New returns a store whose nodes have the planted bug, unless that is "".
func New(s kvstores.Store, bug string, options kvstores.Options) *Store {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	return &Store{store: s, bug: bug, options: options, http: client}
}

// Inside returns a copy whose connections start inside a private network. The clients themselves stay in our process.
func (f *Store) Inside(network *privatenet.Network) *Store {
	moved := *f
	moved.dial = func(ctx context.Context, _, address string) (net.Conn, error) { return network.Dial(ctx, address) }
	moved.http = &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: moved.dial}}
	return &moved
}

// CanUpgrade reports whether the store has a next version, which is the same program with other options.
func (f *Store) CanUpgrade() bool { return f.store.Upgraded != nil }

// Args returns the arguments with which the pinyon command runs a node.
func (f *Store) Args(n cluster.NodeSpec) []string {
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
	if n.Server != "" { // the node was upgraded
		maps.Copy(options, f.store.Upgraded)
	}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		args = append(args, "--option", name+"="+options[name])
	}
	return args
}

// Ping has one exchange with a node, without an effect.
func (f *Store) Ping(ctx context.Context, address string) error {
	_, err := f.exchange(ctx, http.MethodGet, address, "/ping", "") // the caller sets the time limit
	return err
}

// Bootstrap waits until every node is ready, and somebody leads where the
// store has leaders.
func (f *Store) Bootstrap(ctx context.Context, nodes map[string]string) error {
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
func (f *Store) Leader(ctx context.Context, nodes map[string]string) (string, error) {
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
	if len(votes) == 0 {
		return "", last
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(votes)), func(a, b string) int {
		return cmp.Or(cmp.Compare(votes[a], votes[b]), cmp.Compare(term[a], term[b]))
	}), nil
}

// LeaderViews returns whom each of the nodes n1, n2, ... takes for the leader, or "".
func (f *Store) LeaderViews(ctx context.Context, nodes map[string]string) []string {
	ctx, cancel := context.WithTimeout(ctx, 400*time.Millisecond) // a paused node never answers
	defer cancel()
	views := make([]string, len(nodes))
	async.Each(phrase.SortedNodes(slices.Collect(maps.Keys(nodes))), func(i int, id string) {
		if s, err := f.status(ctx, nodes[id]); err == nil {
			views[i] = s.Leader
		}
	})
	return views
}

// State returns a node's position in the log, and its digest there.
func (f *Store) State(ctx context.Context, _, address string) (string, error) {
	s, err := f.status(ctx, address)
	return fmt.Sprintf("%d %08x", s.Applied, s.Digest), err
}

func (f *Store) status(ctx context.Context, address string) (s kvstores.Status, err error) {
	text, err := f.ask(ctx, http.MethodGet, address, "/status", "")
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

// Shift sets the offset of a node's clock.
func (f *Store) Shift(ctx context.Context, address string, offset time.Duration) error {
	_, err := f.ask(ctx, http.MethodPost, address, "/clock", fmt.Sprintf(`{"offset":%q}`, offset))
	return err
}

// Offset returns the offset of a node's clock.
func (f *Store) Offset(ctx context.Context, address string) (time.Duration, error) {
	s, err := f.status(ctx, address)
	if err != nil {
		return 0, err
	}
	return time.ParseDuration(s.Clock)
}

// ask is exchange with a time limit, so that a node that is paused does not hold its caller up.
func (f *Store) ask(ctx context.Context, method, address, path, body string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return f.exchange(ctx, method, address, path, body)
}

// exchange sends a request to a node, and returns the body of its reply.
func (f *Store) exchange(ctx context.Context, method, address, path, body string) ([]byte, error) {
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

// Act performs an action. A node performs its own maintenance. A change of the membership is announced to each of the
// other nodes instead, since the node itself may be down.
func (f *Store) Act(ctx context.Context, nodes map[string]string, action, node string, _ int64) (string, error) {
	asked := []string{node}
	if faultsupport.ChangesMembers(action) {
		asked = slices.DeleteFunc(slices.Sorted(maps.Keys(nodes)), func(id string) bool { return id == node })
	}
	path := "/act/" + url.PathEscape(action) + "?node=" + url.QueryEscape(node)
	var effect []byte
	for _, id := range asked {
		var err error
		if effect, err = f.exchange(ctx, http.MethodPost, nodes[id], path, ""); err != nil {
			return "", err
		}
	}
	return string(effect), nil
}
