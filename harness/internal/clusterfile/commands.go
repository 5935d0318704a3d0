package clusterfile

// This file runs the commands of a cluster file. Each runs in sh, on its node's host of the private network, and in
// that node's data directory. Nothing is ever substituted into a command's text. The values reach it through the
// environment, so that no path or name can be taken for shell syntax.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/process"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// systemDirectories are appended to PATH, because Debian installs servers there and leaves them out of a user's PATH.
const systemDirectories = ":/usr/local/sbin:/usr/sbin:/sbin"

// environment returns the variables that a node's commands get in addition to our own. PINYON_RESTART is 1 if the
// node has run before, and PINYON_REJOIN if it has been replaced. PINYON_SERVER is the path of the server's program,
// if the user gave one and the node is the store's. node.Nodes are those of the node's own group.
func (d *Nodes) environment(node cluster.NodeSpec) []string {
	oneOrEmpty := map[bool]string{true: "1", false: ""}
	path := []string{"PATH=" + os.Getenv("PATH") + systemDirectories}
	server := cmp.Or(node.Server, d.Server)
	if d.cluster.Topology.ServiceOf(node.ID).Name != "" {
		server = ""
	}
	settings := d.file.settingVariables(d.Options)
	return slices.Concat(path, d.groupOf(node.ID).Env, settings, d.groupVariables(), []string{
		"PINYON_NODE=" + node.ID,
		"PINYON_IP=" + d.IPOf(node.ID),
		"PINYON_DIR=" + node.Dir,
		"PINYON_NODES=" + strings.Join(node.Nodes, ","),
		"PINYON_IPS=" + strings.Join(algo.Map(node.Nodes, d.IPOf), ","),
		"PINYON_RESTART=" + oneOrEmpty[node.Restart],
		"PINYON_REJOIN=" + oneOrEmpty[node.Rejoin],
		"PINYON_SERVER=" + server,
		"PINYON_FILE_DIR=" + d.file.Dir,
		"PINYON_SHARED_DIR=" + d.network.SharedDir(),
		"TMPDIR=" + d.network.TempDir(node.ID),
		"PWD=" + node.Dir,
		"HOSTNAME=" + node.ID,
	})
}

// groupVariables returns the variables that list the nodes of the store and of each service, such as
// PINYON_STORE_NODES and PINYON_ETCD_IPS.
func (d *Nodes) groupVariables() (variables []string) {
	add := func(group string, nodes []string) {
		prefix := "PINYON_" + strings.ToUpper(strings.ReplaceAll(group, "-", "_"))
		variables = append(variables,
			prefix+"_NODES="+strings.Join(nodes, ","),
			prefix+"_IPS="+strings.Join(algo.Map(nodes, d.IPOf), ","))
	}
	add(storeGroup, d.cluster.Topology.Nodes)
	for _, service := range d.cluster.Topology.Services {
		add(service.Name, service.Nodes)
	}
	return variables
}

// shell returns the command that runs a script on a node.
func (d *Nodes) shell(script string, node cluster.NodeSpec) cluster.Command {
	return cluster.Command{Path: "/bin/sh", Args: []string{"-c", script}, Env: d.environment(node), Dir: node.Dir}
}

// Command returns a node's start command, with its setup command and its order of starting.
func (d *Nodes) Command(node cluster.NodeSpec) cluster.Command {
	group := d.groupOf(node.ID)
	command := d.shell(group.Start, node)
	// The script may exit and leave the server running as a daemon.
	command.MayFork = true
	if group.Setup != "" {
		setup := d.shell(group.Setup, node)
		command.Setup = []adapter.Process{{Path: setup.Path, Args: setup.Args, Env: setup.Env}}
	}
	if group.OneByOne {
		// Start after the previous node responds. For the first node the list is empty.
		position := slices.Index(node.Nodes, node.ID)
		command.After = node.Nodes[max(0, position-1):position]
	}
	return command
}

// commandOutput is the end of what a command wrote, as nonblank lines without secrets.
type commandOutput struct {
	stdout []string
	stderr []string
	answer string // the last line of stdout as it was written, for parsing; it may hold a secret
}

// runOnNode runs a script beside a node's server, and waits for it. It kills whatever the script leaves running, and
// the script itself when ctx ends. The error includes the script's last line of output. variables, each NAME=VALUE,
// are added to the usual environment.
func (d *Nodes) runOnNode(ctx context.Context, id, script string, variables ...string) (commandOutput, error) {
	// The output goes to files in memory, which leave nothing behind.
	stdout, errStdout := process.UnnamedFile()
	stderr, errStderr := process.UnnamedFile()
	defer stdout.Close()
	defer stderr.Close()
	if err := errors.Join(errStdout, errStderr); err != nil {
		return commandOutput{}, err
	}
	command := d.shell(script, d.cluster.Spec(id))
	command.Env = append(command.Env, variables...)
	running, err := d.cluster.StartBeside(id, command, stdout, stderr)
	if err != nil {
		return commandOutput{}, err
	}
	err = running.Wait(ctx)
	if err != nil && ctx.Err() != nil {
		err = errors.New("it did not finish in time")
	}
	err = errors.Join(err, running.Kill())
	printed := nodelog.LinesOf(stdout)
	output := commandOutput{
		stdout: algo.Map(printed, redact.Message),
		stderr: algo.Map(nodelog.LinesOf(stderr), redact.Message),
	}
	if len(printed) > 0 {
		output.answer = printed[len(printed)-1]
	}
	if all := slices.Concat(output.stdout, output.stderr); err != nil && len(all) > 0 {
		err = fmt.Errorf("%w: %s", err, phrase.OneLine(all[len(all)-1]))
	}
	return output, err
}

