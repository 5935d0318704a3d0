package nodelog

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// logPipe returns a pipe for a node's output. Reading from it never blocks a thread, and writing is as usual.
func logPipe() (reader, writer *os.File, err error) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		return nil, nil, os.NewSyscallError("pipe2", err)
	}
	_, _ = unix.FcntlInt(uintptr(ends[0]), unix.F_SETPIPE_SZ, logPipeSize) // a smaller pipe works too
	err = unix.SetNonblock(ends[0], true)
	reader = os.NewFile(uintptr(ends[0]), "log")
	writer = os.NewFile(uintptr(ends[1]), "log")
	if err != nil {
		return nil, nil, errors.Join(os.NewSyscallError("fcntl", err), reader.Close(), writer.Close())
	}
	return reader, writer, nil
}

// readAvailable reads from the reading end of a logPipe. It returns 0 if the pipe is empty.
func readAvailable(descriptor uintptr, buffer []byte) int {
	n, _ := unix.Read(int(descriptor), buffer)
	return max(0, n)
}
