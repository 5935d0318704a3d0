package privatenet

// This file changes what the network's processes see of the file system: the host names resolve, each host has a
// temporary directory, and all hosts share one more. It runs in the hub, which has a mount namespace of its own, so
// the machine's files stay as they are.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"pinyon/internal/lazyregexp"
)

// sharedDirName is the name of the directory that all hosts share. No host has that name, since the name of every
// node ends in a number.
const sharedDirName = "shared"

// mountPrivateFiles mounts a file system in memory on the empty directory tempDir, and fills it.
func mountPrivateFiles(tempDir string, nodes []string) error {
	// Where mounts are shared, as under systemd, ours would appear on the machine.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return failedTo("make the mount namespace private", err)
	}
	if err := unix.Mount("pinyon", tempDir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=0755"); err != nil {
		return failedTo("mount a temporary file system", err)
	}
	hostsFile := "127.0.0.1 localhost\n::1 localhost\n"
	for _, named := range allHosts(nodes) {
		hostsFile += fmt.Sprintln(named.number.IP(), named.name)
		dir := filepath.Join(tempDir, named.name)
		// A node may run as another user. Mkdir alone would be subject to the umask.
		if err := errors.Join(os.Mkdir(dir, 0), os.Chmod(dir, 0o777|fs.ModeSticky)); err != nil {
			return err
		}
	}
	shared := filepath.Join(tempDir, sharedDirName)
	if err := errors.Join(os.Mkdir(shared, 0), os.Chmod(shared, 0o700)); err != nil {
		return err
	}
	if err := cover("/etc/hosts", []byte(hostsFile), tempDir); err != nil {
		return err
	}
	return resolveOnlyFromHostsFile(tempDir)
}

// hostsSources matches the line of nsswitch.conf that says where the C library looks up host names.
var hostsSources = lazyregexp.New(`(?m)^[ \t]*hosts:.*$`)

// resolveOnlyFromHostsFile keeps name lookups from reaching the machine's resolver or cache. Those are reached through
// sockets in the file system, which a network namespace does not block, and they do not know the nodes.
func resolveOnlyFromHostsFile(tempDir string) error {
	const configuration = "/etc/nsswitch.conf"
	if text, err := os.ReadFile(configuration); err == nil {
		if err := cover(configuration, hostsSources().ReplaceAll(text, []byte("hosts: files")), tempDir); err != nil {
			return err
		}
	}
	const cacheSocket = "/var/run/nscd/socket"
	if _, err := os.Stat(cacheSocket); err == nil {
		return cover(cacheSocket, nil, tempDir)
	}
	return nil
}

// cover hides an existing file behind one with the given contents, which it creates in tempDir.
func cover(path string, contents []byte, tempDir string) error {
	replacement := filepath.Join(tempDir, "."+filepath.Base(path))
	if err := errors.Join(os.WriteFile(replacement, contents, 0), os.Chmod(replacement, 0o644)); err != nil {
		return err
	}
	return failedTo("replace "+path+" inside the network", unix.Mount(replacement, path, "", unix.MS_BIND, ""))
}

// removeTempDir removes the empty directory that the machine sees of tempDir. Its contents vanish with the mount.
func removeTempDir(tempDir string) {
	_ = unix.Unmount(tempDir, unix.MNT_DETACH)
	_ = os.Remove(tempDir)
}