// runAndLog is runOnNode for a command whose output belongs in the node's log. key is the command's key in the
// cluster file, and labels its lines there.
func (d *Nodes) runAndLog(ctx context.Context, id, key, script string) error {
	output, err := d.runOnNode(ctx, id, script)
	d.logOutput(id, key, output)
	return err
}

// logOutput appends the output of a command to a node's log, with a label on each line.
func (d *Nodes) logOutput(id, label string, output commandOutput) {
	for _, line := range slices.Concat(output.stdout, output.stderr) {
		fmt.Fprintf(d.cluster.Log(id), "-- %s: %s\n", label, line)
	}
}

// Recover runs the recover commands on one node after the other, in the order in which they started. It has no use
// for the nodes' addresses, which are its second argument, as they are Leader's.
func (d *Nodes) Recover(ctx context.Context, _ map[string]string) error {
	var errs []error
	for _, id := range slices.Concat(d.cluster.Groups()...) {
		script := d.groupOf(id).Recover
		// A node that is down has crashed, which the run reports anyway.
		if script == "" || !d.cluster.Process(id).Alive() {
			continue
		}
		if err := d.runAndLog(ctx, id, "recover", script); err != nil {
			errs = append(errs, fmt.Errorf("on %s: %w", id, err))
		}
	}
	return errors.Join(errs...)
}

// Leader runs the file's leader command on every node. It returns the node that most of them name, and of several
// such nodes the first. A node whose command fails, or prints nothing, has no vote. If no node has one, the
// error says what the command did instead.
func (d *Nodes) Leader(ctx context.Context, _ map[string]string) (string, error) {
	nodes := d.cluster.Topology.Nodes
	var mutex sync.Mutex
	votes := map[string]int{}
	var lastError error
	var complaint string // the last line that a command without an answer wrote to standard error
	async.Each(nodes, func(_ int, id string) {
		leader, stderr, err := d.askForLeader(ctx, id)
		mutex.Lock()
		defer mutex.Unlock()
		if err != nil {
			lastError = fmt.Errorf("the leader command failed on %s: %w", id, err)
		} else if leader != "" {
			votes[leader]++
		} else if len(stderr) > 0 {
			complaint = fmt.Sprintf("; on %s it wrote to standard error: %s", id,
				phrase.OneLine(stderr[len(stderr)-1]))
		}
	})
	if len(votes) == 0 {
		return "", cmp.Or(lastError, errors.New("the leader command printed nothing on any node"+complaint))
	}
	return slices.MaxFunc(nodes, func(a, b string) int { return votes[a] - votes[b] }), nil
}

// askForLeader returns the leader as one node knows it, or "". The command prints the leader's name or IP address,
// with or without a scheme, a port and quotation marks.
func (d *Nodes) askForLeader(ctx context.Context, id string) (leader string, stderr []string, err error) {
	server := d.cluster.Process(id)
	if !server.Alive() || server.Stopped() {
		return "", nil, nil // the command would only wait for it
	}
	output, err := d.runOnNode(ctx, id, d.file.Leader)
	if err != nil || len(output.stdout) == 0 {
		return "", output.stderr, err
	}
	printed := strings.Trim(output.answer, " \t\r\"")
	host := printed
	if _, afterScheme, isURL := strings.Cut(host, "://"); isURL {
		host = afterScheme
	}
	host, _, _ = strings.Cut(host, ":")
	switch {
	case host == "" || slices.Contains(d.cluster.Topology.Nodes, host):
		return host, nil, nil
	case slices.Contains(d.cluster.Topology.Nodes, d.nodeAt(host)):
		return d.nodeAt(host), nil, nil
	}
	return "", nil, fmt.Errorf("it printed %q; expected a node's name or IP address",
		phrase.OneLine(redact.Message(printed)))
}

// settingVariables returns the file's settings as NAME=VALUE, with the values that the user or the profile swarm has
// chosen in options.
func (f *File) settingVariables(options map[string]string) []string {
	var variables []string
	for _, setting := range f.Settings {
		value, chosen := options[setting.Name]
		if !chosen {
			value = setting.Default
		}
		variables = append(variables, setting.Name+"="+value)
	}
	return variables
}
