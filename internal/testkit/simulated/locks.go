package simulated

// This file has the stores of locks, semaphores and leases. No call waits: an acquire of a lock that is not
// available is rejected, and a try-acquire returns false.

import (
	"fmt"
	"slices"
	"strings"
)

// lockStores lists the stores of this file.
func lockStores() []*Store {
	twoHolders := script(keyZ, scripted{"acquire"}, scripted{"+acquire"})
	twoLeases := func(firstOutput, secondOutput string) []Op {
		return script(keyZ, scripted{"acquire", `"1s"`, firstOutput}, scripted{"+acquire", `"1s"`, secondOutput})
	}
	tokenUsedTwice := script(keyZ, scripted{"acquire", "", "7"}, scripted{"release"}, scripted{"+acquire", "", "7"})
	threePermits := script(keyZ, scripted{"acquire", "2"}, scripted{"+acquire"})
	return []*Store{
		newKeyedStore(Store{Model: "mutex", UnknownStart: true, violation: twoHolders},
			lock{anyoneReleases: true}.choose),
		newKeyedStore(Store{Model: "owner-mutex", UnknownStart: true, violation: twoHolders}, lock{}.choose),
		newKeyedStore(Store{Model: "owner-mutex", Variant: "sessions", InfersFormat: true, timeoutsAreNoOps: true,
			violation: twoHolders}, lock{sessions: true}.choose),
		newKeyedStore(Store{Model: "owner-mutex", Variant: "refusals", UnknownStart: true, InfersFormat: true,
			violation: twoHolders},
			lock{refusesReleases: true}.choose),
		newKeyedStore(Store{Model: "reentrant-mutex", violation: twoHolders}, lock{reentrant: true}.choose),
		newKeyedStore(Store{Model: "reentrant-mutex", Variant: "sessions", InfersFormat: true, timeoutsAreNoOps: true,
			violation: twoHolders}, lock{reentrant: true, sessions: true}.choose),
		newKeyedStore(Store{Model: "fenced-mutex", UnknownStart: true, violation: tokenUsedTwice},
			lock{fenced: true}.choose),
		newKeyedStore(Store{Model: "rw-mutex", UnknownStart: true, violation: twoHolders}, rwLock),
		newKeyedStore(Store{Model: "rw-mutex:ttl=1s", violation: twoHolders}, rwLock),
		newKeyedStore(Store{Model: "semaphore", Initial: "2", violation: threePermits}, semaphore),
		newKeyedStore(Store{Model: "lease", violation: twoLeases("true", "true")}, lease{}.choose),
		newKeyedStore(Store{Model: "fenced-lease", violation: twoLeases("1", "2")}, lease{fenced: true}.choose),
	}
}

// lock is a kind of exclusive lock.
type lock struct {
	anyoneReleases bool // a client may release the lock although another holds it
	reentrant      bool // the holder may acquire the lock again
	fenced         bool // an acquire returns a fencing token: a number that grows with each grant
	sessions       bool // every two clients share a session, which owns the lock and which only the outputs name

	refusesReleases bool // a release by another than the holder answers false, instead of failing
}

// lockState is the state of an exclusive lock.
type lockState struct {
	holder int // the client or session, if depth is positive
	depth  int // how many acquires have not been released; 0 if the lock is free
	token  int // the latest fencing token
}

// acquireOutput returns the output of f, which is some kind of acquire or try-acquire.
func acquireOutput(f string, granted bool) string {
	switch {
	case strings.HasPrefix(f, "try-"):
		return toJSON(granted)
	case granted:
		return ""
	}
	return rejected
}

// choose is the chooser of this kind of lock.
func (l lock) choose(s *lockState, c *client) call {
	owner := c.id
	f := c.oneOf("acquire", "try-acquire", "release")
	if l.sessions {
		owner = c.id / 2
		f = c.oneOf("acquire", "release")
	}
	holds := func() bool { return s.depth > 0 && s.holder == owner }
	if holds() {
		f = pick(c, f, "release") // so that the lock changes hands often
	}
	return call{f: f, apply: func() string {
		out := ""
		switch {
		case f == "release" && (holds() || l.anyoneReleases && s.depth > 0):
			s.depth--
		case f == "release" && l.refusesReleases:
			return "false"
		case f == "release":
			return rejected
		case s.depth > 0 && !(holds() && l.reentrant):
			return acquireOutput(f, false)
		default:
			s.holder = owner
			s.depth++
			s.token++
			out = acquireOutput(f, true)
			if l.fenced {
				out = toJSON(s.token)
			}
		}
		if l.sessions {
			return toJSON(jsonObject{"owner": fmt.Sprint("s", owner)})
		}
		return out
	}}
}

