package probe

// This file tests a file system's advisory locks.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
)

// locks lets all clients try to lock one file at once, with flock or with fcntl. Those that succeed hold their locks
// until all have an answer. In every other round, only one client asks for a write lock.
func (t *fileTest) locks(systemCall string) Finding {
	t.begin(history.Header{Model: "rw-mutex"})
	path := pathOfFile(directoryOf(t.name, 0), 0)
	t.trial.together(t.racers(), func(_ int, c *client) {
		if !t.open(c, path, "update") {
			t.stop()
		}
	})
	t.play(maxRounds, func(round int) int {
		modes := slices.Repeat([]string{[]string{"write", "read"}[round%2]}, t.racers())
		modes[round/2%len(modes)] = "write"
		answers := make([]history.Value, len(modes))
		t.trial.together(len(modes), func(i int, c *client) { answers[i] = t.tryLock(c, systemCall, path, modes[i]) })
		t.trial.together(len(modes), func(i int, c *client) {
			if answers[i] == history.True {
				t.unlock(c, systemCall, path)
			}
		})
		for holder := range modes {
			for rival := range modes {
				conflict := t.apart(holder, rival) && (modes[holder] == "write" || modes[rival] == "write")
				if conflict && answers[holder] == history.True && answers[rival] != history.Absent {
					return 1
				}
			}
		}
		return 0
	})
	return t.finding()
}

// tryLock returns true or false, or Absent after an error. It records a refusal as a failure, which the model ignores.
// A file system with several lock servers may refuse both of two rivals, and that harms neither.
func (t *fileTest) tryLock(c *client, systemCall, path, mode string) (answer history.Value) {
	t.recordWith(c, on(path, "try-acquire-"+mode, history.Absent), func() harness.Result {
		r := t.do(c, call(systemCall, path, arguments{Mode: mode}))
		answer = r.Out
		if answer == history.False {
			return harness.Result{Outcome: history.Fail, Error: "the file is locked"}
		}
		return r.Result
	})
	return answer
}

// unlock releases a client's lock. If that fails, the test ends, since nobody knows who holds the lock.
func (t *fileTest) unlock(c *client, systemCall, path string) {
	t.recordWith(c, on(path, "release", history.Absent), func() harness.Result {
		r := t.do(c, call(systemCall, path, arguments{Mode: "unlock"}))
		if !r.ok() {
			t.stop()
		}
		r.Out = history.Absent
		return r.Result
	})
}

// readUnderLock lets a writer and a reader, who both keep the file open, take turns under an fcntl lock. An NFS client
// refreshes its cache when it takes a lock, so this may hold where read-while-open does not.
func (t *fileTest) readUnderLock() Finding {
	if t.suite.probe.stateOf(fcntlName) == Broken {
		return Finding{State: Untested, Detail: "this test depends on " + fcntlName + ", which is violated"}
	}
	return t.syncedWrites(func(c *client, path, mode string, access func() bool) bool {
		set := func(mode string) bool {
			return t.do(c, call(fsadapter.Fcntl, path, arguments{Mode: mode})).Out == history.True
		}
		if !set(mode) {
			return false
		}
		accessed := access()
		return !t.pending.Load() && set("unlock") && accessed
	})
}
