package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"pinyon/harness/internal/process"
)

// This file restarts a node with another server program (Settings.Upgrades). The adapter builds the node's command,
// and may ignore the request, so an upgrade is verified by the program that then runs.

// upgradeFault implements faultnet.Upgrade.
var upgradeFault = nodeFault{
	begin:       killForUpgrade,
	restarts:    true,
	restarted:   checkUpgrade,
	probe:       probeByPing,
	needsEffect: true,
}

// killForUpgrade kills a node, and chooses the next program for all its later starts.
func killForUpgrade(_ context.Context, h *hit) error {
	c := h.cluster
	done := c.Upgrades(h.node)
	if len(c.upgrades) == 0 {
		return errors.New("the run has no second server program; give --server twice")
	}
	if done == len(c.upgrades) {
		return fmt.Errorf("%s already runs the last server program", h.node)
	}
	if err := c.Kill(h.node); err != nil {
		return err
	}
	c.Upgrade(h.node, c.upgrades[done])
	return nil
}

// checkUpgrade records the effect of an upgrade, if the node runs the chosen program.
func checkUpgrade(h *hit) {
	chosen := h.cluster.Spec(h.node).Server
	server, err := os.Stat(chosen)
	if err != nil {
		return
	}
	// The node's command may be the server itself, which may be a script, or a wrapper that starts the server.
	programs := []string{h.cluster.Program(h.node)}
	for _, pid := range h.cluster.Process(h.node).Members(process.ReadTree()) {
		programs = append(programs, fmt.Sprintf("/proc/%d/exe", pid))
	}
	if slices.ContainsFunc(programs, func(path string) bool {
		program, err := os.Stat(path)
		return err == nil && os.SameFile(program, server)
	}) {
		h.effect = "now runs " + chosen
	}
}
