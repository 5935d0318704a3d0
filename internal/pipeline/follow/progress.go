package follow

// This file says how far the input has come, by the history's own clock. The rest of the stream needs that to know
// which operations are old enough to discard (horizon), and how long it has waited for a missing line (present).
//
// With several files, that is not simply the latest time seen. 256 KiB of a quiet node's log can reach hours
// beyond the same amount of a busy node's log, and the lines that the busy node has waiting are unread, not late.
// So each file has its own progress: the time up to which its calls have been read.

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
)

// stallThreshold is how far a file without new lines may be behind the others without a notice.
const stallThreshold = 2 * time.Second

// horizon is a time such that every earlier call has been read, unless a line is unusually late. As a margin, each
// file is taken to be behind its progress by twice its lateness, which is how far its calls have lately been out
// of order.
func (s *stream) horizon() int64 {
	least := int64(history.Never)
	for _, f := range s.files {
		if !f.isExhausted() || len(s.files) == 1 {
			// The max prevents an overflow.
			least = min(least, max(f.progress, longAgo+2*f.lateness)-2*f.lateness)
		}
	}
	return max(least, s.expiredBefore())
}

// settledBefore is the time before which a return is certainly earlier than every call that has not been read: the
// horizon less the difference between clocks.
func (s *stream) settledBefore() int64 { return max(s.horizon(), longAgo+s.skew) - s.skew }

// greatestProgress is the latest time of any file.
func (s *stream) greatestProgress() int64 {
	return slices.MaxFunc(s.files, func(a, b *inputFile) int { return cmp.Compare(a.progress, b.progress) }).progress
}

// slowestFile is the file that is furthest behind.
func (s *stream) slowestFile() *inputFile {
	return slices.MinFunc(s.files, func(a, b *inputFile) int { return cmp.Compare(a.progress, b.progress) })
}

// present is the time up to which every file has been read, except those that have ended or gone
// silent. Only the present can show that a missing line is late.
func (s *stream) present() int64 {
	present := s.greatestProgress()
	for _, f := range s.files {
		if !f.isExhausted() && !f.silent {
			present = min(present, f.progress)
		}
	}
	return present
}

// longestCall is how long a stream waits for the line that completes a call, by the history's clock, where it
// cannot wait forever. A short limit on pending operations says nothing about calls that get an answer.
func (s *stream) longestCall() time.Duration {
	return min(max(s.expiry, s.PendingExpires, time.Minute), history.MaxTime)
}

// isOverdue reports whether operation i of w, which is in flight, is taken to have timed out. Otherwise, a client that
// crashed during a call would keep all later operations of its key from being discarded.
func (s *stream) isOverdue(w *window, i int) bool {
	return s.expiry > 0 && s.isLong && s.present() > w.call(i)+int64(s.longestCall())
}

// expiredBefore is a time such that no file is assumed to have an unread call that is earlier. It is longAgo without
// Options.PendingExpires.
func (s *stream) expiredBefore() int64 {
	wait := int64(s.longestCall()) // a short limit on the store says nothing about how promptly files are written
	if present := s.present(); s.PendingExpires > 0 && present > longAgo+wait {
		return present - wait
	}
	return longAgo
}

// noteFilesPassedOver records the assumption behind expiredBefore, if the check goes on without some file.
func (s *stream) noteFilesPassedOver() {
	expired := s.expiredBefore()
	if slices.ContainsFunc(s.files, func(f *inputFile) bool { return !f.isExhausted() && f.progress < expired }) {
		s.assume(fmt.Sprintf("no file is written more than %v behind the others", s.longestCall()))
	}
}

// isExhausted reports whether the writer has closed f, and all its lines have been checked or are in the window. A
// file that was stopped by an interrupt is not exhausted, since it may have had more lines.
func (f *inputFile) isExhausted() bool { return f.ended && f.idle && !f.stopped() }

// noteSilence records whether f had lines at this reading. Under PendingExpires, a file that has had
// none for long enough no longer holds back the others.
func (s *stream) noteSilence(f *inputFile, hadLines bool) {
	f.idle = !hadLines
	if hadLines || f.lastHeard.IsZero() {
		f.lastHeard = time.Now()
	}
	// The wait goes by the real clock. An empty pipe proves nothing, since its writer may only be
	// slower than Pinyon. At the end of a regular file (no pipe), all that was written has been read.
	// gracePeriod is the short time for which a violation waits for late lines.
	wait := max(s.PendingExpires, gracePeriod)
	if f.pipe == nil {
		wait = min(wait, stallThreshold)
	}
	silent := s.PendingExpires > 0 && f.idle && time.Since(f.lastHeard) >= wait
	if silent && !f.silent && len(s.files) > 1 {
		// The latest results in the other files were taken as pending, in case a call in this one explained them.
		// They can now be checked at once.
		s.recheckAt = time.Now()
	}
	f.silent = silent
}

// notifyIfStalled names a file that keeps the others from being checked.
func (s *stream) notifyIfStalled() {
	slowest := s.slowestFile()
	isFarBehind := s.greatestProgress() > slowest.progress+int64(stallThreshold)
	if slowest.idle && !slowest.ended && s.PendingExpires == 0 && isFarBehind {
		s.notify(slowest.path +
			" has stopped growing, so later operations are not checked yet; to limit the wait, use --pending-expires")
	}
}
