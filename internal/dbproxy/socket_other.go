//go:build !unix

package dbproxy

import (
	"io/fs"
	"os"
	"path/filepath"
)

// userDirectory is in the user's profile, which Windows closes to other users.
func userDirectory() string {
	profile, _ := os.UserCacheDir()
	return filepath.Join(profile, "pinyon-proxy")
}

// isPrivate refuses the relative path that userDirectory gives if there is no profile.
func isPrivate(fs.FileInfo) bool { return filepath.IsAbs(userDirectory()) }
