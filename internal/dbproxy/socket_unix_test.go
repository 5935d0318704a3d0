//go:build unix

package dbproxy

import (
	"io/fs"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestDirectoryMustBePrivate(t *testing.T) {
	for name, prepare := range map[string]func(directory string) error{
		"open to the group": func(directory string) error {
			check(t, os.Mkdir(directory, 0o700))
			return os.Chmod(directory, 0o710)
		},
		"link": func(directory string) error {
			check(t, os.Mkdir(directory+"2", 0o700))
			return os.Symlink(directory+"2", directory)
		},
	} {
		t.Run(name, func(t *testing.T) {
			check(t, prepare(useOwnDirectory(t)))
			_, err := listenForOrders(1)
			expectError(t, err, "must be a directory that belongs to you")
			_, err = Dial(t.Context(), 1)
			expectError(t, err, "must be a directory that belongs to you")
		})
	}
}

// ownedBy gives a file another owner, which only root could really do.
type ownedBy struct {
	fs.FileInfo
	user int
}

func (o ownedBy) Sys() any { return &syscall.Stat_t{Uid: uint32(o.user)} }

func TestDirectoryOfAnotherUserIsNotPrivate(t *testing.T) {
	start(t)
	info := must(os.Lstat(socketDirectory()))
	if !isPrivate(info) || isPrivate(ownedBy{FileInfo: info, user: os.Geteuid() + 1}) {
		t.Error("the owner makes no difference")
	}
}

func TestSocketsAreRemoved(t *testing.T) {
	f := start(t)
	stale := must(listenForOrders(1)).(*net.UnixListener)
	stale.SetUnlinkOnClose(false) // as if it were killed
	stale.Close()
	_, err := Dial(t.Context(), 1)
	expectError(t, err, "no proxy of this user")
	must(listenForOrders(1)).Close()
	f.stop()
	if left := must(os.ReadDir(socketDirectory())); len(left) > 0 {
		t.Errorf("%v are left", left)
	}
}
