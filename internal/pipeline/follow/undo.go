package follow

// This file moves lines out of the window, and back in. Pruning (prune.go) only marks lines; removeMarkedLines then
// sends each to its destination. Most go to the undo log, which keeps the latest of them. When a key fails,
// restoreKeys takes back the cuts of that key that are still in the log. A cut may have caused the failure, by a
// guess or by withholding a write, and an explanation is better if it has the operations that led up to it.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// undoEntry is what was discarded after one check, with all that is needed to take it back.
type undoEntry struct {
	lines  []line
	before map[*keyState]cutState // how the keys stood before they were cut
}

// maxNotes is how many of the latest notes, such as the start of a fault, the window keeps for each file.
const maxNotes = 200

// removeMarkedLines sends the lines of the window to their destinations. w must have been parsed from s.lines as
// they are now. before has the previous cutState of each key that was cut.
func (s *stream) removeMarkedLines(w *window, before map[*keyState]cutState) {
	if s.isLong && s.whyKeepAll == "" {
		for i := range len(w.noteLines) - maxNotes*len(s.files) {
			w.destinations[w.noteLines[i]] = toNowhere
		}
	}
	leaving := algo.Count(w.destinations, func(to destination) bool { return to == toUndoLog || to == toConsumed })
	entry := undoEntry{lines: s.roomForLines(leaving), before: before}
	kept := s.lines[:0]
	for i, l := range s.lines {
		if w.destinations[i] != staysInWindow {
			s.noteLeaving(&l)
		}
		switch to := w.destinations[i]; to {
		case staysInWindow:
			if leaving > 0 {
				l = l.detached()
			}
			kept = append(kept, l)
		case toUndoLog, toConsumed:
			l.consumed = to == toConsumed
			entry.lines = append(entry.lines, l)
		case toWithheld:
			l.key.withheld = append(l.key.withheld, l.detached())
		case toNowhere:
			s.lostLines = true
		}
	}
	clear(s.lines[len(kept):]) // for the garbage collector
	s.totals.Partial = s.totals.Partial || len(kept) < len(s.lines)
	s.lines = kept
	if len(before) > 0 {
		s.undoLog = append(s.undoLog, entry)
	}
	s.trimUndoLog()
}

// roomForLines returns an empty list with room for n lines. It reuses s.spareLines, unless that would waste much
// memory: the undo log is limited by the number of its lines, however many entries they are in.
func (s *stream) roomForLines(n int) []line {
	spare := s.spareLines
	if n <= cap(spare) && cap(spare) <= 2*n {
		s.spareLines = nil
		return spare
	}
	return make([]line, 0, n+n/16) // a little more, so that a later batch fits as well
}

// trimUndoLog deletes the oldest entries of the undo log, as long as the others still have at least s.undoLines
// lines, the size that the log is meant to keep.
func (s *stream) trimUndoLog() {
	size := func(e undoEntry) int { return len(e.lines) + 1 } // an entry without lines takes memory too
	total := 0
	for _, entry := range s.undoLog {
		total += size(entry)
	}
	for len(s.undoLog) > 0 && total-size(s.undoLog[0]) >= s.undoLines {
		for _, l := range s.undoLog[0].lines {
			if l.consumed {
				l.key.consumed = append(l.key.consumed, l.detached())
			}
			// The line took a list out of a queue, so the stream can stop counting that list as enqueued (queue.go).
			if l.removedList != history.Absent {
				s.queue.release(l.removedList)
			}
		}
		s.lostLines = true
		total -= size(s.undoLog[0])
		clear(s.undoLog[0].lines) // for the garbage collector
		s.spareLines = s.undoLog[0].lines[:0]
		s.undoLog = slices.Delete(s.undoLog, 0, 1)
	}
}

// detached returns l with its own copy of its text. The text of a new line is a substring of a large piece of the
// input, which a line that is kept for long must not keep alive.
func (l line) detached() line {
	if !l.ownsText {
		l.text = strings.Clone(l.text)
		l.ownsText = true
	}
	return l
}

// restoreKeys returns the withheld writes of some keys to the window, and takes back all their cuts that are in the
// undo log. Lines that have moved on to keyState.consumed stay there. It reports whether anything changed.
func (s *stream) restoreKeys(keys []*keyState) bool {
	linesBefore := len(s.lines)
	restoring := algo.Set(keys)
	for _, k := range keys {
		s.lines = append(s.lines, k.withheld...) // the next parse sorts them into place
		k.withheld = nil
		k.withheldValues = nil
	}
	undidCut := false
	for i := range slices.Backward(s.undoLog) { // the newest first, so that each key ends in its oldest cutState
		entry := &s.undoLog[i]
		affected := false
		for _, k := range keys {
			if earlier, ok := entry.before[k]; ok {
				k.cutState = earlier
				delete(entry.before, k)
				affected = true
			}
		}
		if !affected {
			continue
		}
		undidCut = true
		entry.lines = slices.DeleteFunc(entry.lines, func(l line) bool {
			if restoring[l.key] {
				s.lines = append(s.lines, l)
			}
			return restoring[l.key]
		})
	}
	return undidCut || len(s.lines) > linesBefore
}

// restoreAll is restoreKeys for all keys. If no line is gone for good, the stream is then as if it had never
// discarded anything. It reports whether anything changed.
func (s *stream) restoreAll() bool {
	changed := s.restoreKeys(s.allKeys())
	if s.totals.Partial && !s.lostLines {
		s.totals.Partial = false
		// Reset what the cuts had set: that process names include their files, and which hints the cuts have seen.
		s.namesByFile = false
		clear(s.guess.hintsInCuts)
		return true
	}
	return changed
}
