package probe

// This file tests the contents of files. On Linux, a read that overlaps a write may see part of it, so no read here
// overlaps a write of the same file.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
)

// The sizes vary around that of a page. A mount that caches a file's size may cut off or pad the next version, and one
// that notices changes by the size may miss a version of the same size.
var (
	renamedSizes = []int{100, 3000, 4096, 20_000, 150_000}
	writtenSizes = []int{8, 8, 300, 40, 40, 5000}
	recordSizes  = []int{80, 200, 1000, 5000}
)

const (
	maxReadsPerRename = 20
	maxAppends        = 1000
)

// atomicRename replaces a file again and again while the reader reads it. The history has each rename as a put, and is
// checked at a level that allows stale reads. A missing file or a torn body is a value that nobody wrote.
func (t *fileTest) atomicRename() Finding {
	t.begin(history.Header{Model: "kv", Level: anyLag, Initial: history.Int(0), NilRead: "absent"})
	var lastSeen sync.Map // the value that each reader saw last
	var unchanged atomic.Int64
	t.play(maxRounds, func(round int) int {
		size := renamedSizes[t.trial.random.IntN(len(renamedSizes))]
		var chances atomic.Int64
		t.inPairs(func(p pair) bool {
			overlapped, seen := t.readDuringRename(p, pathOfFile(p.directory, round+1), size)
			// A reader that stays with a cached version has never met a rename.
			if previous, _ := lastSeen.Swap(p.reader, seen); overlapped && previous == seen {
				unchanged.Add(1)
			} else if overlapped {
				chances.Add(1)
			}
			return true
		})
		return int(chances.Load())
	})
	f := t.finding()
	switch {
	case f.State == Broken: // check again, so that the explanation does not mention the irrelevant bound of anyLag
		counterexample := filepath.Join(t.trial.Dir, f.Counterexample)
		f.Explanation = t.trial.judge(t.name, "regular", counterexample).Explanation
	case f.State == Untested && unchanged.Load() >= minChances && t.ctx.Err() == nil:
		f.Detail = "readers hardly ever saw a new version"
	case f.State == Held && t.trial.lastError != "":
		f.Detail = "but some calls failed: " + t.trial.lastError
	}
	return f
}

// readDuringRename renames a new file of the given size over the pair's file. It reports whether a read overlapped the
// rename, and returns the result of the last read that succeeded.
func (t *fileTest) readDuringRename(p pair, temporary string, size int) (overlapped bool, seen history.Value) {
	key := history.String(p.file())
	value := t.trial.newValue()
	if !t.do(p.writer, call(fsadapter.Save, temporary, arguments{Value: value.Text(), Size: size})).ok() {
		return false, history.Absent
	}
	done := make(chan timedResult, 1)
	go func() {
		done <- t.record(p.writer, call(fsadapter.Rename, p.file(), arguments{From: temporary}), put(key, value))
	}()
	var reads []timedResult
	read := func() {
		if !t.pending.Load() {
			reads = append(reads, t.record(p.reader, call(fsadapter.Get, p.file(), arguments{}), get(key)))
		}
	}
	for i := 0; i < maxReadsPerRename && len(done) == 0; i++ {
		read()
		time.Sleep(time.Duration(i*i) * 50 * time.Microsecond) // so that the reads span a slow rename too
	}
	rename := <-done
	read()
	for _, r := range reads {
		if r.ok() {
			seen = r.Out
		}
		overlapped = overlapped || raced(r, rename)
	}
	return overlapped && seen != history.Absent, seen
}

// raced reports whether two calls overlapped, and both succeeded. A call that failed has tested nothing.
func raced(a, b timedResult) bool { return a.ok() && b.ok() && a.overlaps(b) }

// newData returns text of the given size that no other write has.
func (t *fileTest) newData(size int) string {
	unit := t.trial.newValue().Text() + "."
	return strings.Repeat(unit, size/len(unit)+1)[:size]
}

// write writes to the writer's open file.
func (t *fileTest) write(p pair, offset int64, data string) bool {
	return t.record(p.writer, call(fsadapter.Pwrite, "", arguments{Offset: offset, Data: data}),
		on(p.file(), "write", history.Array(history.Int(offset), history.String(data)))).ok()
}

// closeToOpen lets the writer rewrite a file and close it, and then the reader open and read it.
func (t *fileTest) closeToOpen() Finding {
	t.begin(history.Header{Model: "close-to-open"})
	t.play(maxRounds, func(round int) int {
		return t.inPairs(func(p pair) bool {
			rewritten := t.whileOpen(p.writer, p.file(), "replace", func() bool {
				byOpen := func() harness.Result { return harness.Result{Outcome: history.OK} } // with O_TRUNC
				t.recordWith(p.writer, on(p.file(), "truncate", history.Int(0)), byOpen)
				return t.write(p, 0, t.newData(writtenSizes[round%len(writtenSizes)]))
			})
			if !rewritten {
				t.stop() // the contents may now be anything
				return false
			}
			return t.whileOpen(p.reader, p.file(), "read", func() bool {
				read := on(p.file(), "read", history.Absent)
				return t.record(p.reader, call(fsadapter.Pread, "", arguments{}), read).ok()
			})
		})
	})
	return t.finding()
}

