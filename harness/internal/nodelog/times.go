package nodelog

// This file notes when each line of a log arrived. The time is the harness's own, so it needs no knowledge of the
// log's format, and a fault of the node's clock does not affect it.

import (
	"fmt"
	"iter"
	"slices"
	"sort"
	"strings"
	"time"

	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// arrivalPrecision is the time within which lines share one arrival.
const arrivalPrecision = time.Millisecond

// An arrival is the time of the lines from an offset up to that of the next arrival.
type arrival struct {
	offset int64
	at     time.Time
}

// noteArrival notes the time of the lines that are stored next. The caller holds the mutex.
func (l *Log) noteArrival() {
	now := time.Now()
	switch last := len(l.arrivals) - 1; {
	case last >= 0 && l.arrivals[last].offset == l.length: // only a part of a line had arrived
		l.arrivals[last].at = now
	case last < 0 || now.Sub(l.arrivals[last].at) >= arrivalPrecision:
		l.arrivals = append(l.arrivals, arrival{offset: l.length, at: now})
	}
}

// arrivalOf returns the index of the arrival of a stored line. The caller holds the mutex.
func (l *Log) arrivalOf(offset int64) int {
	return sort.Search(len(l.arrivals), func(i int) bool { return l.arrivals[i].offset > offset }) - 1
}

// dropArrivals forgets the times of the lines between KeptStart and an offset. The caller holds the mutex.
func (l *Log) dropArrivals(before int64) {
	from := l.arrivalOf(KeptStart) + 1
	if to := l.arrivalOf(before); to > from {
		l.arrivals = slices.Delete(l.arrivals, from, to)
	}
}

// timeOf returns when the line at an offset arrived.
func (l *Log) timeOf(offset int64) time.Time {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.arrivals[l.arrivalOf(offset)].at
}

// TimedLines yields the lines of a closed log with their times, without secrets and line endings. Of a long log it
// yields the first start and the last end bytes, with a line between them that says how much is missing. start must
// not exceed KeptStart, nor end twice KeptEnd.
func (l *Log) TimedLines(start, end int64) iter.Seq2[time.Time, string] {
	return func(yield func(time.Time, string) bool) {
		var offset int64
		yieldUpTo := func(limit int64) bool {
			for line := range strings.Lines(string(l.read(offset, limit))) {
				if !strings.HasSuffix(line, "\n") { // the limit is inside this line, and perhaps inside a secret
					break
				}
				if !yield(l.timeOf(offset), strings.TrimRight(redact.Log(line), "\r\n")) {
					return false
				}
				offset += int64(len(line))
			}
			return true
		}
		size := l.Size()
		if size > start+end {
			if !yieldUpTo(start) {
				return
			}
			resume := l.lineAfter(size - end)
			if !yield(l.timeOf(resume), omissionLine(resume-offset)) {
				return
			}
			offset = resume
		}
		yieldUpTo(size)
	}
}

// omissionLine stands in for a part of a log that is not kept.
func omissionLine(bytes int64) string {
	return fmt.Sprintf("-- %s bytes are omitted here, because the log is too long", phrase.Number(bytes))
}
