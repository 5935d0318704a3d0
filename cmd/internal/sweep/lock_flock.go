//go:build linux || darwin

package sweep

// This file locks a file with flock(2).

import (
	"errors"
	"os"
	"syscall"
)

// tryLock creates the file if necessary, and takes an exclusive lock on it. It returns errLocked instead of waiting.
func tryLock(path string) (unlock func(), err error) {
	// NFS grants an exclusive lock only on a file that is open for writing. The directory may come from somebody
	// else, so a symbolic link must not make Pinyon create a file elsewhere.
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW, 0o666)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		return func() { file.Close() }, nil
	}
	file.Close()
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errLocked
	}
	return nil, err
}
