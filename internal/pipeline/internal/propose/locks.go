package propose

// This file chooses the model of a lock, by its tokens, its times to live and whether a holder acquires it again.

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// chooseLock chooses among the locks, by their tokens and their times to live.
func (t *table) chooseLock() error {
	isFenced := slices.ContainsFunc(t.having("acquire"), func(op *operation) bool { return op.column("out") != "" })
	ttl, err := t.findTimeToLive()
	switch {
	case err != nil:
		return err
	case t.mentions("semaphore permit permits sem"):
		capacity := find(t.freeInAll(), "capacity max total initial limit", t.holdsTimes)
		if permits := texts(t.rows, capacity); len(permits) == 1 {
			t.taken[capacity] = true
			t.out.Init = permits[0]
		} else if !t.given.HasInit {
			return errors.New("the log does not say how many permits the semaphore has; give them with --init")
		}
		t.out.Model = "semaphore"
	case t.has("acquire-read"):
		t.out.Model = "rw-mutex"
	case ttl != 0 && int64(ttl) <= t.duration || t.has("renew write"):
		lease := map[bool]string{false: "lease", true: "fenced-lease"}[isFenced] + ":ttl="
		t.out.Model = lease + ttl.String()
		if ttl == 0 {
			t.out.Model = t.chooseAmong("How long does a lease last?", lease+"1000h", lease+"1ns")
		}
	case isFenced:
		t.out.Model = "fenced-mutex"
		if t.reenters() {
			remark(&t.out.MayExcuse, "a client acquires a lock that it holds, which fenced-mutex does not allow")
		}
	case t.reenters():
		t.out.Model = t.chooseAmong("Is the lock reentrant?", "reentrant-mutex", "owner-mutex")
	default:
		t.out.Model = "owner-mutex"
	}
	return nil
}

// reenters reports whether some client acquired a lock twice without a release between.
func (t *table) reenters() bool {
	holds := map[string]bool{}
	for _, r := range t.rowsOf("acquire release") {
		holder := r.in("key") + "\n" + r.in("process")
		if r.op.is("acquire") && r.meaning == "accepted" && holds[holder] {
			return true
		}
		holds[holder] = r.op.is("acquire") && (holds[holder] || r.meaning == "accepted")
	}
	return false
}

// findTimeToLive returns the one time to live that all leases have, or 0 if the log has none.
func (t *table) findTimeToLive() (ttl time.Duration, err error) {
	for _, op := range t.having("acquire renew") {
		column := find(t.free(op), ttlWords, func(c string) bool { return !named(c, "id") && t.holdsTimes(c) })
		op.taken[column] = true
		for _, r := range filling(op.rows, column) {
			length := t.lengthOf(r, column)
			if ttl != 0 && length != ttl {
				return 0, fmt.Errorf("the leases have different times to live in %s; map it with %s, as "+
					"durations such as 5s", column, inMap("in."+op.name, column))
			}
			ttl = max(length, 0)
		}
	}
	return ttl, nil
}

// lengthOf returns a cell that is a time to live, or a time of expiry, as a duration from the call.
func (t *table) lengthOf(r *row, column string) time.Duration {
	unit := t.unitByEvidence(column)
	if number, _ := t.firstNumber(column); unit == "" {
		// Without a unit, take the shorter of the usual readings.
		unit = map[bool]string{false: "s", true: "ms"}[number >= 1000 || named(column, "px")]
	}
	length, _ := t.timeOf(r, column, unit)
	if length > r.start && r.start > 1e18 {
		length -= r.start
	}
	return time.Duration(length)
}
