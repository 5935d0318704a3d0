package budget

// This file finds out how much memory a machine with macOS has. Half of it is the default memory budget of a check
// (see DefaultMemory).

import (
	"encoding/binary"
	"syscall"
)

// availableMemory returns the machine's memory in bytes, or 0.
func availableMemory() int64 {
	value, err := syscall.Sysctl("hw.memsize")
	if err != nil {
		return 0
	}
	// Sysctl takes the 64-bit number for a C string and drops its last byte if that is zero.
	var number [8]byte
	copy(number[:], value)
	return int64(binary.LittleEndian.Uint64(number[:]))
}
