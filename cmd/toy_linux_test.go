package cmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinyon/harness/adapter"
)

// The test binary is also a toy store and its adapter. The option "is" lists the toy's
// traits, separated by commas; "model" and "read" go into its claim.
func init() {
	switch {
	case len(os.Args) == 2 && os.Args[1] == "toy-adapter":
		adapter.Main(toyAdapter())
		os.Exit(0)
	case len(os.Args) == 3 && os.Args[1] == "toy-node":
		n := &toyNode{Lists: map[string][]json.RawMessage{}}
		must(json.Unmarshal([]byte(os.Args[2]), &n.toyConfig))
		n.serve()
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// toyFailover is how long n2 waits for n1 before it takes over, with no data.
const toyFailover = 800 * time.Millisecond

type toyConfig struct {
	adapter.Node
	Traits []string
}

func (c toyConfig) is(trait string) bool { return slices.Contains(c.Traits, trait) }

func toyAdapter() adapter.Store {
	var config toyConfig
	var nodeAt sync.Map // by the address at which the admin reaches it
	return adapter.Store{
		Claim: adapter.Claim{Name: "toy", Nodes: 1, Keys: 2, Rate: 100, TimeoutMS: 5000, Options: []adapter.Option{
			{Name: "is"}, {Name: "model", Default: "kv"}, {Name: "ops", Default: "get,put"}, {Name: "read", Default: "get"}}},
		Configure: func(c adapter.Config, claim *adapter.Claim) error {
			config.Traits = strings.Split(c.Options["is"], ",")
			claim.Model, claim.Ops, claim.Read = c.Options["model"], strings.Split(c.Options["ops"], ","), strings.TrimPrefix(c.Options["read"], "none")
			if claim.AllowCrashes = config.is("allowed"); config.is("declared") {
				claim.FailoverMS = toyFailover.Milliseconds()
			}
			claim.HasState = config.is("replicated")
			claim.Workloads = []adapter.Workload{{Name: "words", Model: "kv", Ops: []string{"get", "put"}, Read: "get", Generates: []string{"put"}}}
			return nil
		},
		Generate: func(_ context.Context, d adapter.Draft) (adapter.Op, error) {
			if config.is("uninspired") {
				return adapter.Op{}, errors.New("no idea")
			}
			return adapter.Op{Key: d.Key, In: fmt.Appendf(nil, `"%s says %d"`, d.Client, d.Value)}, nil
		},
		Command: func(n adapter.Node) (adapter.Command, error) {
			text, err := json.Marshal(toyConfig{n, config.Traits})
			return adapter.Command{Path: os.Args[0], Args: []string{"toy-node", string(text)}}, err
		},
		Bootstrap: func(_ context.Context, c adapter.Cluster) error {
			for _, node := range c.Nodes {
				nodeAt.Store(c.Addr(node), node)
			}
			return nil
		},
		State: func(_ context.Context, address string) (string, error) {
			node, _ := nodeAt.Load(address)
			return toyState(config, node.(string)), nil
		},
		Ping: func(ctx context.Context, address string) error {
			if r := toyClient(address).Do(ctx, adapter.Op{F: "ping"}); r.Error != "" {
				return errors.New(r.Error)
			}
			return nil
		},
		Connect: func(_ context.Context, s adapter.Session) (adapter.Client, error) {
			if config.is("bad-adapter") && strings.HasPrefix(s.Name, "admin") {
				fmt.Println("not JSON")
			}
			if config.is("read-only") {
				return readOnly{toyClient(s.Address)}, nil
			}
			return toyClient(s.Address), nil
		},
	}
}

// toyClient makes a connection for each operation.
type toyClient string

func (toyClient) Close() {}

func (address toyClient) Do(ctx context.Context, op adapter.Op) (r adapter.Result) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", string(address))
	if err != nil {
		return adapter.Fail(err)
	}
	defer conn.Close()
	until, _ := ctx.Deadline()
	_ = conn.SetDeadline(until)
	var out json.RawMessage
	if err := errors.Join(json.NewEncoder(conn).Encode(op), json.NewDecoder(conn).Decode(&out)); err != nil {
		return adapter.Info(err)
	}
	if op.F != "get" && op.F != "read" && op.F != "dequeue" {
		return adapter.OK(nil, nil)
	}
	return adapter.OK(out, nil)
}

type readOnly struct{ toyClient }

func (c readOnly) Do(ctx context.Context, op adapter.Op) adapter.Result {
	if op.F == "put" {
		return adapter.Fail(errors.New("read-only"))
	}
	return c.toyClient.Do(ctx, op)
}

// toyNode keeps a list for each key, which serves as a register, a set or a queue.
type toyNode struct {
	toyConfig `json:"-"`
	Lists     map[string][]json.RawMessage

	mutex  sync.Mutex
	writes int
	gets   int
	alone  bool // n2 has taken over
}

func (n *toyNode) file() string {
	if n.is("elsewhere") {
		return n.Dir + ".json"
	}
	return filepath.Join(n.Dir, "lists.json")
}

func (n *toyNode) serve() {
	must(os.WriteFile(filepath.Join(n.Dir, "pid"), []byte(strconv.Itoa(os.Getpid())), 0o644))
	if n.Restart && n.is("panics-on-restart") {
		panic("the log is corrupt")
	}
	if n.Restart && n.is("slow") {
		time.Sleep(5500 * time.Millisecond) // longer than a probe waits for a node
	}
	if text, err := os.ReadFile(n.file()); err == nil {
		must(json.Unmarshal(text, n))
	}
	l, err := net.Listen("tcp", n.Ports[adapter.ClientPort].Listen)
	must(err)
	for {
		conn, err := l.Accept()
		must(err)
		go func() {
			var op adapter.Op
			if json.NewDecoder(conn).Decode(&op) == nil {
				if out, ok := n.route(op); ok {
					_ = json.NewEncoder(conn).Encode(out)
				}
			}
			_ = conn.Close() // not deferred, so that a panic has ended the process before its client knows
		}()
	}
}

// route has n1 perform an operation, unless it has been silent for a failover.
func (n *toyNode) route(op adapter.Op) (out any, ok bool) {
	if op.F == "ping" {
		return nil, true
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.Name == "n1" || n.alone {
		return n.apply(op), true
	}
	patience := toyFailover
	if n.is("replicated") { // a slow machine must not make it take over
		patience = time.Hour
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	r := toyClient(n.Ports[adapter.ClientPort].Peers["n1"]).Do(ctx, op)
	n.alone = r.Error != ""
	return r.Out, !n.alone
}

func (n *toyNode) apply(op adapter.Op) (out any) {
	list := n.Lists[op.Key]
	switch {
	case n.is("panics-at-once") && !n.Restart:
		panic("index out of range")
	case op.F == "read":
		return append([]json.RawMessage{}, list...)
	case op.F == "get" && n.is("lies"):
		return -1
	case op.F == "get" && n.is("lags") && n.gets < 3:
		n.gets++
		return nil
	case op.F == "get" && list != nil:
		return list[len(list)-1]
	case op.F == "dequeue" && len(list) > 0:
		n.Lists[op.Key] = list[1:]
		return list[0]
	case op.F == "get" || op.F == "dequeue":
		return nil
	}
	switch n.writes++; {
	case n.writes == 5 && n.is("panics") && !n.Restart:
		panic("index out of range")
	case n.writes == 5 && n.is("quits"):
		os.Exit(0)
	case n.writes%5 == 0 && n.is("drops"), n.is("forgets") && op.Key == "k1":
		return nil
	}
	n.Lists[op.Key] = append(list, op.In)
	n.save()
	return nil
}

// save replaces the file atomically.
func (n *toyNode) save() {
	file, err := os.Create(n.file() + ".new")
	must(err)
	must(json.NewEncoder(file).Encode(n))
	if n.is("syncs") {
		must(file.Sync())
	}
	must(errors.Join(file.Close(), os.Rename(file.Name(), n.file())))
	for trait, path := range map[string]string{"syncs": n.file(), "syncs-folder": n.Dir} {
		if file, err := os.Open(path); n.is(trait) {
			must(errors.Join(err, file.Sync(), file.Close()))
		} else {
			_ = file.Close()
		}
	}
}
