package clusterfile

// This file brings up the nodes of a cluster file, and explains why one did not come up. The startup has these steps:
//
//  1. Each node runs its setup command, and then its start command.
//  2. Each node must listen on the port of its URL, and then pass the ready command.
//  3. The bootstrap command runs on the first node.
//  4. The adapter attaches and creates its table or prefix. It is tried again until the store accepts that.
//
// Steps 1 to 3 are done for one group of nodes after the other: the store's, and those of each service.
//
// The cluster carries out the steps, by calling Ping, CheckReady, FormGroup and Bootstrap below. Each notes in
// d.lastWait what it has waited for in vain. Since they run one after the other, the last such wait is why the
// startup failed.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nodelog"
	"pinyon/harness/internal/sockets"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

const (
	readyCommandWithin = 20 * time.Second       // the time limit for one run of the ready command
	attachRetryPause   = 250 * time.Millisecond // between two attempts to attach
	exitPollInterval   = 50 * time.Millisecond  // how often the startup looks for a node that has exited
	logLinesShown      = 15                     // from the end of a node's log, in an error
)

// startupWait is something that the startup has waited for in vain.
type startupWait struct {
	node    string
	goal    string // completes the sentence "Pinyon was waiting for ..."
	key     string // the key of the command concerned, such as "start"
	script  string // that command
	problem error  // what was seen instead

	allUp bool // every node has come up, and node is merely the one whose log is most likely to help
}

// noteWait records a wait that has failed, and returns its problem. An attempt that the time limit cut off does not
// replace an earlier attempt at the same goal, whose error says more.
func (d *Nodes) noteWait(ctx context.Context, wait startupWait) error {
	earlier := d.lastWait.Load()
	if ctx.Err() == nil || earlier == nil || earlier.goal != wait.goal || earlier.node != wait.node && !wait.allUp {
		d.lastWait.Store(&wait)
	}
	return wait.problem
}

// forgetWait drops the noted wait if it was for this node and command, whose goal has now been reached.
func (d *Nodes) forgetWait(node, key string) {
	if noted := d.lastWait.Load(); noted != nil && noted.node == node && noted.key == key {
		d.lastWait.CompareAndSwap(noted, nil)
	}
}

// Ping succeeds if the node's processes are running and listen on the port of its URL. It does not connect, because
// the kernel would accept a connection even for a paused server, and because the port may be one for UDP.
func (d *Nodes) Ping(ctx context.Context, address string) error {
	// The address is IP:PORT, of which only the IP address counts: it tells which node is meant.
	id := d.nodeAt(IPIn(address))
	group := d.groupOf(id)
	problem := d.whyNotListening(id, group)
	if problem == nil {
		d.forgetWait(id, "start")
		return nil
	}
	goal := "the server to listen on " + d.IPOf(id)
	if group.port != "" {
		goal += ":" + group.port
	}
	return d.noteWait(ctx, startupWait{node: id, goal: goal, key: "start", script: group.Start, problem: problem})
}

var errPaused = errors.New("its processes are paused")

// whyNotListening returns nil if a node can be reached on the port of its group. If the group has none, any port will
// do. If it has a ready command in place of a URL, or mounts a file system, the node need not listen at all.
func (d *Nodes) whyNotListening(id string, group *Group) error {
	server := d.cluster.Process(id)
	if !server.Alive() {
		return errors.New("its processes have exited")
	}
	if group.URL == "" && group.Ready != "" || group.Mounts() {
		if server.Stopped() {
			return errPaused
		}
		return nil
	}
	wanted, _ := strconv.Atoi(group.port)
	var others []string
	// These are all listening sockets on the node's host, where the supervisor runs too.
	for _, l := range sockets.ListenersSeenBy(server.Supervisor) {
		matches := group.port == "" || int(l.Port) == wanted
		switch {
		case matches && !l.Loopback && server.Stopped():
			return errPaused
		case matches && !l.Loopback:
			return nil
		case l.Loopback:
			others = append(others, fmt.Sprintf("%d (only on loopback, which no other host can reach)", l.Port))
		default:
			others = append(others, fmt.Sprint(l.Port))
		}
	}
	if len(others) == 0 {
		return errors.New("it listens on no port")
	}
	slices.Sort(others)
	return fmt.Errorf("it listens on %s", phrase.And(slices.Compact(others)))
}

// CheckReady runs the file's ready command on a node, if there is one.
func (d *Nodes) CheckReady(ctx context.Context, id string) error {
	script := d.groupOf(id).Ready
	if script == "" {
		return nil
	}
	attempt, cancel := context.WithTimeout(ctx, readyCommandWithin)
	defer cancel()
	_, err := d.runOnNode(attempt, id, script)
	if err == nil {
		d.forgetWait(id, "ready")
		return nil
	}
	return d.noteWait(ctx,
		startupWait{node: id, goal: "the ready command to succeed", key: "ready", script: script, problem: err})
}

// FormGroup runs the bootstrap command of a group on its first node, if there is such a command.
func (d *Nodes) FormGroup(ctx context.Context, first string) error {
	script := d.groupOf(first).Bootstrap
	if script == "" {
		return nil
	}
	if err := d.runAndLog(ctx, first, "bootstrap", script); err != nil {
		return d.noteWait(ctx, startupWait{node: first, goal: "the bootstrap command to succeed",
			key: "bootstrap", script: script, problem: err})
	}
	return nil
}

