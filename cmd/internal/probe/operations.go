package probe

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/algo"
)

// This file has constructors for the operations of the model kv, and the race of compare-and-sets that both the S3
// suite and the key-value suite use.

func get(key history.Value) harness.Operation    { return harness.Operation{F: "get", Key: key} }
func remove(key history.Value) harness.Operation { return harness.Operation{F: "delete", Key: key} }
func put(key, v history.Value) harness.Operation { return harness.Operation{F: "put", Key: key, In: v} }

// cas returns a compare-and-set that replaces the value from by the value to. Null stands for an absent key.
func cas(key, from, to history.Value) harness.Operation {
	return harness.Operation{F: "cas", Key: key, In: history.Array(from, to)}
}

// keyOf formats the name of a key.
func keyOf(format string, args ...any) history.Value {
	return history.String(fmt.Sprintf(format, args...))
}

// key returns a key that no other trial uses: the trial's name, followed by suffix.
func (t *trial) key(suffix any) history.Value { return keyOf("%s-%v", t.name, suffix) }

// clientCount returns the usual number of clients: at least eight, and two for each endpoint.
func (t *trial) clientCount() int { return max(8, 2*len(t.endpoints)) }

// pairCount returns how many pairs of clients work side by side, each on its own key. A slow store gets more pairs,
// so that it needs fewer rounds. A store that throttles all requests gets fewer.
func (t *trial) pairCount() int {
	if t.storeIsSlow {
		return t.scaleDown(max(12, t.clientCount()/2))
	}
	return t.scaleDown(t.clientCount() / 2)
}

// raceConfig describes a race, in which several clients try at once to replace the same value of a key.
type raceConfig struct {
	create bool // the clients race to create an absent key
	// prepare is called, if set, before a client writes the value to. If it returns false, the client does not take
	// part.
	prepare func(c *client, key, to history.Value) bool
	// after is called, if set, for each key after the race; its result is ignored.
	after func(c *client, key history.Value) bool
}

// race plays one round of races on new keys, and returns the number of keys on which writes really competed. In odd
// rounds all clients race for one key, and in even rounds they race in pairs. A slow store gets only pairs, since
// some stores make each writer of a key wait for seconds.
func (t *trial) race(round int, r raceConfig) (chanceCount int) {
	keys := t.pairCount()
	racersPerKey := 2
	if round%2 == 1 && !t.storeIsSlow {
		keys = 1
		racersPerKey = t.clientCount()
	}
	writes := make([]harness.Operation, keys*racersPerKey)
	results := make([]timedResult, keys*racersPerKey)
	from := slices.Repeat([]history.Value{history.Null}, keys)
	for k := 0; k < keys && !r.create; k++ {
		from[k] = t.newValue()
	}
	// key returns the key for which client i races.
	key := func(i int) history.Value { return t.key(fmt.Sprint(round, "-", i/racersPerKey)) }
	// The put must end before any racer starts an upload: S3 lets a write that arrives during
	// a multipart upload take precedence over it.
	if !r.create {
		t.together(keys, func(k int, _ *client) { t.client(k * racersPerKey).do(put(key(k*racersPerKey), from[k])) })
	}
	t.together(len(writes), func(i int, c *client) {
		// This result stays if the client drops out.
		results[i].Outcome = history.Fail
		if to := t.newValue(); r.prepare == nil || r.prepare(c, key(i), to) {
			writes[i] = cas(key(i), from[i/racersPerKey], to)
		}
	})
	t.together(len(writes), func(i int, c *client) {
		if writes[i].F != "" { // the client has not dropped out
			results[i] = c.do(writes[i])
		}
	})
	if r.after != nil {
		t.together(keys, func(k int, c *client) { r.after(c, key(k*racersPerKey)) })
	}
	for writes := range slices.Chunk(results, racersPerKey) { // the results for one key
		// raceGaveChance is competed, but also accepts a loser that the store's rate limit on the key turned away.
		chanceCount += countTrue(t.raceGaveChance(writes...))
	}
	return chanceCount
}

// competed reports whether one of the writes took effect while the store had another to decide, which it then
// answered or rejected as a conflict.
func competed(writes ...timedResult) bool {
	return wonAgainst(func(a timedResult) bool { return a.ok() || lostRace(a.Result) }, writes)
}

// wonAgainst reports whether the first write that took effect overlapped another write for which isRival is true.
func wonAgainst(isRival func(timedResult) bool, writes []timedResult) bool {
	i := slices.IndexFunc(writes, func(a timedResult) bool { return a.ok() && a.Out != history.False })
	return i >= 0 && slices.ContainsFunc(slices.Concat(writes[:i], writes[i+1:]), func(a timedResult) bool {
		return a.overlaps(writes[i]) && isRival(a)
	})
}

// lostRace reports whether a write failed because of a conflict with another write, which tells nothing about the
// key's value. That is S3's status 409, or an error that the adapter marks as a conflict, as MongoDB's does for a
// cas.
func lostRace(r harness.Result) bool {
	return strings.HasPrefix(r.Error, "409 ") || strings.HasPrefix(r.Error, "conflict: ")
}

// countTrue returns how many of its arguments are true.
func countTrue(flags ...bool) int {
	return algo.Count(flags, func(flag bool) bool { return flag })
}
