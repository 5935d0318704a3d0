package harness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/atomicfile"
	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/privatenet"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/sockets"
)

// This file starts the processes of one node, as the Target's Command describes them: at the start of a run, after
// any setup that the node needs, and again after a fault has killed the node.

// launch starts the node with this name. Before the first start, and the first after a replacement, it also
// runs the node's setup.
func (c *cluster) launch(ctx context.Context, id string) error {
	n := c.nodes[id]
	spec := n.spec
	hasRun := c.process(id) != nil
	spec.Restart = hasRun && !n.emptied
	n.emptied = false
	command, err := c.target.Command(spec)
	if err == nil && !spec.Restart {
		err = c.setUp(ctx, n, command)
	}
	if err == nil {
		n.log.EndLine()
		fmt.Fprintln(n.log, n.banner()) // marks the start in the log
		// If another program has one of the node's ports, the node will exit, and that must not count as a crash.
		portTaken := c.private == nil && n.portTaken() // on a private network, no other program can take a port
		if !hasRun {
			// The other program might answer in the node's place, so the startup will wait for the node to exit.
			n.foundTaken = portTaken
		}
		err = c.spawn(n, c.disks.byNode[id], command, incarnation{portTaken: hasRun && portTaken})
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", id, err)
	}
	return nil
}

// spawn starts command, and makes it the node's current process. d is the simulated disk to mount for it, or nil.
// record describes the new process, and is added to the node's list. On failure the node keeps its old process.
func (c *cluster) spawn(n *node, d *disk.Disk, command Command, record incarnation) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.frozen {
		return errors.New("not restarted, because the store is frozen")
	}
	if command.Path == "" {
		return errors.New("its command has no path")
	}
	// The server refuses to run as root, and we are root.
	if c.dropsRoot() {
		command.User = nobody
		command.Dir = n.spec.Dir // that user may be unable to enter our working directory
	}
	record.excused = n.excuse != ""
	n.saveExitQuote()
	n.log.AddSecrets(c.secretsKnownTo(command))
	record.logOffset = n.log.Size()
	var err error
	record.Process, err = process.Start(c.placeNode(n.spec.ID, d), command.supervised(), n.log.Input, n.log.Input)
	if err == nil {
		n.process = record.Process
		n.program = command.Path
		n.paused = false
		n.incarnations = append(n.incarnations, record)
		go func() {
			for exit := range record.BackgroundExits {
				c.noteBackgroundExit(n, record.Process, backgroundExit{BackgroundExit: exit})
			}
		}()
	}
	return err
}

// secretsKnownTo lists the secrets that a node's command may print: those of its environment and of a cluster file.
func (c *cluster) secretsKnownTo(command Command) []string {
	var site Site
	if described, ok := c.target.(*clusterFileTarget); ok {
		site = described.site
	}
	site.env = slices.Concat(site.env, command.Env)
	for _, sidecar := range command.Sidecars {
		site.env = append(site.env, sidecar.Env...)
	}
	return site.secrets()
}

// portTaken reports whether another program listens on one of the node's ports. The node must be down.
func (n *node) portTaken() bool {
	// taken tries to bind the address.
	return slices.ContainsFunc(slices.Collect(maps.Values(n.spec.Ports)),
		func(p adapter.Port) bool { return sockets.Taken(p.Listen) })
}

// setUp does what a command requires before a node's first start: it waits for earlier nodes, writes files into the
// data directory, and runs each setup step to its end.
func (c *cluster) setUp(ctx context.Context, n *node, command Command) error {
	for _, id := range command.After {
		if c.nodes[id] == nil || c.process(id) == nil {
			return fmt.Errorf("cannot start after %q, which is not an earlier node", id)
		}
		if err := c.awaitResponse(ctx, id); err != nil {
			return err
		}
	}
	for name, text := range command.Files {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("file %q: expected a relative path inside the data directory", name)
		}
		c.disks.spare(n.spec.ID, name) // configuration is not the store's data, so no fault damages it
		if err := writeSynced(filepath.Join(n.spec.Dir, name), text); err != nil {
			return err
		}
	}
	if c.dropsRoot() {
		if err := chownToNobody(n.spec.Dir); err != nil {
			return err
		}
	}
	for _, step := range command.Setup {
		// A setup step gets no simulated disk (nil), so it writes to the data directory itself.
		if err := c.spawn(n, nil, Command{Path: step.Path, Args: step.Args, Env: step.Env, Dir: command.Dir},
			incarnation{setup: true}); err != nil {
			return err
		}
		if err := c.process(n.spec.ID).Wait(ctx); err != nil {
			// describeExit quotes what the process logged about its end, and names the log.
			return fmt.Errorf("setup step %s: %w: %s", step.Path, err, c.describeExit(n.spec.ID))
		}
	}
	return nil
}

// writeSynced writes a file durably, and creates its directory if needed.
func writeSynced(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, func(f *os.File) error {
		_, err := f.WriteString(text)
		return errors.Join(err, f.Sync())
	})
}

// supervised returns the part of a node's command that its supervisor carries out.
func (c Command) supervised() process.Command {
	return process.Command{Path: c.Path, Args: c.Args, Env: c.Env, Dir: c.Dir, User: c.User, MayFork: c.MayFork,
		Sidecars: c.Sidecars}
}

// placeNode returns the placement of a node's process. d is its simulated disk, or nil for none.
func (c *cluster) placeNode(id string, d *disk.Disk) process.Placement {
	if c.private == nil {
		return process.Placement{Disk: d}
	}
	return process.Placement{Disk: d, Network: c.private, Host: c.private.Host(id)}
}

// placeClients returns the placement of an adapter on the cluster's private network.
func (c *cluster) placeClients() process.Placement {
	return process.Placement{Network: c.private, Host: privatenet.ClientHost}
}
