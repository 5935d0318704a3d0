package cluster

// This file changes what a node starts with the next time: no data, or another server program.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// emptyData deletes the contents of a node's data directory. It does not follow symbolic links.
func (c *Cluster) emptyData(id string) error {
	if c.IsUp(id) {
		return fmt.Errorf("the data of %s was kept, because the node still runs", id)
	}
	c.SettleDisk(id)
	dir := c.nodes[id].spec.Dir
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return err
}

// Wipe kills a node and empties its data directory. At its next start it is set up like a new node, and told that it
// rejoins.
func (c *Cluster) Wipe(id string) error {
	if err := errors.Join(c.Kill(id), c.emptyData(id)); err != nil {
		return err
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	n := c.nodes[id]
	n.emptied = true
	n.spec.Rejoin = true
	n.excuse = "" // any damage is gone with the data
	return nil
}

// Wiped reports whether Wipe has emptied a node that has not been started since.
func (c *Cluster) Wiped(id string) bool { return c.nodes[id].emptied }

// Upgrade chooses the server program for all later starts of a node.
func (c *Cluster) Upgrade(id, server string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.nodes[id].spec.Server = server
	c.nodes[id].upgrades++
}

// Upgrades returns how often Upgrade has been called for a node.
func (c *Cluster) Upgrades(id string) int { return c.nodes[id].upgrades }

// Program returns the path of a node's latest command.
func (c *Cluster) Program(id string) string { return c.nodes[id].program }
