package workload

import (
	"slices"

	"pinyon/engine/history"
)

// This file has the scripts for the workloads lock and lease. Each makes one client's operations, and tracks what
// the client may hold, so that it releases it again.

// granted reports whether an attempt got its lock or lease. The output is then true, or a fencing token.
func granted(r Result) bool {
	return r.Outcome == history.OK && r.Out != history.False && r.Out != history.Null
}

// lockScript takes and releases locks that never expire. The owner is the client's name, which stays the same after
// a timeout.
type lockScript struct {
	basicScript
	held     []history.Value       // the keys whose locks the client may hold, oldest first
	refusals map[history.Value]int // by key, how often a try-lock was refused
}

// unlockEvery is the number of refusals after which a client unlocks a key although it seems not to hold it. An
// attempt that timed out may be granted at any later time, and an unlock may never have reached the store. So the
// client may hold the lock without knowing, and would block everybody.
const unlockEvery = 16

func newLockScript(g *Generator) script {
	return &lockScript{basicScript: basicScript{g}, refusals: map[history.Value]int{}}
}

// nextOperation unlocks the drawn key if the client may hold it. Otherwise it tries to lock that key, unless f is
// "unlock" and there is another lock to release.
func (s *lockScript) nextOperation(f string) Operation {
	key := s.key(false)
	switch {
	case slices.Contains(s.held, key):
		return s.finalRead("unlock", key)
	case f == "unlock" && len(s.held) > 0:
		return s.finalRead("unlock", s.held[0])
	}
	return s.finalRead("try-lock", key)
}

// observe counts the key as held after a grant, after any operation with an unknown outcome, and after every
// unlockEvery refusals.
func (s *lockScript) observe(op Operation, r Result) {
	s.held = slices.DeleteFunc(s.held, func(key history.Value) bool { return key == op.Key })
	refused := op.F == "try-lock" && r.Outcome == history.OK && !granted(r)
	if refused {
		s.refusals[op.Key]++
	}
	if r.Outcome == history.Info || op.F == "try-lock" && granted(r) || refused && s.refusals[op.Key]%unlockEvery == 0 {
		s.held = append(s.held, op.Key)
	}
}

// finalRead returns the operation f on a key, with the client as the owner. nextOperation uses it too.
func (s *lockScript) finalRead(f string, key history.Value) Operation {
	return Operation{F: f, Key: key, In: object(fields{"owner": history.String(s.client)})}
}

// leaseScript acquires, renews and releases leases. It takes each lease under a new owner name, so that a late
// request cannot touch the next lease. It abandons some leases to expire. Once it holds such a key anew, it tries to
// renew or release the old lease, which the store must refuse. A lease whose acquisition had an unknown outcome is
// left to expire too.
type leaseScript struct {
	basicScript
	held      []lease // the leases that it holds, oldest first
	abandoned []lease // the leases that it left to expire
	// due: the next operation, on an abandoned lease; F is "" if there is none.
	due Operation
}

type lease struct{ key, owner history.Value }

const (
	leaseTTL     = "1s"
	abandonEvery = 16 // on average, one in so many leases is left to expire
)

func newLeaseScript(g *Generator) script { return &leaseScript{basicScript: basicScript{g}} }

// operation returns the operation f on this lease.
func (l lease) operation(f string) Operation {
	in := fields{"owner": l.owner}
	if f != "release" {
		in["ttl"] = history.String(leaseTTL)
	}
	return Operation{F: f, Key: l.key, In: object(in)}
}

func (s *leaseScript) nextOperation(f string) Operation {
	if op := s.due; op.F != "" {
		s.due = Operation{}
		return op
	}
	if key := s.key(false); f == "acquire" || len(s.held) == 0 {
		return s.finalRead("acquire", key)
	}
	return s.held[0].operation(f)
}

func (s *leaseScript) observe(op Operation, r Result) {
	l := lease{key: op.Key, owner: op.In.Get("owner")}
	if op.F == "release" || r.Out == history.False {
		s.held = slices.DeleteFunc(s.held, func(other lease) bool { return other == l })
	}
	if op.F != "acquire" || !granted(r) {
		return
	}
	if i := slices.IndexFunc(s.abandoned, func(old lease) bool { return old.key == l.key }); i >= 0 {
		s.due = s.abandoned[i].operation([]string{"renew", "release"}[s.rng.IntN(2)])
		s.abandoned = slices.Delete(s.abandoned, i, i+1)
	}
	if s.rng.IntN(abandonEvery) == 0 {
		s.abandoned = append(s.abandoned, l)
	} else {
		s.held = append(s.held, l)
	}
}

// finalRead returns the operation f on a key, under a new owner name. nextOperation uses it too.
func (s *leaseScript) finalRead(f string, key history.Value) Operation {
	return lease{key: key, owner: history.String(s.client + "-" + history.Int(s.next.Add(1)).Text())}.operation(f)
}
