package segments

// This file writes a directory of segments. The Writer takes the text of a history as it is recorded, compresses
// it into the current segment, and starts a new one when that is full. To stay within its size, it drops the
// oldest segments, and carries the lines that still matter over to the head.

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pinyon/engine/history"
)

const (
	// MinSize is the least that Writer.Size should be.
	MinSize = 64 << 10
	// maxSegment is about the size of a segment at most. One is unpacked in memory to drop it.
	maxSegment = 256 << 10
)

// Writer is the io.Writer for a history.Recorder, whose times it expects to start near 0. Every complete line that
// it has been given can be read when Write returns. Set the exported fields before the first Write.
type Writer struct {
	Dir     string
	Size    int64               // the limit on all its files together, in bytes
	Expires time.Duration       // if positive, a pending update is not carried once it is this old
	IsRead  func(f string) bool // reports whether an operation with the name f changes nothing
	Full    func()              // called whenever the head alone takes up half of Size

	head       head
	headSize   int64        // of the head file, in bytes
	partial    []byte       // what follows the last line feed
	file       *os.File     // the current segment; nil after Close
	compressor *gzip.Writer // writes to file, or to the head between two segments
	sizes      []int64      // of the segments that are complete
}

// Write appends text to the history.
func (w *Writer) Write(text []byte) (n int, err error) {
	w.partial = append(w.partial, text...)
	lines := w.partial[:bytes.LastIndexByte(w.partial, '\n')+1]
	for rest := lines; len(rest) > 0 && err == nil; {
		end := bytes.IndexByte(rest, '\n') + 1
		// The first line is the header. Later ones are added in pieces of at most the size of a segment, but at
		// least one line.
		if w.head.text == nil {
			w.head.text = bytes.Clone(rest[:end])
			w.compressor = gzip.NewWriter(nil)
			err = errors.Join(w.saveHead(), w.startSegment())
		} else {
			end = max(end, bytes.LastIndexByte(rest[:min(int64(len(rest)), w.segmentSize())], '\n')+1)
			err = w.addLines(rest[:end])
		}
		rest = rest[end:]
	}
	w.partial = w.partial[:copy(w.partial, w.partial[len(lines):])]
	return len(text), err
}

// segmentSize is the compressed size at which a segment is full. Dropping one loses at most about 1/16 of the
// history.
func (w *Writer) segmentSize() int64 { return min(w.Size/16, maxSegment) }

// addLines appends lines to the current segment. If that is then full, it drops old segments until there is room
// for two more, and starts the next.
func (w *Writer) addLines(lines []byte) error {
	_, _ = w.compressor.Write(lines) // Flush has its error
	if err := w.compressor.Flush(); err != nil {
		return err
	}
	info, err := w.file.Stat()
	if err != nil || info.Size() < w.segmentSize() {
		return err
	}
	const trailer = 16 // about what Close adds
	w.sizes = append(w.sizes, info.Size()+trailer)
	err = w.Close()
	for err == nil && len(w.sizes) > 1 && w.used()+2*w.segmentSize() > w.Size {
		err = w.dropOldest()
	}
	if w.headSize > w.Size/2 {
		w.Full()
	}
	if err != nil {
		return err
	}
	return w.startSegment()
}

// used is the size of the head and the complete segments, in bytes.
func (w *Writer) used() int64 {
	sum := w.headSize
	for _, size := range w.sizes {
		sum += size
	}
	return sum
}

// startSegment begins a segment. They are numbered from 1, and head.Segments counts the dropped ones.
func (w *Writer) startSegment() (err error) {
	w.file, err = os.Create(segmentPath(w.Dir, w.head.Segments+len(w.sizes)+1))
	w.compressor.Reset(w.file)
	return err
}

// Close completes the last segment.
func (w *Writer) Close() error {
	file := w.file
	w.file = nil
	if file == nil {
		return nil
	}
	return errors.Join(w.compressor.Close(), file.Close())
}

// Dropped reports whether the beginning is gone.
func (w *Writer) Dropped() bool { return w.head.Segments > 0 }

// DropAll drops what has been written, but for the header. Tests use it to cut a history at a chosen line. It needs
// a Size so large that no segment has filled up.
func (w *Writer) DropAll() error {
	w.sizes = append(w.sizes, 0)
	return errors.Join(w.Close(), w.dropOldest(), w.startSegment())
}

// dropOldest removes the oldest segment.
func (w *Writer) dropOldest() error {
	path := segmentPath(w.Dir, w.head.Segments+1)
	lines, err := unpack(path)
	if err == nil {
		err = w.carryOver(lines)
	}
	if err == nil {
		err = w.saveHead()
	}
	if err != nil {
		return err
	}
	w.sizes = w.sizes[1:]
	return os.Remove(path)
}

// carryOver updates the head, in memory, for dropping a segment with these lines. Of them, and of the lines that
// were carried so far, it keeps those that still matter.
func (w *Writer) carryOver(dropped []byte) error {
	text := slices.Concat(w.head.text, dropped)
	cut := &w.head.Cut
	h, err := history.ParseNative(context.Background(), w.Dir, string(text))
	if err != nil {
		return err
	}
	// Until is the latest time of a dropped call or return. Invoke is the time of a call.
	for i := range h.Len() {
		cut.Until = max(cut.Until, h.Invoke(i))
		if h.Outcome(i) != history.Info {
			cut.Until = max(cut.Until, h.Return(i))
		}
	}
	lines := slices.Collect(bytes.Lines(text))
	kept := [][]byte{lines[0]}
	// at has the line numbers, from 1, of the call and the completion. DoneLine is 0 if the call has not
	// completed.
	for i, at := range h.Origins {
		switch {
		case at.DoneLine == 0:
			kept = append(kept, lines[at.Line-1])
		// A known outcome, or a pending read, has no effect later on.
		case h.Outcome(i) != history.Info || w.IsRead(h.F(i)):
		case w.Expires > 0 && cut.Until-h.Invoke(i) >= int64(w.Expires):
			// Record that a pending update was dropped for its age.
			cut.Expires = w.Expires
		default:
			kept = append(kept, lines[at.Line-1], lines[at.DoneLine-1])
		}
	}
	cut.Segments = cut.Segments + 1
	cut.Lines = cut.Lines + int64(bytes.Count(dropped, []byte("\n")))
	cut.Carried = len(kept) - 1
	w.head.text = slices.Concat(kept...)
	return nil
}

// saveHead replaces the head file atomically. No segment may be open, since they share the compressor.
func (w *Writer) saveHead() error {
	var packed bytes.Buffer
	w.compressor.Reset(&packed)
	_ = json.NewEncoder(w.compressor).Encode(w.head.Cut) // nothing fails in memory
	_, _ = w.compressor.Write(w.head.text)
	_ = w.compressor.Close()
	path := filepath.Join(w.Dir, headFile)
	if err := os.WriteFile(path+".new", packed.Bytes(), 0o644); err != nil {
		return err
	}
	w.headSize = int64(packed.Len())
	return os.Rename(path+".new", path)
}
