package kvstores

import (
	"encoding/json"
	"slices"
	"sync"
)

// This file has the log of commits of the example store kvtxn. Every key is a list, and a commit appends elements to
// some keys. A snapshot is a number n, and sees the first n commits, so the log holds every version of every key.
// The first node validates new commits against the log, and the other nodes keep copies of it.

// commit is a transaction that writes.
type commit struct {
	Node     string                       // the node that ran it
	Snapshot int                          // how many commits it saw
	Appends  map[string][]json.RawMessage // the elements that it adds, by key
	// Validate has each key that the transaction read or wrote. If the value is true, the key must not have
	// changed since the snapshot.
	Validate map[string]bool
	// Ranges are ranges that it scanned, in which no key must have changed since the snapshot.
	Ranges []keyRange `json:",omitempty"`
}

// conflictTimestamp stands for the timestamp of a transaction that failed validation. Real timestamps count from 1.
const conflictTimestamp = 0

// commitLog is a node's copy of the commits, and so of every version of each key.
type commitLog struct {
	mutex   sync.Mutex
	commits []commit
	byKey   map[string][]int // the positions in commits of each key's writes, ascending
	aborted commit           // this node's last aborted transaction, for the bug aborted-read
	journal *journal         // nil except on the first node
}

// open restores the log from the journal in dir. If dir is "", there is no journal.
func (l *commitLog) open(dir string) (err error) {
	l.byKey = map[string][]int{}
	l.journal, err = openJournal(dir, "commits", applying(l.add))
	return err
}

// add appends a commit. The caller holds the mutex, unless the log is still being opened.
func (l *commitLog) add(t commit) {
	for key := range t.Appends {
		l.byKey[key] = append(l.byKey[key], len(l.commits))
	}
	l.commits = append(l.commits, t)
}

func (l *commitLog) length() int { return len(l.since(0)) }

// since returns the commits from a position on.
func (l *commitLog) since(from int) []commit {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.commits[min(max(from, 0), len(l.commits)):]
}

// extend adds commits that begin at the position from, except those that the log has got meanwhile.
func (l *commitLog) extend(from int, commits []commit) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, t := range commits[min(len(l.commits)-from, len(commits)):] {
		l.add(t)
	}
}

// commit validates t, and appends it to the journal and the log. It returns t's timestamp, or conflictTimestamp if a
// key or range that t relies on has changed since its snapshot.
func (l *commitLog) commit(t commit) (timestamp int, err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for key, validate := range t.Validate {
		if at := l.byKey[key]; validate && at != nil && at[len(at)-1] >= t.Snapshot {
			return conflictTimestamp, nil
		}
	}
	for _, later := range l.commits[min(max(t.Snapshot, 0), len(l.commits)):] {
		for key := range later.Appends {
			if slices.ContainsFunc(t.Ranges, func(r keyRange) bool { return r.has(key) }) {
				return conflictTimestamp, nil
			}
		}
	}
	if _, err := l.journal.append(t); err != nil {
		return 0, err
	}
	l.add(t)
	return len(l.commits), nil
}

// noteAborted remembers t as the last aborted transaction.
func (l *commitLog) noteAborted(t commit) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.aborted = t
}

// keys returns the keys in a range that have ever been written.
func (l *commitLog) keys(r keyRange) (keys []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for key := range l.byKey {
		if r.has(key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// read returns the list at a key in a snapshot, as the given node sees it if it has the given bug. Under
// aborted-read, the list also shows the appends of the node's last aborted transaction.
func (l *commitLog) read(key string, snapshot int, node, bug string) []json.RawMessage {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if bug == "long-fork" {
		snapshot = l.delayedSnapshot(key, snapshot, node)
	}
	list := []json.RawMessage{}
	for _, at := range l.byKey[key] {
		if at < snapshot {
			list = append(list, l.commits[at].Appends[key]...)
		}
	}
	if bug == "aborted-read" {
		list = append(list, l.aborted.Appends[key]...)
	}
	return list
}

// delayedSnapshot implements the bug long-fork, in which a node applies the last few commits of other nodes late,
// but its own at once, unless they use a key that is delayed. It returns the older snapshot at which such a node
// reads key: the position of the key's first delayed write, or snapshot if there is none.
func (l *commitLog) delayedSnapshot(key string, snapshot int, node string) int {
	// how many of the last commits may be delayed
	const recent = 8
	behind := map[string]bool{} // the keys that have a delayed write
	for at := max(0, snapshot-recent); at < snapshot; at++ {
		t := l.commits[at]
		delayed := t.Node != node
		for used := range t.Validate {
			delayed = delayed || behind[used]
		}
		for written := range t.Appends {
			behind[written] = delayed
		}
		if behind[key] {
			return at
		}
	}
	return snapshot
}