// rwLockState is the state of a lock that any number of readers, or one writer, can hold.
type rwLockState struct {
	holders []int // clients; a reader is listed once for each acquire
	writing bool  // the only holder is a writer
}

// rwLock is the chooser of a readers-writer lock.
func rwLock(s *rwLockState, c *client) call {
	f := c.oneOf("acquire-read", "acquire-write", "try-acquire-read", "try-acquire-write", "release")
	if slices.Contains(s.holders, c.id) {
		f = pick(c, f, "release", "release")
	}
	return call{f: f, apply: func() string {
		if f == "release" {
			i := slices.Index(s.holders, c.id)
			if i < 0 {
				return rejected
			}
			s.holders = slices.Delete(s.holders, i, i+1)
			s.writing = false
			return ""
		}
		write := strings.HasSuffix(f, "-write")
		if s.writing || write && len(s.holders) > 0 {
			return acquireOutput(f, false)
		}
		s.holders = append(s.holders, c.id)
		s.writing = write
		return acquireOutput(f, true)
	}}
}

// semaphore is the chooser of a semaphore with two permits. Its state counts the permits that are taken, and
// the input of each call is a number of permits.
func semaphore(taken *int, c *client) call {
	f := c.oneOf("acquire", "try-acquire", "release")
	n := pick(c, 1, 1, 2)
	return call{f: f, in: toJSON(n), apply: func() string {
		switch {
		case f == "release" && n > *taken:
			return rejected
		case f == "release":
			*taken -= n
			return ""
		case *taken+n > 2:
			return acquireOutput(f, false)
		}
		*taken += n
		return acquireOutput(f, true)
	}}
}

// lease is a kind of lock that expires unless it is renewed. Its operation "write" uses the resource that the
// lease protects, and returns whether the resource accepted that.
type lease struct {
	// fenced says that an acquire returns a fencing token, and that the resource accepts a write unless it
	// has seen a greater token. Otherwise the resource accepts writes only from the current holder.
	fenced bool
}

// leaseState is the state of a lease and of its resource. Times are in milliseconds.
type leaseState struct {
	holder       int // the client's id plus 1; 0 if there is none
	ttl          int // the duration that the holder asked for
	expiry       int
	token        int             // of the latest grant
	highestSeen  int             // the greatest token that the resource has seen
	clientTokens [maxClients]int // by client: the latest token that it received; 0 if none
}

// namesOwner reports whether, in this history, each acquire of a lease names its owner in its input.
func namesOwner(c *client) bool { return c.style%2 == 0 }

// choose is the chooser of this kind of lease.
func (l lease) choose(s *leaseState, c *client) call {
	holds := func() bool { return s.holder == c.id+1 && c.now() <= s.expiry }
	token := s.clientTokens[c.id]
	chosen := call{f: c.oneOf("acquire", "acquire", "renew", "release", "write")}
	// The model learns a client's owner name from the client's acquires. A call from before the client had
	// a name must therefore not act on a later, named lease.
	chosen.neverDelayed = namesOwner(c) && token == 0
	switch {
	case chosen.f == "renew", chosen.f == "release":
		chosen.apply = func() string {
			held := holds()
			if held && chosen.f == "renew" {
				s.expiry = c.now() + s.ttl
			} else if held {
				s.holder = 0
			}
			return toJSON(held)
		}
	case chosen.f == "write" && !l.fenced:
		chosen.apply = func() string { return toJSON(holds()) }
	case chosen.f == "write" && token > 0:
		chosen.in = toJSON(token)
		chosen.apply = func() string {
			s.highestSeen = max(s.highestSeen, token)
			return toJSON(s.highestSeen == token)
		}
	default: // also a fenced write by a client that has no token yet
		return l.acquire(s, c)
	}
	return chosen
}

// acquire returns a call that asks for the lease, for a random duration.
func (l lease) acquire(s *leaseState, c *client) call {
	ttl := pick(c, 4, 12, 40)
	var in any = fmt.Sprint(ttl, "ms")
	if namesOwner(c) {
		owner := fmt.Sprint("o", c.id)
		if c.unseen {
			owner = fmt.Sprint("o", c.newValue())
		}
		in = jsonObject{"ttl": in, "owner": owner}
	}
	token := 0 // set if the lease is granted
	apply := func() string {
		if s.holder != 0 && c.now() <= s.expiry {
			return "false"
		}
		s.holder = c.id + 1
		s.ttl = ttl
		s.expiry = c.now() + ttl
		s.token++
		token = s.token
		if l.fenced {
			return toJSON(token)
		}
		return "true"
	}
	acked := func() { s.clientTokens[c.id] = max(s.clientTokens[c.id], token) }
	return call{f: "acquire", in: toJSON(in), apply: apply, acked: acked}
}
