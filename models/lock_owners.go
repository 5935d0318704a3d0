package models

import (
	"cmp"

	"pinyon/engine/history"
)

// lockUser is one client of one lock, as its operations are read in order.
type lockUser struct {
	owner  history.Value // of its last success, or else of its first
	holds  int           // how often it certainly holds the lock
	claims []*lockCall   // pending acquires that named an owner since that success
}

// fillOwners gives an operation that names no owner the one under which its client
// last succeeded on that lock. A refused attempt changes nothing.
func (l *lockReader) fillOwners() {
	users, first, uses := map[onLock]*lockUser{}, map[history.Value]history.Value{}, map[onLock]int{}
	for i := range l.calls {
		c := &l.calls[i]
		key := l.key(c)
		if users[onLock{key, c.client}] == nil {
			users[onLock{key, c.client}] = &lockUser{}
		}
		if u := users[onLock{key, c.client}]; !c.pending && !c.refused {
			u.owner, first[c.client] = cmp.Or(u.owner, c.owner), cmp.Or(first[c.client], c.owner)
			uses[onLock{key, c.owner}]++
		}
	}
	for i := range l.calls {
		c := &l.calls[i]
		key := l.key(c)
		u := users[onLock{key, c.client}]
		u.owner = cmp.Or(u.owner, first[c.client], c.client)
		u.take(c, func(owner history.Value) bool { return uses[onLock{key, owner}] > 0 })
	}
}

// take reads the client's next operation. seen reports whether any operation
// succeeded under an owner.
func (u *lockUser) take(c *lockCall, seen func(owner history.Value) bool) {
	switch {
	case c.owner == history.Absent && c.f == "release" && u.holds == 0:
		c.implied = u.claimed(seen)
	case c.owner == history.Absent:
		c.implied = u.owner
	case c.pending && c.f != "release":
		u.claims = append(u.claims, c)
	case !c.pending && !c.refused:
		u.owner, u.claims = c.owner, nil
	}
	if c.f == "release" {
		u.holds = max(0, u.holds-1)
	} else if !c.pending && !c.refused {
		u.holds++
	}
}

// claimed returns the owner of a release that may be of what a pending acquire got.
// An owner that is seen nowhere else is just another name for the client, so the
// release fits whether or not that acquire was granted.
func (u *lockUser) claimed(seen func(owner history.Value) bool) history.Value {
	for _, c := range u.claims {
		if seen(c.owner) {
			u.owner = c.owner
		} else {
			c.implied = u.owner
		}
	}
	u.claims = nil
	return u.owner
}
