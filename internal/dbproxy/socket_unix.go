//go:build unix

package dbproxy

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// systemTemp is on every Unix. $TMPDIR and $HOME would not do, since they may differ between the proxy and a search.
const systemTemp = "/tmp"

func userDirectory() string { return fmt.Sprintf("%s/pinyon-proxy-%d", systemTemp, os.Geteuid()) }

func isPrivate(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid() && info.Mode().Perm()&0o077 == 0
}
