package probe

// This file tests the names in a file system's directories, with the model namespace. POSIX does not make a listing a
// snapshot, so no listing here overlaps a change. Before each change the reader looks too, so that it may cache the
// old answer.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/harness/fsadapter"
)

const (
	filesToRemove = minChances + 2 // in each directory of list-after-remove
	filesToList   = 20             // the most in each directory of list-after-create
)

// emptyDirectories is the header of a history whose directories start empty.
var emptyDirectories = history.Header{Model: "namespace", Initial: history.Null}

// onName makes and records a call on a directory's file. The adapter and the model have the same names for these.
func (t *fileTest) onName(c *client, f, directory string, file int) timedResult {
	name := history.String(nameOfFile(file))
	return t.record(c, call(f, pathOfFile(directory, file), arguments{}), on(directory, f, name))
}

// list lets the reader list the directory.
func (t *fileTest) list(p pair) timedResult {
	return t.record(p.reader, call(fsadapter.Readdir, p.directory, arguments{}),
		on(p.directory, "readdir", history.Absent))
}

// exclusiveCreate lets all clients create the same new file at once.
func (t *fileTest) exclusiveCreate() Finding {
	t.begin(emptyDirectories)
	directory := directoryOf(t.name, 0)
	gotEPERM := false
	t.play(maxRounds, func(round int) int {
		path := pathOfFile(directory, round)
		if round%2 == 1 {
			t.trial.together(t.mounts(), func(_ int, c *client) { t.do(c, call(fsadapter.Lookup, path, arguments{})) })
		}
		results := make([]timedResult, t.racers())
		t.trial.together(len(results), func(i int, c *client) {
			results[i] = t.onName(c, fsadapter.Create, directory, round)
		})
		winner := slices.IndexFunc(results, func(r timedResult) bool { return r.ok() && r.Out == history.Absent })
		if winner < 0 || t.pending.Load() {
			return 0
		}
		raced := false
		for i, r := range results {
			// SFTP has no code for EEXIST, so sshfs gives a loser EPERM.
			refused := fsadapter.HasErrno(r.Error, "EPERM")
			gotEPERM = gotEPERM || refused
			raced = raced || t.apart(i, winner) && r.overlaps(results[winner]) && (r.ok() || refused)
		}
		// The name is never used again, so the history need not know of this.
		t.do(t.trial.client(winner), call(fsadapter.Unlink, path, arguments{}))
		return countTrue(raced)
	})
	f := t.finding()
	if f.State == Held && gotEPERM {
		f.Detail = "but some losers got EPERM rather than EEXIST"
	}
	return f
}

func (t *fileTest) listAfterCreate() Finding {
	t.begin(emptyDirectories)
	t.play(filesToList, func(round int) int {
		return t.inPairs(func(p pair) bool {
			return t.list(p).ok() && t.onName(p.writer, fsadapter.Create, p.directory, round).ok() && t.list(p).ok()
		})
	})
	return t.finding()
}

// listAfterRemove removes files that every mount has long seen, so that it does not depend on list-after-create.
func (t *fileTest) listAfterRemove() Finding {
	t.begin(history.Header{Model: "namespace"})
	t.play(filesToRemove, func(round int) int {
		return t.inPairs(func(p pair) bool {
			before, _ := t.do(p.reader, call(fsadapter.Readdir, p.directory, arguments{})).Out.Elems()
			return slices.Contains(before, history.String(nameOfFile(round))) &&
				t.onName(p.writer, fsadapter.Unlink, p.directory, round).ok() && t.list(p).ok()
		})
	})
	return t.finding()
}

func (t *fileTest) statAfterChange() Finding {
	t.begin(emptyDirectories)
	t.play(maxRounds, func(round int) int {
		return t.inPairs(func(p pair) bool {
			look := func() bool { return t.onName(p.reader, fsadapter.Lookup, p.directory, round).ok() }
			change := func(f string) bool { return t.onName(p.writer, f, p.directory, round).ok() }
			return look() && change(fsadapter.Create) && look() && change(fsadapter.Unlink) && look()
		})
	})
	return t.finding()
}