// Bootstrap attaches the adapter.
func (d *Nodes) Bootstrap(ctx context.Context, _ map[string]string) error {
	for {
		retry, err := d.Attach(ctx)
		if err == nil {
			return nil
		}
		if !retry {
			d.lastWait.Store(nil) // the nodes are up; it is the user's choice that does not suit them
			return err
		}
		blamed := d.nodeBlamedBy(err)
		err = d.noteWait(ctx, startupWait{node: blamed, goal: "the adapter to connect to all nodes and write",
			key: "start", script: d.groupOf(blamed).Start, problem: err, allUp: true})
		if !async.Sleep(ctx, attachRetryPause) {
			return err
		}
	}
}

// nodeBlamedBy returns the last node whose name or address is in an adapter's error, or else the first node that
// the adapter dials.
func (d *Nodes) nodeBlamedBy(err error) string {
	text := err.Error()
	// The harness begins the error with the URLs of all nodes, which says nothing about any one of them.
	if _, reason, found := strings.Cut(text, ": "); found {
		text = reason
	}
	isSeparator := func(r rune) bool { return r != '.' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for _, word := range slices.Backward(strings.FieldsFunc(text, isSeparator)) {
		// The adapter knows the nodes that it dials as n1, n2 and so on, even if they are those of a service.
		if i := slices.Index(d.AdapterNames(), word); i >= 0 {
			return d.Dialed()[i]
		}
		if node := d.nodeAt(word); node != "" {
			return node
		}
	}
	return d.Dialed()[0]
}

// loopbackPorts returns the ports on which a node listens only on loopback.
func (d *Nodes) loopbackPorts(id string) []string {
	listeners := sockets.ListenersSeenBy(d.cluster.Process(id).Supervisor)
	var ports []string
	for _, l := range listeners {
		reachable := func(other sockets.Listener) bool { return other.Port == l.Port && !other.Loopback }
		if !slices.ContainsFunc(listeners, reachable) {
			ports = append(ports, fmt.Sprint(l.Port))
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

// StartAndExplain starts the cluster. It gives up as soon as any node exits, since the others may be waiting for
// that node. The error names the node and the command, and shows the end of the node's log.
func (d *Nodes) StartAndExplain(ctx context.Context, start func(context.Context) error) error {
	starting, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for async.Sleep(starting, exitPollInterval) {
			if slices.ContainsFunc(d.cluster.Topology.AllNodes(), d.cluster.Crashed) {
				cancel()
			}
		}
	}()
	err := start(starting)
	if err == nil || errors.Is(ctx.Err(), context.Canceled) {
		return err // the user's interrupt needs no explanation
	}
	wait := d.failedWait()
	if wait == nil {
		return err
	}
	return d.explain(wait, ctx.Err() != nil)
}

// failedWait finds the reason why the startup failed. It returns nil if no command of the file is at fault.
func (d *Nodes) failedWait() *startupWait {
	nodes := d.cluster.Topology.AllNodes()
	if i := slices.IndexFunc(nodes, d.cluster.Crashed); i >= 0 {
		problem := fmt.Errorf("its processes ended with %v", d.cluster.Process(nodes[i]).Err)
		return &startupWait{node: nodes[i], goal: "the server to start",
			key: "start", script: d.groupOf(nodes[i]).Start, problem: problem}
	}
	// If a node's latest process is its setup step, the node never got as far as its start command.
	for _, id := range nodes {
		if !d.cluster.InSetup(id) {
			continue
		}
		problem := errors.New("it is still running; a server belongs in the start command")
		if setup := d.cluster.Process(id); !setup.Alive() {
			problem = fmt.Errorf("it ended with %v", setup.Err)
		}
		return &startupWait{node: id, goal: "the setup command to succeed",
			key: "setup", script: d.groupOf(id).Setup, problem: problem}
	}
	return d.lastWait.Load()
}

// explain words a failed startup. timedOut says that the time limit was reached.
func (d *Nodes) explain(wait *startupWait, timedOut bool) error {
	var text strings.Builder
	if wait.allUp {
		text.WriteString("all nodes are up, but no write succeeded")
	} else {
		fmt.Fprintf(&text, "node %s did not come up", wait.node)
	}
	if timedOut {
		fmt.Fprintf(&text, " within %v (the key start_timeout sets that limit)", d.cluster.StartLimit())
	}
	fmt.Fprintf(&text, "\n  waiting for: %s", wait.goal)
	fmt.Fprintf(&text, "\n  but:         %s", phrase.OneLine(wait.problem.Error()))
	if wait.allUp {
		// Nodes that cannot reach each other are up, but never form a cluster.
		for _, id := range d.cluster.Topology.AllNodes() {
			if ports := d.loopbackPorts(id); len(ports) > 0 {
				fmt.Fprintf(&text, "\n  note:        %s listens on %s only on loopback, which no other node can reach",
					id, phrase.And(ports))
			}
		}
	}
	fmt.Fprintf(&text, "\n  the %s command:", wait.key)
	quote(&text, strings.Split(redact.Message(strings.TrimSpace(wait.script)), "\n"))

	log := d.cluster.Log(wait.node)
	log.EndLine()
	// The banner is the line with which the harness itself marks each start in the log.
	lines := slices.DeleteFunc(log.LastLines(0, log.Size(), nodelog.MaxTail),
		func(line string) bool { return line == redact.Message(cluster.Banner(wait.node)) })
	if len(lines) == 0 {
		fmt.Fprintf(&text, "\n  its log, %s, is empty; the server may log to a file in %s",
			log.Name(), d.cluster.Spec(wait.node).Dir)
	} else {
		fmt.Fprintf(&text, "\n  the end of %s:", log.Name())
		quote(&text, lines[max(0, len(lines)-logLinesShown):])
	}
	return errors.New(text.String())
}

// quote appends lines of foreign text, each marked as a quotation.
func quote(text *strings.Builder, lines []string) {
	for _, line := range lines {
		fmt.Fprintf(text, "\n    | %s", phrase.Printable(strings.TrimRight(line, "\r")))
	}
}
