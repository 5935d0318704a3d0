//go:build unix

package dbproxy

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// userDirectory does not depend on $TMPDIR or $HOME, which may differ between the proxy and a search.
func userDirectory() string { return fmt.Sprintf("/tmp/pinyon-proxy-%d", os.Geteuid()) }

func isPrivate(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid() && info.Mode().Perm()&0o077 == 0
}
