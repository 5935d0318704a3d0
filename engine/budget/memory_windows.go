package budget

// This file finds out how much memory a machine with Windows has. Half of it is the default memory budget of a check
// (see DefaultMemory).

import (
	"syscall"
	"unsafe"
)

// memoryStatus has the layout of MEMORYSTATUSEX in the Windows API.
type memoryStatus struct {
	size          uint32 // of this struct
	_             uint32 // the percentage in use
	totalPhysical uint64
	_             [6]uint64 // free memory, the page file and the address space
}

// availableMemory returns the machine's memory in bytes, or 0. It uses package syscall, so that users of the
// Porcupine drop-in need no further module.
func availableMemory() int64 {
	query := syscall.NewLazyDLL("kernel32.dll").NewProc("GlobalMemoryStatusEx")
	if query.Find() != nil {
		return 0
	}
	var status memoryStatus
	status.size = uint32(unsafe.Sizeof(status))
	if ok, _, _ := query.Call(uintptr(unsafe.Pointer(&status))); ok == 0 {
		return 0
	}
	return int64(status.totalPhysical)
}
