package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"pinyon/harness/adapter"
)

// folderStore is the adapter of testdata/script/attach.txtar. Its store is the folder
// "store", and it is as careless with secrets as an adapter can be. A host named replica
// never catches up, and neither does one named stale, which does not admit it. One named
// idle has n1 serve its clients.
func folderStore() {
	var mutex sync.Mutex
	var folder string
	attach := func(_ context.Context, site adapter.Site, claim *adapter.Claim) (a adapter.Attachment, _ error) {
		u, _ := url.Parse(site.URL)
		password, _ := u.User.Password()
		secrets = fmt.Sprintf("%s (%q, %s, %s)", site.URL, password, u.Query().Get("token"), os.Getenv("STORE_SECRET"))
		fmt.Fprintln(os.Stderr, "folderstore: dialing", secrets, "with", os.Args[1:])
		if strings.Contains(password, "wrong") {
			return a, errors.New("access denied for " + secrets)
		}
		folder = filepath.Join("store", site.Name)
		a = adapter.Attachment{Touches: "the folder " + folder, Removal: "rm -r " + folder, Replicas: map[string]string{}}
		for _, node := range site.Nodes {
			if strings.Contains(site.Addr(node), "replica") {
				a.Replicas[node] = "timeline"
			}
		}
		claim.Level = cmp.Or(u.Query().Get("level"), claim.Level)
		a.Create = func(context.Context) error {
			return errors.Join(os.Mkdir(folder, 0o755), refusal(u, "create"), os.WriteFile("pinyon.pid", []byte(strconv.Itoa(os.Getppid())), 0o644))
		}
		a.Caveat = func() string { return u.Query().Get("caveat") }
		a.Remove = func(context.Context) error {
			if err := refusal(u, "remove"); err != nil {
				return err
			}
			return os.RemoveAll(folder)
		}
		return a, nil
	}
	adapter.Main(adapter.Store{Attach: attach,
		Claim: adapter.Claim{Name: "folderstore", Model: "kv", Level: "linearizable", Ops: []string{"get", "put"}, Read: "get", TimeoutMS: 60_000,
			Options: []adapter.Option{{Name: "flags", Server: true}}, Workloads: []adapter.Workload{{Name: "stream"}}},
		Connect: func(_ context.Context, s adapter.Session) (adapter.Client, error) {
			return &folderClient{mutex: &mutex, folder: folder, idle: strings.Contains(s.Address, "idle"),
				steady: strings.Contains(s.Address, "steady"),
				behind: strings.Contains(s.Address, "replica") || strings.Contains(s.Address, "stale")}, nil
		}})
}

// secrets is what folderStore quotes in every error.
var secrets string

func refusal(u *url.URL, step string) error {
	if u.Query().Get("refuse") == step {
		return errors.New("permission denied for " + secrets)
	}
	return nil
}

type folderClient struct {
	steady bool // even its first call succeeds
	mutex  *sync.Mutex
	folder string
	behind bool
	idle   bool
	calls  int
}

func (*folderClient) Close() {}

func (c *folderClient) Do(_ context.Context, op adapter.Op) adapter.Result {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	path := filepath.Join(c.folder, op.Key)
	var hints adapter.Hints
	if c.idle {
		hints = adapter.Hints{"server": "n1"}
	}
	switch c.calls++; {
	case c.calls == 1 && !c.steady:
		return adapter.Fail(errors.New("busy: " + secrets))
	case op.F == "put":
		if err := os.WriteFile(path, op.In, 0o644); err != nil {
			return adapter.Info(err)
		}
		return adapter.OK(nil, hints)
	case c.behind:
		return adapter.OK(adapter.Value(""), hints)
	}
	value, _ := os.ReadFile(path)
	return adapter.OK(adapter.Value(value), hints)
}
