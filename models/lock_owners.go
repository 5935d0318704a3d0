package models

// This file is one step in reading the history of a lock that knows its owner (see lock_values.go). Often only some
// operations name an owner: the acquire does, but its release does not. fillOwners gives the others the owner under
// which their client last succeeded on that lock.
//
// It works on lockCalls, one for each operation that did not fail. A lockCall has the operation's name (f), its client,
// the owner that it names or Absent, and whether it is pending or was refused. The result goes into its field implied,
// which overrides owner. l.calls are all lockCalls, l.key(c) names the lock of one, and a lockParty pairs such a key
// with a client or an owner (who).

import (
	"cmp"

	"pinyon/engine/history"
)

// lockUser is one client of one lock, as its operations are read in order.
type lockUser struct {
	// owner is that of its last success. Before any, it is that of its first success, on this lock or else on another,
	// and without one the client itself.
	owner           history.Value
	holds           int         // how many times it certainly holds the lock
	pendingAcquires []*lockCall // those that named an owner, since its last success that named one
}

// fillOwners sets the implied owner of each call that names none.
func (l *lockReader) fillOwners() {
	users := map[lockParty]*lockUser{}              // by lock and client
	firstOwner := map[history.Value]history.Value{} // by client, on any lock
	succeeded := map[lockParty]bool{}               // by lock and owner
	for i := range l.calls {
		c := &l.calls[i]
		client := lockParty{key: l.key(c), who: c.client}
		if users[client] == nil {
			users[client] = &lockUser{}
		}
		if u := users[client]; !c.pending && !c.refused {
			u.owner = cmp.Or(u.owner, c.owner)
			firstOwner[c.client] = cmp.Or(firstOwner[c.client], c.owner)
			succeeded[lockParty{key: client.key, who: c.owner}] = true
		}
	}
	for i := range l.calls {
		c := &l.calls[i]
		key := l.key(c)
		u := users[lockParty{key: key, who: c.client}]
		u.owner = cmp.Or(u.owner, firstOwner[c.client], c.client)
		u.next(c, func(owner history.Value) bool { return succeeded[lockParty{key: key, who: owner}] })
	}
}

// next reads the client's next call. A refused attempt does not change its owner. succeeded reports whether any call on
// this lock succeeded under an owner.
func (u *lockUser) next(c *lockCall, succeeded func(owner history.Value) bool) {
	switch {
	case c.owner == history.Absent && c.f == "release" && u.holds == 0:
		c.implied = u.ownerOfUnheldRelease(succeeded)
	case c.owner == history.Absent:
		c.implied = u.owner
	case c.pending && !isRelease(c.f):
		u.pendingAcquires = append(u.pendingAcquires, c)
	case !c.pending && !c.refused:
		u.owner = c.owner
		u.pendingAcquires = nil
	}
	if c.f == "release" {
		u.holds = max(0, u.holds-1)
	} else if !c.pending && !c.refused {
		u.holds++
	}
}

// ownerOfUnheldRelease returns the owner of a release by a client that may hold the lock only through a pending
// acquire. If that acquire's owner succeeded somewhere in the history, the release has that owner. Otherwise the owner
// is just another name for the client, so the acquire is given the client's usual owner. The release then fits whether
// or not the acquire was granted.
func (u *lockUser) ownerOfUnheldRelease(succeeded func(owner history.Value) bool) history.Value {
	for _, acquire := range u.pendingAcquires {
		if succeeded(acquire.owner) {
			u.owner = acquire.owner
		} else {
			acquire.implied = u.owner
		}
	}
	u.pendingAcquires = nil
	return u.owner
}
