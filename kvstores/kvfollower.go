package kvstores

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// followerLag is how long a follower of kvfollower lets committed entries
// gather before it applies them, unless somebody needs one.
const followerLag = 50 * time.Millisecond

// staleness is a promise: reads miss at most versions-1 of their key's newest
// versions, or (age > 0) at most what was acknowledged in the last age. A nil
// *staleness promises that nothing is missed.
type staleness struct {
	versions int
	age      time.Duration
}

func kvfollower() Store {
	return Store{
		Name: "kvfollower", Converges: true,
		Doc: `kvraft with local reads of bounded staleness
With option k (default 3), a read returns one of the last k versions of its key.
With option t, a read may miss only writes acknowledged within the last t.
Followers apply committed entries every 50 ms, or on demand.

By versions: the replica gets a read index from the leader (ReadIndex), which
covers every entry visible before the read began. Once those entries are
committed, it counts the unapplied ones for the key and applies them first if
there are k or more. At most k-1 versions are therefore missed. No clock is
involved. A replica that cannot reach a majority does not respond.

By time: each replica requests a read index every 30 ms and records when it did.
Once it has applied up to that index, it has every write acknowledged before the
request, and it serves local reads until the request is t old. After that each
read needs its own index, and thus a majority. Time is measured on the node's
monotonic clock, which ignores clock changes and keeps running during a pause.
Clock rates are assumed to agree within 0.1%, and t is reduced by that much.

Hints: index is a write's log entry; applied is the last entry the replica had
applied when it responded (for a write, its own).`,
		Model: "kv", Claim: "bounded-staleness:k=3",
		ClaimFor: func(o Options) (level, oracle string) {
			s, err := stalenessOf(o)
			switch {
			case err != nil:
				return "bounded-staleness:k=3", ""
			case s.age > 0:
				return "bounded-staleness:t=" + o["t"], ""
			}
			return fmt.Sprintf("bounded-staleness:k=%d", s.versions), ""
		},
		Valid: func(o Options) error {
			_, err := stalenessOf(o)
			return err
		},
		Options: []Option{
			{"k", "3", "a read returns one of the last k versions of its key"},
			{"t", "", "instead of k: a read may miss writes acknowledged within the last t, e.g. 200ms"},
			hintsOption,
		},
		Bugs: []Bug{{Name: "unbounded-lag", Doc: "replicas serve local reads no matter how stale they are",
			Faults: []string{"isolate-one", "halves", "pause", "none", "chaos"}}},
		New: func(c Config) (Node, error) {
			s, err := stalenessOf(c.Options)
			if err != nil {
				return nil, err
			}
			return newRaftNode(c, raftFlavor{
				entry: func(_, index uint64) map[string]any { return map[string]any{"index": index, "applied": index} },
				read:  func(_, index uint64) map[string]any { return map[string]any{"applied": index} },
				stale: s,
			})
		},
	}
}

// stalenessOf reads the options.
func stalenessOf(o Options) (*staleness, error) {
	k, byVersions := o["k"]
	t, byTime := o["t"]
	switch {
	case byVersions && byTime:
		return nil, fmt.Errorf("kvfollower takes option k or option t, not both")
	case byTime:
		age, err := time.ParseDuration(t)
		if err != nil || age <= 0 {
			return nil, fmt.Errorf("option t=%s: must be a positive duration, e.g. 200ms", t)
		}
		return &staleness{age: age}, nil
	case !byVersions:
		k = "3"
	}
	versions, err := strconv.Atoi(k)
	if err != nil || versions < 1 {
		return nil, fmt.Errorf("option k=%s: must be a positive integer", k)
	}
	return &staleness{versions: versions}, nil
}

// within reports whether a read may be answered from what is applied if that is
// as of so long ago.
func (s *staleness) within(ago time.Duration) bool {
	return s != nil && s.age > 0 && ago <= s.age-s.age/1000
}

// refresh reports whether it is time to ask for a read index for nobody.
func (s *staleness) refresh(tick int64) bool { return s != nil && s.age > 0 && tick%2 == 0 }

// fewMissing reports whether everything up to index is known to be committed,
// and fewer than k versions of key in it are not applied.
func (n *raftNode) fewMissing(key string, index uint64) bool {
	s := n.flavor.stale
	if s == nil || s.versions == 0 || len(n.backlog) == 0 || n.backlog[len(n.backlog)-1].index < index {
		return false
	}
	missing := 0
	for _, p := range n.backlog {
		if p.index <= index && p.Request != nil && p.Key == key {
			missing++
		}
	}
	return missing < s.versions
}

// due reports whether the backlog is to be applied now. Only a follower that
// may be stale ever waits, and not while it holds up somebody: a request whose
// entry is in the backlog, or a read that misses too much.
func (n *raftNode) due() bool {
	const lag = int64(followerLag / raftTick)
	if n.flavor.stale == nil || n.raw.BasicStatus().Lead == n.number(n.config.ID) || n.ticks-n.drained >= lag {
		return true
	}
	last := n.backlog[len(n.backlog)-1].index
	awaited := func(p placed) bool { return p.Request != nil && len(n.waiting[p.operation()]) > 0 }
	return slices.ContainsFunc(n.backlog, awaited) || slices.ContainsFunc(n.reads.known, func(b *batch) bool {
		return b.index <= last && slices.ContainsFunc(b.reads, func(a *asked) bool { return !n.fewMissing(a.Key, b.index) })
	})
}