// whileOpen calls work between a recorded open and a recorded close. It reports whether all three succeeded.
func (t *fileTest) whileOpen(c *client, path, mode string, work func() bool) bool {
	if !t.record(c, call(fsadapter.Open, path, arguments{Mode: mode}), on(path, "open", history.Absent)).ok() {
		return false
	}
	worked := work()
	return t.record(c, call(fsadapter.Close, "", arguments{}), on(path, "close", history.Absent)).ok() && worked
}

func (t *fileTest) readAfterFsync() Finding {
	return t.syncedWrites(func(c *client, path, mode string, access func() bool) bool {
		return (mode == "write" || t.open(c, path, "read")) && access()
	})
}

func (t *fileTest) readWhileOpen() Finding {
	return t.syncedWrites(func(_ *client, _, _ string, access func() bool) bool { return access() })
}

// syncedWrites lets the writer write and sync a few bytes of a file that it keeps open, and then the reader read them.
// Each access goes through around, with the mode "read" or "write", which reports whether all went well. Of two
// rounds, the first extends the file, up to a limit, and the second overwrites the same bytes.
func (t *fileTest) syncedWrites(around func(c *client, path, mode string, access func() bool) bool) Finding {
	const size, stride, places = 8, 2046, 64 // the third place spans two pages
	t.begin(history.Header{Model: "extent"})
	open := func(p pair) bool { return t.open(p.writer, p.file(), "update") && t.open(p.reader, p.file(), "read") }
	if t.inPairs(open) == 0 {
		t.stop()
	}
	t.play(maxRounds, func(round int) int {
		offset := int64(round / 2 % places * stride)
		return t.inPairs(func(p pair) bool {
			write := func() bool {
				fsync := on(p.file(), "fsync", history.Absent)
				return t.write(p, offset, t.newData(size)) &&
					t.record(p.writer, call(fsadapter.Fsync, "", arguments{}), fsync).ok()
			}
			read := func() bool {
				return t.record(p.reader, call(fsadapter.Pread, "", arguments{Offset: offset, Size: size}),
					on(p.file(), "read", history.Array(history.Int(offset), history.Int(size)))).ok()
			}
			return around(p.writer, p.file(), "write", write) && around(p.reader, p.file(), "read", read)
		})
	})
	f := t.finding()
	if f.State == Broken {
		f.Detail = "a read missed a synced write" // the model calls it lost, but it may only be late
	}
	return f
}

// atomicAppend lets all clients open one file, and then append a record and close it at the same moment. Only at the
// end is the file read.
func (t *fileTest) atomicAppend() Finding {
	t.begin(history.Header{Model: "log"})
	path := pathOfFile(directoryOf(t.name, 0), 0)
	t.play(maxAppends/t.racers(), func(round int) int {
		opened := make([]bool, t.racers())
		t.trial.together(len(opened), func(i int, c *client) { opened[i] = t.open(c, path, "append") })
		if slices.Contains(opened, false) {
			return 0
		}
		results := make([]timedResult, len(opened))
		t.trial.together(len(results), func(i int, c *client) {
			value := t.trial.newValue()
			record := arguments{Value: value.Text(), Size: recordSizes[round%len(recordSizes)]}
			results[i] = t.record(c, call(fsadapter.Append, path, record), on(path, "append", value))
		})
		for i, a := range results {
			for j, b := range results {
				if t.apart(i, j) && raced(a, b) {
					return 1
				}
			}
		}
		return 0
	})
	whyUntested := t.readAppends(path)
	f := t.finding()
	if whyUntested != "" && f.State != Unsupported {
		f.State = Untested
		f.Detail = whyUntested
	}
	return f
}

// readAppends records a read of all records, or returns why it cannot. Records that are only late must not count as
// lost, so it waits for them for twice as long as new contents have taken to appear.
func (t *fileTest) readAppends(path string) (whyUntested string) {
	s := t.suite
	if t.pending.Load() { // it may have written part of a record
		return "a call had an unknown outcome: " + t.trial.lastError
	}
	t.resume()
	patience := 2*s.contentsDelay + 2*time.Second
	if !s.contentsAppeared {
		patience = 0
	}
	defer s.showProgress(patience, func() string { return "the appended records to appear" })()
	reader := t.trial.client(0)
	read := call(fsadapter.Records, path, arguments{})
	complete := t.poll(patience, func() bool {
		records, _ := t.do(reader, read).Out.Elems()
		isTorn := func(record history.Value) bool { return record.Kind() == history.KindString }
		return len(records) >= t.trial.completed && !slices.ContainsFunc(records, isTorn)
	})
	switch {
	case t.ctx.Err() != nil:
		return "interrupted"
	case !complete && !s.contentsAppeared:
		return fmt.Sprintf("records are missing, but may only be late by over %v", s.wait)
	case t.pending.Load() || !t.record(reader, read, on(path, "read", history.Int(0))).ok():
		return "the file could not be read: " + t.trial.lastError
	}
	return ""
}
