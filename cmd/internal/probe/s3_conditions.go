package probe

import (
	"slices"
	"sync"
	"time"

	"pinyon/engine/history"
)

// This file tests the conditional requests of S3. The history records each as a compare-and-set (cas): a put with
// If-None-Match is a cas from null, a put with If-Match is a cas from a value, and a delete with If-Match is a cas
// to null.
//
// Each condition has two tests. A function named ...Alone has two clients take turns on a new key, and reports
// whether the store answered the requests that matter. A function named ...Race makes the requests concurrent.
// Neither judges the results: the checker does that.

// testCondition tests a condition, first without concurrency by the function alone, and then in races for the given
// shares of the time. If it fails without concurrency, and the store never refused a request, the finding says that
// the store ignores the condition. If it fails only in a race, the finding says that it is racy.
func (a *s3Test) testCondition(
	shares int, alone func(one, other *client, key history.Value) bool, race func(int) int,
) Finding {
	// With no share of the time, the trial ends as soon as it has had enough chances.
	sequential := a.record(a.name+"-alone", 0, a.inPairs(alone)).finding(a.ctx, a.name, "")
	// refused and granted count the compare-and-sets that returned false and true.
	if sequential.State == Broken && a.trial.refused == 0 && a.trial.granted > 0 {
		sequential.Detail = "silently ignored: " + sequential.Detail
	}
	if sequential.State == Broken || sequential.State == Unsupported || a.ctx.Err() != nil && sequential.State != Held {
		return sequential
	}
	f := a.recordAndJudge(shares, race)
	f.Operations += sequential.Operations
	f.Histories = slices.Concat(sequential.Histories, f.Histories)
	switch {
	case f.State == Broken && sequential.State == Held:
		f.Detail = "racy: " + f.Detail
	case f.State == Held && sequential.State != Held:
		f.State = sequential.State
		f.Detail = sequential.Detail
	}
	return f
}

// usingMultipart makes the test's conditional writes completions of multipart uploads, and returns the test.
func (a *s3Test) usingMultipart() *s3Test {
	a.viaMultipart = true
	return a
}

// prepareWrite uploads a part of 1 KiB for the next write, if that write is to complete a multipart upload. It
// reports whether the write can go ahead.
func (a *s3Test) prepareWrite(c *client, key, to history.Value) bool {
	const multipart = true
	return !a.viaMultipart || prepare(c, key, to, 1<<10, multipart)
}

// tryCAS makes one conditional write. It returns true if the store granted or refused the write, and false after an
// error.
func (a *s3Test) tryCAS(c *client, key, from, to history.Value) bool {
	return a.prepareWrite(c, key, to) && c.do(cas(key, from, to)).ok()
}

// readBack reads the key, to expose a write that was refused and yet took effect, and reports whether the read
// succeeded. It reads nothing if reads are not known to be correct, since a wrong result could then be the read's
// own fault.
func (a *s3Test) readBack(c *client, key history.Value) bool {
	return a.readsHold() && c.do(get(key)).ok()
}

// createAlone creates the key twice, of which the second must be refused. It then deletes the object and creates it
// again, which must succeed.
func (a *s3Test) createAlone(one, other *client, key history.Value) bool {
	tested := a.tryCAS(one, key, history.Null, a.probe.newValue()) &&
		a.tryCAS(other, key, history.Null, a.probe.newValue())
	// A versioned bucket keeps a delete marker, which is not an object.
	if a.readBack(one, key) && one.do(remove(key)).ok() {
		a.tryCAS(other, key, history.Null, a.probe.newValue())
	}
	return tested
}

// replaceAlone replaces the same old value twice, of which the second must be refused. It then deletes the object
// and tries to replace its last value.
func (a *s3Test) replaceAlone(one, other *client, key history.Value) bool {
	old := a.probe.newValue()
	current := a.probe.newValue()
	tested := one.do(put(key, old)).ok() && a.tryCAS(other, key, old, current) &&
		a.tryCAS(one, key, old, a.probe.newValue())
	if a.readBack(other, key) && tested && other.do(remove(key)).ok() { // If-Match must fail for an absent object
		a.tryCAS(one, key, current, a.probe.newValue())
	}
	return tested
}

// deleteAlone tries to delete an object with the ETag of an older version, which must be refused, and then with the
// current one. Like deleteRace, it deletes only an object that certainly exists: a server may grant the deletion of
// an absent object, whatever the condition.
func (a *s3Test) deleteAlone(one, other *client, key history.Value) bool {
	old := a.probe.newValue()
	current := a.probe.newValue()
	if !one.do(put(key, old)).ok() || !one.do(put(key, current)).ok() {
		return false
	}
	staleDelete := other.do(cas(key, old, history.Null))
	a.readBack(one, key)
	if !staleDelete.ok() || staleDelete.Out != history.False {
		return staleDelete.ok()
	}
	defer a.readBack(one, key)
	return other.do(cas(key, current, history.Null)).ok()
}

// createRace plays a round of races to create a key, and returns the number of chances. trial.race calls prepare
// before each write, and after for each key once its race is over.
func (a *s3Test) createRace(round int) int {
	return a.trial.race(round, raceConfig{create: true, prepare: a.prepareWrite, after: a.readBack})
}

// replaceRace plays a round of races to replace a value, and returns the number of chances.
func (a *s3Test) replaceRace(round int) int {
	return a.trial.race(round, raceConfig{prepare: a.prepareWrite, after: a.readBack})
}

// deleteRace conditionally deletes an object while another client replaces it, and reports whether the two competed.
// The replacement uses If-Match if that is known to work, so that only one of the two may succeed. Otherwise it is a
// plain put, which must survive.
func (a *s3Test) deleteRace(one, other *client, key history.Value) bool {
	old := a.probe.newValue()
	next := a.probe.newValue()
	firstPut := one.do(put(key, old))
	if !firstPut.ok() || !other.connect() {
		return false
	}
	replace := put(key, next)
	// An earlier test has found that the guarantee "if-match" holds.
	if a.held(ifMatchName) {
		replace = cas(key, old, next)
	}
	a.trial.restKey(key) // now, or both writes would start at the end of the rest, without the delay below
	var deleted timedResult
	var deleting sync.WaitGroup
	deleting.Go(func() {
		n, _ := old.Int64()
		// A delete is quicker than a put, so delay it by 0 to 4 eighths of the time that a put took. The unique
		// value serves as a random number.
		time.Sleep((firstPut.end - firstPut.call) * time.Duration(n%5) / 8)
		deleted = other.do(cas(key, old, history.Null))
	})
	replaced := one.do(replace)
	deleting.Wait()
	// Without a condition on the put, only a read can show that the put was wrongly deleted. raceGaveChance
	// requires that one write took effect while the other was in flight.
	return (a.readBack(one, key) || replace.F == "cas") && a.trial.raceGaveChance(replaced, deleted)
}
