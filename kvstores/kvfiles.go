package kvstores

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// This file has kvfiles, the store whose bugs only faults of the disk expose. Its protocol is trivial. What matters is
// how a node keeps its keys on disk, which is in mirror.go.

func kvfiles() Store {
	return Store{
		Name: "kvfiles",
		Doc: "each key lives on one node, in three checksummed files\n" +
			"The other nodes forward requests to that node. It overwrites and syncs the files one after another, " +
			"and reads the newest that is whole, so it survives torn writes and damage to any one file.",
		Model:      "kv",
		Claim:      "linearizable",
		Leaderless: true,
		Ops:        []string{"get", "put", "cas"},
		Keys:       18, // so that each node's files have several sectors
		Survives: []string{
			"power", "torn-power", "reordered-power", "flip-bit", "truncate", "delete-file", "roll-back",
			"slow-write", "slow-fsync", "write-error", "fsync-error",
		},
		Bugs: filesBugs(),
		New:  newFilesNode,
	}
}

func filesBugs() []Bug {
	bug := func(name, profile, doc string) Bug { return Bug{Name: name, Doc: doc, Faults: []string{profile}} }
	return []Bug{
		bug("no-checksum", "flip-bit", "pages have no checksums"),
		bug("accept-short-file", "truncate", "a file that lacks its last pages counts as whole"),
		bug("missing-file-means-new", "delete-file", "a node that misses one of its files starts empty"),
		bug("trust-last-file", "roll-back", "the file that is written last counts as the newest, whatever its version"),
		bug("assume-atomic-write", "torn-power", "nothing checks that the pages of a file come from the same write"),
		bug("assume-ordered-write", "reordered-power", "a write counts as whole if its first and last pages arrived"),
		bug("ignore-write-error", "disk-error", "a write that failed is acknowledged"),
		bug("fail-after-fsync-error", "disk-error", "an update whose fsync failed is reported as not applied"),
		bug("fail-on-slow-disk", "slow-disk", "an update that waits long for the disk is reported as not applied"),
		bug("empty-before-write", "kill-on-disk", "each file is marked as empty a moment before it is written"),
	}
}

// diskPatience is how long a node with the bug fail-on-slow-disk waits for its disk.
const diskPatience = 250 * time.Millisecond

// filesNode is a node of kvfiles.
type filesNode struct {
	*circle
	inMemory *book // replaces the mirror if the node has no data directory

	mutex  sync.Mutex // guards mirror
	mirror *mirror
}

func newFilesNode(c Config) (Node, error) {
	n := &filesNode{circle: newCircle(c)}
	var err error
	if c.Dir == "" {
		n.inMemory, err = openBook("")
	} else {
		n.mirror, err = openMirror(c.Dir, c.Bug)
	}
	return n, err
}

func (n *filesNode) Do(ctx context.Context, r Request) Reply {
	if why := Check(r); why != "" {
		return failed(why)
	}
	owner := n.ownerOf(r.Key)
	switch {
	case owner != n.ID:
		return forwarded(ctx, n.circle, owner, r)
	case n.inMemory != nil:
		return n.inMemory.do(r)
	case n.Bug == "fail-on-slow-disk":
		return n.applyImpatiently(ctx, r)
	}
	return n.apply(ctx, r)
}

// apply carries out a request for one of the node's own keys. The node keeps nothing in memory, so whatever happens to
// its files shows at once.
func (n *filesNode) apply(ctx context.Context, r Request) Reply {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if ctx.Err() != nil {
		return failed("the request waited too long for its turn")
	}
	state, err := n.mirror.load()
	if err != nil {
		return failed(err.Error())
	}
	before := state.Get(r.Key)
	reply := state.Apply(r)
	after := state.Get(r.Key)
	if same(before, after) {
		return reply
	}
	if len(r.Key)+len(after) > pageCapacity {
		return failed(fmt.Sprintf("a key and its value may have at most %d bytes", pageCapacity))
	}
	switch err := n.mirror.save(state); {
	case err == nil:
		return reply
	case n.Bug == "fail-after-fsync-error" && errors.Is(err, errNotSynced):
		return failed(err.Error())
	default:
		return unknown(err.Error())
	}
}

// applyImpatiently is the bug fail-on-slow-disk: it gives up on a request, although the request goes on.
func (n *filesNode) applyImpatiently(ctx context.Context, r Request) Reply {
	done := make(chan Reply, 1)
	n.spawn(func() { done <- n.apply(ctx, r) })
	select {
	case reply := <-done:
		return reply
	case <-time.After(diskPatience):
		return failed("the disk is too slow")
	}
}

func (n *filesNode) Peer(ctx context.Context, _, kind string, body []byte) ([]byte, error) {
	return servedIf(kind == "do", kind, body, func(r Request) (Reply, error) { return n.Do(ctx, r), nil })
}

func (n *filesNode) Close() error {
	err := n.circle.Close()
	if n.mirror != nil {
		err = errors.Join(err, n.mirror.close())
	}
	return err
}
