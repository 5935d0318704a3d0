package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/process"
	"pinyon/internal/output"
	"pinyon/internal/redact"
)

// This file starts the processes of one node, as the Store's Command describes them: at the start of a run, after
// any setup that the node needs, and again after a fault has killed the node.

// Launch starts the node with this name. Before the first start, and the first after a replacement, it also
// runs the node's setup.
func (c *Cluster) Launch(ctx context.Context, id string) error {
	n := c.nodes[id]
	spec := n.spec
	hasRun := c.Process(id) != nil
	spec.Restart = hasRun && !n.emptied
	n.emptied = false
	command, err := c.store.Command(spec)
	if err == nil && !spec.Restart {
		err = c.setUp(ctx, n, command)
	}
	if err == nil {
		n.log.EndLine()
		fmt.Fprintln(n.log, Banner(n.spec.ID)) // marks the start in the log
		// If another program has one of the node's ports, the node will exit, and that must not count as a crash.
		portTaken := c.location.portTaken(id)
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
func (c *Cluster) spawn(n *node, d *disk.Disk, command Command, record incarnation) error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.frozen {
		return errors.New("not restarted, because the store is frozen")
	}
	if command.Path == "" {
		return errors.New("its command has no path")
	}
	// The server refuses to run as root, and we are root.
	if c.dropsRoot(n.spec.ID) {
		command.User = nobody
		command.Dir = n.spec.Dir // that user may be unable to enter our working directory
	}
	record.excused = n.excuse != ""
	n.saveExitQuote()
	redact.Learn(secretsKnownTo(command)...)
	record.logOffset = n.log.Size()
	at := c.location.place(n.spec.ID)
	// A simulated disk comes with a mount namespace of its own, which would hide the node's mount from the clients.
	if c.store.Mounts == nil || !c.store.Mounts(n.spec.ID) {
		at.Disk = d
	}
	var err error
	record.Process, err = process.Start(at, command.supervised(), n.log.Input, n.log.Input)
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

// secretsKnownTo lists the secrets in the environment of a node's command.
func secretsKnownTo(command Command) []string {
	env := slices.Clone(command.Env)
	for _, sidecar := range command.Sidecars {
		env = append(env, sidecar.Env...)
	}
	return redact.Secrets(nil, env)
}

// StartBeside starts a command where a node's server runs, and as the same user. It gets no simulated disk, which only
// the server does. The caller must end the process.
func (c *Cluster) StartBeside(id string, command Command, stdout, stderr *os.File) (*process.Process, error) {
	if c.dropsRoot(id) {
		command.User = nobody
	}
	return process.Start(c.location.place(id), command.supervised(), stdout, stderr)
}

// setUp does what a command requires before a node's first start: it waits for earlier nodes, writes files into the
// data directory, and runs each setup step to its end.
func (c *Cluster) setUp(ctx context.Context, n *node, command Command) error {
	for _, id := range command.After {
		if c.nodes[id] == nil || c.Process(id) == nil {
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
		c.Spare(n.spec.ID, name) // configuration is not the store's data, so no fault damages it
		if err := writeSynced(filepath.Join(n.spec.Dir, name), text); err != nil {
			return err
		}
	}
	if c.dropsRoot(n.spec.ID) {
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
		if err := c.Process(n.spec.ID).Wait(ctx); err != nil {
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
	return output.WriteBytes(path, output.InRun, []byte(text))
}
