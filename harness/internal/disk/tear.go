package disk

// This file declares the ways in which a power failure can keep a part of the unsynced data. tear_linux.go carries
// them out.

// Tearing says which of the unsynced sectors of a file survive a power failure.
type Tearing int

const (
	// Torn keeps the sectors up to some offset, as if the power failed while the kernel wrote the file back.
	Torn Tearing = iota
	// Reordered keeps any subset of the sectors, as if the disk had written them in an order of its own.
	Reordered
)
