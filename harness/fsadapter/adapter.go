package fsadapter

// This file has the adapter's claim, and connects it to the mounts.

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"path"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
)

// Scheme is the scheme of a mount's URL.
const Scheme = "file"

// WaitOption names the option that says how long a change may take to appear at another mount. With 0s, the adapter
// leaves it to its caller to confirm that the mounts share the test directory.
const WaitOption = "wait"

// defaultWait outlasts the minute for which Linux's NFS client may cache attributes.
const defaultWait = "70s"

// answerWithin is the time limit of a call that the adapter makes for itself. It is below the time that the harness
// allows for attaching, so that the error can name the mount.
const answerWithin = 8 * time.Second

// Wait returns the value of WaitOption among a store's options, or its default.
func Wait(options map[string]string) (time.Duration, error) {
	text, given := options[WaitOption]
	if !given {
		text = defaultWait
	}
	wait, err := time.ParseDuration(text)
	if err != nil || wait < 0 {
		return 0, fmt.Errorf("invalid value %q for option %s; expected a duration such as 6m", text, WaitOption)
	}
	return wait, nil
}

// URL returns the URL of a directory, whose path must be absolute.
func URL(directory string) string {
	// The harness would take a bare @ for the end of a password.
	return strings.ReplaceAll((&url.URL{Scheme: Scheme, Path: directory}).String(), "@", "%40")
}

// Directory is the inverse of URL.
func Directory(address string) (string, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != Scheme || u.Host != "" || u.RawQuery != "" || !path.IsAbs(u.Path) {
		return "", errors.New("expected a URL with an absolute path, and no host or parameters, such as file:///mnt/a")
	}
	return u.Path, nil
}

// fileSystem is the state of the adapter.
type fileSystem struct {
	wait   time.Duration // see WaitOption
	mounts []*mount

	mayExist bool // the call that makes the test directory has not certainly failed
	made     bool // that call has succeeded
}

// mount is one of the directories that the user has named.
type mount struct {
	node      string
	path      string
	testPath  string       // of the test directory, as this mount shows it
	abandoned atomic.Int64 // counts the workers that were killed, but have not exited
}

// Store returns the adapter.
func Store() adapter.Store {
	fs := &fileSystem{}
	return adapter.Store{
		Claim: adapter.Claim{
			Name: "file-system",
			Workloads: []adapter.Workload{
				// A listing is no snapshot, and may be cached. So only the final reads of a set are judged.
				{Name: "set", Level: "eventual", Mix: "add=90,read=10"},
				{Name: "register"},
			},
			Durable: true,
			Options: []adapter.Option{{
				Name:    WaitOption,
				Default: defaultWait,
				Doc:     "how long to wait for a change to appear at another mount",
			}},
		},
		Configure: fs.configure,
		Attach:    fs.attach,
		Connect:   fs.connect,
	}
}

func (fs *fileSystem) configure(config adapter.Config, claim *adapter.Claim) (err error) {
	if runtime.GOOS == "windows" {
		return errors.New("testing a file system needs POSIX system calls; use Linux, macOS or WSL 2")
	}
	fs.wait, err = Wait(config.Options)
	// At the end of a run, old contents must not count as a violation while a mount may still cache them. The harness
	// allows a minute anyway, and accepts at most a day.
	if fs.wait > time.Minute {
		claim.RecoverMS = min(fs.wait, 24*time.Hour).Milliseconds()
	}
	return err
}

// attach makes sure that each node is a directory that answers.
func (fs *fileSystem) attach(ctx context.Context, site adapter.Site, _ *adapter.Claim) (adapter.Attachment, error) {
	for _, node := range site.Nodes {
		directory, err := Directory(site.Addr(node))
		if err != nil {
			return adapter.Attachment{}, adapter.Permanent(err)
		}
		// path.Join would resolve ".." without regard to symbolic links.
		m := &mount{node: node, path: directory, testPath: strings.TrimSuffix(directory, "/") + "/" + site.Name}
		if r := m.callBriefly(ctx, adapter.Op{F: Device}); r.Error != "" {
			return adapter.Attachment{}, fmt.Errorf("%s is not a usable directory: %s", m.path, r.Error)
		}
		fs.mounts = append(fs.mounts, m)
	}
	first := fs.mounts[0]
	return adapter.Attachment{
		Touches:  "the directory " + first.testPath,
		Removal:  "rm -r " + phrase.ShellWord(first.testPath),
		CreateMS: (fs.wait + time.Duration(2*len(fs.mounts)+1)*answerWithin).Milliseconds(),
		Create:   fs.create,
		Remove:   fs.remove,
	}, nil
}

func (fs *fileSystem) connect(ctx context.Context, session adapter.Session) (adapter.Client, error) {
	for _, m := range fs.mounts {
		if m.node == session.Node {
			return m.startWorker(ctx)
		}
	}
	return nil, fmt.Errorf("unknown node %q", session.Node)
}
