package check

import (
	"runtime"
	"syscall"
)

// useHugePages asks Linux to back the next size bytes of the heap with huge memory pages (usually 2 MiB instead
// of 4 KiB). It is called before a large history is loaded (see collector.go). Many distributions grant huge
// pages only on request, and the page faults of small pages can take a third of the time of a check.
//
// Go has no call for this. So useHugePages allocates a block, marks its addresses for huge pages, and lets the
// garbage collector free it. Go reuses those addresses for the allocations that follow. The mark stays with the
// addresses, and takes no memory until they are used.
func useHugePages(size int64) {
	// The huge page in which the heap ends so far is partly in use, and so gets small pages. The padding takes up its
	// rest. It is never touched, and is marked too because the block starts within its last huge page.
	padding := make([]byte, 2<<20)
	_ = syscall.Madvise(padding, syscall.MADV_HUGEPAGE) // a refusal only costs speed
	_ = syscall.Madvise(make([]byte, size), syscall.MADV_HUGEPAGE)
	runtime.GC()
	runtime.KeepAlive(padding)
}
