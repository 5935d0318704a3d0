package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/internal/output"
)

// This file creates and removes the directories in which the nodes keep their data. Some servers, such as
// PostgreSQL, refuse to run as root. Under root the harness runs them as the user nobody, so their directories must
// be within that user's reach.

// dataPrefix starts the name of each node's data folder.
const dataPrefix = "data-"

// nobody is the user and group ID for nodes that refuse to run as root.
const nobody = 65534

// DropData removes the nodes' data folders from the folder of a finished run.
func DropData(dir string) (err error) {
	for _, node := range output.NodesOfRun(dir) {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, dataPrefix+node)))
	}
	return err
}

// dropsRoot reports whether a node runs as the user nobody.
func (c *Cluster) dropsRoot(id string) bool {
	unprivileged := c.store.Unprivileged
	if service, ok := c.serviceOf(id); ok {
		unprivileged = service.Unprivileged
	}
	return unprivileged && os.Geteuid() == 0
}

// dataDir creates a node's data directory inside the run's directory, and returns its path. If the node's user
// cannot reach that place, the data lives in a temporary directory until the cluster closes.
func (c *Cluster) dataDir(id string) (string, error) {
	dir, err := filepath.Abs(filepath.Join(c.dir, dataPrefix+id))
	if err != nil {
		return "", err
	}
	if !c.dropsRoot(id) || reachableByAll(filepath.Dir(dir)) {
		return dir, os.MkdirAll(dir, 0o755)
	}
	if !reachableByAll(os.TempDir()) {
		return "", fmt.Errorf("the nodes run as the user nobody, who cannot reach %s or %s; "+
			"choose another output directory", c.dir, os.TempDir())
	}
	temp, err := os.MkdirTemp("", "pinyon-"+dataPrefix)
	if err != nil {
		return "", err
	}
	c.toClose = append(c.toClose, movedDir{temp: temp, link: dir}) // closed with the cluster
	return temp, os.Symlink(temp, dir)
}

// reachableByAll reports whether every user can enter dir and all its parents, before and after symbolic links are
// resolved.
func reachableByAll(dir string) bool {
	resolved, _ := filepath.EvalSymlinks(dir)
	for _, path := range []string{dir, resolved} {
		for ; path != filepath.Dir(path); path = filepath.Dir(path) {
			if info, err := os.Stat(path); err != nil || info.Mode()&0o001 == 0 {
				return false
			}
		}
	}
	return true
}

// movedDir is a temporary folder with a symbolic link to it.
type movedDir struct{ temp, link string }

// Close replaces the link with the folder.
func (m movedDir) Close() error {
	if err := os.Remove(m.link); err != nil {
		return err
	}
	if os.Rename(m.temp, m.link) != nil { // another file system
		_ = os.CopyFS(m.link, os.DirFS(m.temp)) // best effort: no verdict depends on the data
	}
	return os.RemoveAll(m.temp)
}

// chownToNobody gives dir and its contents to the user nobody.
func chownToNobody(dir string) error {
	return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Lchown(path, nobody, nobody))
	})
}
