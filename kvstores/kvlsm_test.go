package kvstores

import (
	"encoding/json"
	"io"
	"os"
	"reflect"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

// treeTrial is a tree in a directory, with a value in the table, an overwritten one, and a deleted one.
type treeTrial struct {
	*tree
	t *testing.T
}

// wantedOfTree is what every treeTrial holds.
var wantedOfTree = Machine{"old": marshal(1), "overwritten": marshal(2)}

func newTreeTrial(t *testing.T, bug string) treeTrial {
	r := treeTrial{t: t}
	r.tree = r.open(Config{Dir: t.TempDir(), Bug: bug, Log: io.Discard})
	r.check(r.writeTable(Machine{"old": marshal(1), "overwritten": marshal(1), "deleted": marshal(1)}))
	r.check(r.set("overwritten", marshal(2)))
	r.check(r.set("deleted", null))
	return r
}

func (r treeTrial) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r treeTrial) open(c Config) *tree {
	opened, err := openTree(c)
	r.check(err)
	r.t.Cleanup(func() { _ = opened.close() })
	opened.midway = func() {}
	return opened
}

// afterKill returns what a node with these options would find, if this one were killed now.
func (r treeTrial) afterKill(options Options) Machine {
	c := r.Config
	c.Dir = r.t.TempDir()
	c.Options = options
	r.check(os.CopyFS(c.Dir, os.DirFS(r.Dir)))
	return r.open(c).merged(false)
}

// killedDuring returns what a kill in the middle of the work would leave.
func (r treeTrial) killedDuring(work func() error) (left Machine) {
	r.midway = func() { left = r.afterKill(nil) }
	r.check(work())
	return left
}

// Each fault exposes the bug that is meant for it and no other, and the correct tree survives them all.
func TestTreeBugsNeedTheirFaults(t *testing.T) {
	t.Parallel()
	faults := map[string]func(treeTrial) Machine{
		"kill":           func(r treeTrial) Machine { return r.afterKill(nil) },
		"upgrade":        func(r treeTrial) Machine { return r.afterKill(kvlsm().Upgraded) },
		"kill-on-action": func(r treeTrial) Machine { return r.killedDuring(r.compact) },
		"kill-on-log":    func(r treeTrial) Machine { return r.killedDuring(r.trim) },
		"maintenance": func(r treeTrial) Machine {
			r.check(r.compact())
			r.check(r.trim())
			return r.afterKill(nil)
		},
	}
	for _, bug := range append(lsmBugs(), Bug{Faults: []string{"nothing"}}) {
		for name, fault := range faults {
			got := fault(newTreeTrial(t, bug.Name))
			if wrong := !reflect.DeepEqual(got, wantedOfTree); wrong != (bug.Faults[0] == name) {
				t.Errorf("%q after %s: the tree holds %s", bug.Name, name, got)
			}
		}
	}
}

func TestJumpGuardBridgesJumpsButNotDrift(t *testing.T) {
	elapsed := func(wallAt func(time.Duration) time.Duration) (total time.Duration) {
		start := time.Unix(1e9, 0)
		guard := jumpGuard{wall: start}
		for now := clockTick; now <= time.Second; now += clockTick {
			total = guard.advance(start.Add(wallAt(now)), now)
		}
		return total
	}
	for _, jump := range []time.Duration{-2 * time.Second, -100 * time.Millisecond, 100 * time.Millisecond} {
		got := elapsed(func(now time.Duration) time.Duration { return now + jump*(now/(600*time.Millisecond)) })
		if got != time.Second {
			t.Errorf("a second with a jump of %v took %v", jump, got)
		}
	}
	if got := elapsed(func(now time.Duration) time.Duration { return now / 2 }); got != time.Second/2 {
		t.Errorf("a second at half the rate took %v", got)
	}
}

func TestWritesOutwaitLeases(t *testing.T) {
	t.Parallel()
	r := newRing(t, "kvlsm", 1, "", false)
	r.ready()
	n := r.nodes["n1"].node.(*lsmNode)
	var clock time.Duration
	n.now = func() time.Duration {
		clock += leaseTerm / 4
		return clock
	}
	done := n.outwaitLeases("k")
	if clock < leaseTerm {
		t.Errorf("a write went ahead %v after the start, when a lease from before it may still hold", clock)
	}
	if n.grantLease(t.Context(), "k").Leased {
		t.Error("a lease was granted during a write")
	}
	done()
	if !n.grantLease(t.Context(), "k").Leased {
		t.Error("no lease was granted after the write")
	}
	granted := clock
	if reply := n.Do(t.Context(), Request{F: "delete", Key: "k"}); reply.Outcome != OK || clock < granted+leaseTerm {
		t.Errorf("a write gave %+v, %v after a lease was granted", reply, clock-granted)
	}
}

// The node starts before it has been added, so that it cannot copy its keys until the test lets it.
func TestReplacedNodeCopiesItsKeys(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for bug, meanwhile := range map[string]string{"": Fail, "serve-before-copy": OK} {
		r := newRing(t, "kvlsm", 2, bug, true)
		r.ready()
		node := func(id string) *lsmNode { return r.nodes[id].node.(*lsmNode) }
		get := Request{F: "get", Key: "k"}
		owner, other := node("n1").ownerOf("k"), "n1"
		if owner == other {
			other = "n2"
		}
		act := func(action string) {
			if _, err := node(other).Act(t.Context(), action, owner); err != nil {
				t.Fatal(err)
			}
		}
		node(owner).Do(t.Context(), Request{F: "put", Key: "k", In: json.RawMessage("7")})
		act("remove-member")
		if reply := node(owner).Do(t.Context(), get); reply.Outcome != Fail {
			t.Errorf("%q: a removed node answered %+v", bug, reply)
		}
		r.kill(owner)
		r.dirs[owner] = t.TempDir()
		t.Cleanup(r.stop) // before that directory is deleted
		r.restart(owner)
		if reply := node(owner).Do(t.Context(), get); reply.Outcome != meanwhile {
			t.Errorf("%q: a node without its keys answered %+v", bug, reply)
		}
		if _, err := node(other).leave(t.Context()); err == nil {
			t.Errorf("%q: the only node that has the keys agreed to leave", bug)
		}
		act("add-member")
		r.ready()
		if reply := node(owner).Do(t.Context(), get); string(reply.Out) != "7" {
			t.Errorf("%q: the node that rejoined answered %+v", bug, reply)
		}
	}
}
