package ingest

// This file exports what the tests of package importers need.

// KeyAdvice and SniffedBytes are keyAdvice and sniffedBytes.
const (
	KeyAdvice    = keyAdvice
	SniffedBytes = sniffedBytes
)

// RecordedReplacements is recordedReplacements.
func RecordedReplacements(data string) int { return recordedReplacements(data) }

// InPieces returns o with other sizes for a batch, in events, and for the window, in bytes. 0 stands for the usual size.
func InPieces(o Options, batch int32, window int) Options {
	o.Batch = batch
	o.window = window
	return o
}

// HasWindow reports whether src is still read through a window.
func HasWindow(src *Source) bool { return src.window != nil }
