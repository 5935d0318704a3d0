package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/disk"
)

// launch starts a node's processes. The first time, it also runs its setup.
func (c *cluster) launch(ctx context.Context, id string) error {
	n := c.nodes[id]
	spec := n.spec
	spec.Restart = c.process(id) != nil
	command, err := c.target.Command(spec)
	if err == nil && !spec.Restart {
		err = c.setUp(ctx, n, command)
	}
	if err == nil {
		fmt.Fprintln(n.log, n.banner())
		taken := n.portTaken()
		if !spec.Restart {
			n.foundTaken = taken
		}
		err = c.spawn(n, c.disks.of[id], command, life{portTaken: spec.Restart && taken})
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", id, err)
	}
	return nil
}

// spawn makes command the node's process. On failure the node keeps its old one.
func (c *cluster) spawn(n *node, d *disk.Disk, command Command, l life) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.frozen {
		return errors.New("not restarted, because the store is frozen")
	}
	if command.Path == "" {
		return errors.New("its command has no path")
	}
	if c.dropsRoot() {
		command.User, command.Dir = nobody, n.spec.Dir // the working directory may be closed to it
	}
	var err error
	if l.logged, err = n.log.Seek(0, io.SeekEnd); err == nil {
		l.process, err = startOnDisk(d, command, n.log, n.log)
	}
	if err == nil {
		n.process, n.paused, n.lives = l.process, false, append(n.lives, l)
	}
	return err
}

// portTaken reports whether another program listens on a port of n, which is down.
func (n *node) portTaken() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(n.spec.Ports)), func(p adapter.Port) bool { return taken(p.Listen) })
}

// setUp does what a command requires before a node's first start.
func (c *cluster) setUp(ctx context.Context, n *node, command Command) error {
	for _, id := range command.After {
		if c.nodes[id] == nil || c.process(id) == nil {
			return fmt.Errorf("cannot start after %q, which is not an earlier node", id)
		}
		if err := c.await(ctx, id); err != nil {
			return err
		}
	}
	for name, text := range command.Files {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("file %q: expected a relative path inside the data folder", name)
		}
		if err := writeSynced(filepath.Join(n.spec.Dir, name), text); err != nil {
			return err
		}
	}
	if c.dropsRoot() {
		if err := handOver(n.spec.Dir); err != nil {
			return err
		}
	}
	for _, step := range command.Setup {
		if err := c.spawn(n, nil, Command{Path: step.Path, Args: step.Args, Env: step.Env}, life{setup: true}); err != nil {
			return err
		}
		if err := c.process(n.spec.ID).wait(ctx); err != nil {
			return fmt.Errorf("setup step %s: %w: %s", step.Path, err, c.lastWords(n.spec.ID))
		}
	}
	return nil
}

func writeSynced(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return writeFile(path, func(f *os.File) error {
		_, err := f.WriteString(text)
		return errors.Join(err, f.Sync())
	})
}
