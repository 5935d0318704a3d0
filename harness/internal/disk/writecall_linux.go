package disk

// This file finds out which system call a write request belongs to. The kernel splits a large write into several
// requests, and nothing in them says so. But a trigger must count system calls, and a slow disk must delay each only
// once. The calling thread waits for our reply, so /proc can tell which call it is in.

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// writeCall identifies a system call that writes to a file.
type writeCall struct {
	thread  uint32
	earlier string // how many such calls the thread has completed
	bytes   int    // 0 if the arguments do not say
}

// currentWriteCall returns the call in which a thread waits. known is false if /proc does not tell, or if the write is
// asynchronous, as with io_uring. Each request then has to count as a call.
func currentWriteCall(thread uint32) (call writeCall, known bool) {
	dir := fmt.Sprintf("/proc/%d/task/%[1]d/", thread)
	fields := systemCallOf(dir)
	if len(fields) < 4 { // the number of the call, and its first three arguments
		return writeCall{}, false
	}
	call.thread = thread
	switch number, _ := strconv.Atoi(fields[0]); number {
	case unix.SYS_WRITE, unix.SYS_PWRITE64:
		bytes, _ := strconv.ParseInt(fields[3], 0, 0)
		call.bytes = int(bytes)
	case unix.SYS_WRITEV, unix.SYS_PWRITEV, unix.SYS_PWRITEV2, unix.SYS_SENDFILE:
	default:
		return writeCall{}, false
	}
	counters, _ := os.ReadFile(dir + "io")
	_, rest, found := strings.Cut(string(counters), "syscw: ")
	call.earlier, _, _ = strings.Cut(rest, "\n")
	return call, found
}

// systemCallOf returns the fields of the file "syscall" in a thread's directory of /proc, or nil.
func systemCallOf(dir string) []string {
	// The request can reach us just before its thread has gone to sleep, and the file then says only "running".
	for wait := 20 * time.Microsecond; wait < 100*time.Millisecond; wait *= 2 {
		text, _ := os.ReadFile(dir + "syscall")
		if !strings.HasPrefix(string(text), "running") {
			return strings.Fields(string(text))
		}
		time.Sleep(wait)
	}
	return nil
}
