package segments

import "errors"

// DropAll drops what has been written, but for the header.
func (w *Writer) DropAll() error {
	w.sizes = append(w.sizes, 0)
	return errors.Join(w.Close(), w.dropOldest(), w.startSegment())
}
