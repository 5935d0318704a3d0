package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/process"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// This file carries out the user's own faults, each of which is a pair of shell commands that start and stop it (see
// Command). It runs them, and records their effect. The commands and their output may hold
// secrets, so a run keeps only the faults' names.

// commandWithin is how long each command may take.
const commandWithin = 2 * time.Minute

// runsCommand reports whether a step of a schedule is one of the user's faults.
func runsCommand(s faultnet.Step) bool { return s.Kind == faultnet.Command }

// command returns the user's fault with this name, or nil.
func (n *Nemesis) command(name string) *Command {
	if i := slices.IndexFunc(n.Commands, func(f Command) bool { return f.Name == name }); i >= 0 {
		return &n.Commands[i]
	}
	return nil
}

// runCommands carries out the user's faults, and returns the evidence of each step. The faults run one at a time, and
// the pauses between them keep at least their planned length however slow the commands are. After the first command
// that fails, no more faults start.
func (n *Nemesis) runCommands(ctx context.Context, steps []faultnet.Step) (list []Evidence, err error) {
	start := time.Now()
	var end time.Duration // of the previous step, as planned
	for _, step := range steps {
		e := plannedEvidence(step)
		if err == nil && async.Sleep(ctx, step.At-min(end, time.Since(start))) {
			err = n.commandStep(ctx, n.command(step.Name), &e)
		} else {
			e.Error = TooLate
		}
		list = append(list, e)
		end = step.End()
	}
	return list, err
}

// commandStep waits until one of the user's faults may begin, and carries it out. The error is that of a command.
func (n *Nemesis) commandStep(ctx context.Context, f *Command, e *Evidence) error {
	leave, ok := n.enter(ctx, false)
	if !ok {
		e.Error = TooLate
		return nil
	}
	defer leave()
	defer n.faultEnded()
	err := n.runCommand(ctx, f, e)
	if err != nil {
		e.Error = err.Error()
		e.Verified = false
	}
	return err
}

// runCommand starts a fault, holds it and stops it, and fills in its evidence e.
//
// The shell for the stop command is started first, and waits until a pipe is closed. The kernel closes Pinyon's end
// if Pinyon is killed, so the fault is stopped even then. The start and verify commands hold that end open too, so
// that the stop command cannot overtake them.
func (n *Nemesis) runCommand(ctx context.Context, f *Command, e *Evidence) error {
	pipeReader, pipeWriter, err := os.Pipe()
	if err != nil {
		return err
	}
	defer pipeWriter.Close()
	stop := process.ShellAfterInput(f.Stop)
	stop.Stdin = pipeReader
	awaitStop, err := n.cluster.startCommand(stop)
	if err = errors.Join(err, pipeReader.Close()); err != nil {
		return fmt.Errorf("fault %s: %w", f.Name, err)
	}
	e.From = n.Clock.Now()
	if err = n.cluster.doCommand(process.ShellHolding(f.Start, pipeWriter)); err != nil {
		err = fmt.Errorf("the start command of the fault %s failed: %w", f.Name, err)
	} else {
		n.Say("%s for %s", f.Name, e.Step.For)
		n.holdCommand(ctx, f, e, pipeWriter)
	}
	_ = pipeWriter.Close()
	if failed := awaitStop(); failed != nil {
		err = errors.Join(err, fmt.Errorf("the stop command of the fault %s failed, "+
			"so the fault may still be in place: %w", f.Name, failed))
	}
	e.To = n.Clock.Now()
	// Mark the time of the fault in the history.
	n.Note(history.Note{Name: "fault", From: e.From, To: e.To, Detail: history.String(f.Name)})
	return err
}

// holdCommand lets a fault last for its planned time, and notes its effect. The fault is verified if some node
// served clearly worse than when it was healthy, or if the fault's verify command succeeds.
func (n *Nemesis) holdCommand(ctx context.Context, f *Command, e *Evidence, pipeWriter *os.File) {
	n.mutex.Lock()
	endedBefore := n.left
	n.mutex.Unlock()
	counters := &n.counters
	before := counters.snapshot(n.Clock.Now())
	e.Applied = true
	// From open to close, e.Inside counts the operations that succeed.
	e.Inside = counters.open(n.Clock.Now())
	async.Sleep(ctx, e.Step.For)
	counters.close(e.Inside)
	var effects []string
	n.mutex.Lock()
	// If a built-in fault was in place too, that one may have caused whatever the clients saw.
	if n.entered == endedBefore+1 {
		effects = counters.snapshot(n.Clock.Now()).since(before).worseThan(n.healthy, n.cluster.Topology.Dialed())
	}
	n.mutex.Unlock()
	if f.Verify != "" && ctx.Err() == nil && n.cluster.doCommand(process.ShellHolding(f.Verify, pipeWriter)) == nil {
		effects = append(effects, "its verify command succeeded")
	}
	e.Effect = strings.Join(effects, "; ")
	e.Verified = effects != nil
}

// nodeEnvironment returns the variables that tell the user's commands about the nodes. Those that do not apply are
// empty, so that a command cannot inherit a stale value. The values never become part of a command's text.
func (c *deployment) nodeEnvironment() []string {
	env := []string{"PINYON_NODES=" + strings.Join(c.Topology.Nodes, " ")}
	pids := c.MainPIDs()
	for _, id := range c.Topology.Nodes {
		var pid string
		if pids[id] != 0 {
			pid = strconv.Itoa(pids[id])
		}
		prefix := "PINYON_" + strings.ToUpper(id)
		env = append(env, prefix+"_ADDRESS="+c.addressForCommands(id), prefix+"_PID="+pid, prefix+"_DIR="+c.Spec(id).Dir)
	}
	return env
}

// addressForCommands returns the host and port of a node, without any password.
func (c *deployment) addressForCommands(id string) string {
	address := c.Address(faultnet.Link{From: cluster.Admin, To: id})
	ipAndPort, err := netip.ParseAddrPort(address)
	switch {
	case err != nil: // the address is a whole URL
		if parsed, err := url.Parse(address); err == nil {
			return parsed.Host
		}
		return ""
	case c.store.OwnPorts:
		return ipAndPort.Addr().String()
	}
	return address
}

// doCommand runs a command to its end.
func (c *deployment) doCommand(cmd *exec.Cmd) error {
	wait, err := c.startCommand(cmd)
	if err != nil {
		return err
	}
	return wait()
}

// startCommand starts a command, and returns a function that waits for it. That function's error quotes the
// command's last line of output, without secrets. The output goes to an unlinked file, because a closed pipe would
// kill a server that the command leaves running.
func (c *deployment) startCommand(cmd *exec.Cmd) (wait func() error, err error) {
	out, err := os.CreateTemp("", "pinyon-fault-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(out.Name())
	discard := func() {
		_ = out.Close()
		_ = os.Remove(out.Name()) // Windows does not remove an open file
	}
	cmd.Env = append(cmd.Environ(), c.nodeEnvironment()...)
	cmd.Stdout = out
	cmd.Stderr = out
	if err := cmd.Start(); err != nil {
		discard()
		return nil, err
	}
	return func() error {
		defer discard()
		err := process.WaitFor(cmd, commandWithin)
		if lines := nodelog.LinesOf(out); err != nil && len(lines) > 0 {
			return fmt.Errorf("%w: %s", err, phrase.OneLine(redact.Message(lines[len(lines)-1])))
		}
		return err
	}, nil
}
