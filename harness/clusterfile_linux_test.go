package harness

// This file tests the commands of cluster files on real private networks, with the store of udpstore_test.go.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/process"
	"pinyon/internal/testkit/effort"
)

// serveCorrectly is the shell command that runs a node. The tests pass the test binary as --server would.
const serveCorrectly = `"$PINYON_SERVER" udpstore correct`

// needPrivateNetwork skips the test on a machine that forbids a private network, and otherwise runs it in parallel.
func needPrivateNetwork(t *testing.T) {
	if err := CanUsePrivateNetwork(); err != nil {
		t.Skip("needs a private network:", err)
	}
	t.Parallel()
}

// udpCluster returns the target of a cluster file in dir. keys are the file's lines besides its name, version and URL.
func udpCluster(ctx context.Context, dir, keys string) (Target, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text := "cluster: udpstore\nversion: 1\nurl: udp://:hunter2@$PINYON_IP:" + udpClientPort + "\n" + keys
	file, err := ParseClusterFile(filepath.Join(dir, "cluster.yaml"), []byte(text))
	if err != nil {
		return nil, err
	}
	command := []string{program, "udpadapter", filepath.Join(dir, "recovered")}
	return ClusterTarget(ctx, file, command, adapter.Config{Server: program})
}

// commandKey returns the key of a cluster file for a command.
func commandKey(key string, lines ...string) string {
	return key + ": |\n  " + strings.Join(lines, "\n  ") + "\n"
}

// startUDPCluster starts a cluster whose file, logs and data are in a new directory. It is closed with the test.
// If the plan has a power failure, the nodes get simulated disks.
func startUDPCluster(t *testing.T, keys string, plan ...faultnet.Step) (*deployment, error) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "a $name; with spaces")
	must(t, os.Mkdir(dir, 0o755))
	target, err := udpCluster(t.Context(), dir, keys)
	must(t, err)
	config := Config{Target: target, Dir: dir}
	c, err := config.buildCluster(t.Context(), config.topology(target.Claim().Nodes, 0))
	t.Cleanup(func() { must(t, c.Close()) })
	must(t, err)
	if slices.ContainsFunc(plan, faultnet.Step.NeedsDisk) {
		must(t, c.AttachDisks(false))
	}
	return c, c.Start(t.Context())
}

// fileIn returns the contents of a file in the cluster's directory, or "".
func fileIn(c *deployment, name string) string {
	text, _ := os.ReadFile(filepath.Join(c.runDir(), name))
	return string(text)
}

// failedStartup is a way in which a node does not come up.
type failedStartup struct {
	name     string
	keys     string
	timesOut bool
	want     []string // parts of the error, in order
}

var failedStartups = []failedStartup{
	{"setup fails", commandKey("setup", `echo "hello $PINYON_NODE"`, `test $PINYON_NODE = n1`) +
		commandKey("start", serveCorrectly),
		false, []string{"node n2 did not come up\n", "the setup command to succeed", "exit status 1",
			"the setup command:", "| test $PINYON_NODE", "node-n2.log:", "| hello n2"}},
	{"setup hangs", commandKey("setup", "echo waiting; sleep 1000") + commandKey("start", serveCorrectly),
		true, []string{"node n1 did not come up within", "start_timeout", "the setup command to succeed",
			"still running", "| echo waiting", "node-n1.log:", "| waiting"}},
	{"start exits", commandKey("start", `test $PINYON_NODE = n1 && exec sleep 1000`,
		`seq 99; echo "bad hunter2" >&2; exit 3`),
		false, []string{"node n2 did not come up\n", "the server to start", "exit status 3", "the start command:",
			"| seq 99", "node-n2.log:\n    | 86\n", "| bad ***"}},
	{"start leaves nothing running", commandKey("start", `test $PINYON_NODE = n2 || exec sleep 1000`),
		false, []string{"node n2", "exit status 0", "is empty; the server may log to a file"}},
	{"wrong port", commandKey("start", "BIND=:4002 "+serveCorrectly),
		true, []string{"node n1", "the server to listen on 10.0.0.1:4000", "it listens on 4001 and 4002",
			"| BIND=:4002", "| the store starts"}},
	{"loopback only", commandKey("start", "BIND=localhost:4000 "+serveCorrectly),
		true, []string{"node n1", "to listen on 10.0.0.1:4000", "4000 (only on loopback", "| the store starts"}},
	{"ready fails", commandKey("start", serveCorrectly) +
		commandKey("ready", `echo no quorum >&2; test $PINYON_NODE = n1`),
		true, []string{"node n2", "the ready command to succeed", "exit status 1: no quorum", "the ready command:",
			"| echo no quorum", "| the store starts"}},
	{"bootstrap fails", commandKey("start", serveCorrectly) + commandKey("bootstrap", "echo no $API_TOKEN; exit 4") +
		"env: {API_TOKEN: hunter2hunter3}\n",
		false, []string{"node n1 did not come up\n", "the bootstrap command to succeed", "exit status 4: no ***\n",
			"the bootstrap command:", "| echo no", "| -- bootstrap: no ***"}},
	{"attach fails", commandKey("start", serveCorrectly) + "env: {REFUSE: wrong password hunter2}\n",
		true, []string{"all nodes are up, but no write succeeded within", "the adapter to connect",
			"wrong password ***", "node-n1.log:", "| the store starts"}},
	{"attach fails at one node", commandKey("start",
		"test $PINYON_NODE = n2 && BIND=localhost:4002 "+serveCorrectly+" &", serveCorrectly) +
		"env: {REFUSE: no answer from 10.0.0.2:4000}\n",
		true, []string{"all nodes are up", "no answer from 10.0.0.2", "n2 listens on 4002 only on loopback",
			"node-n2.log:"}},
}

// explains reports whether an error has all the wanted parts.
func (f failedStartup) explains(err error) bool {
	rest := fmt.Sprint(err)
	for _, part := range f.want {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			return false
		}
	}
	return true
}

func TestNodeThatDoesNotComeUp(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	for _, f := range failedStartups {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			const longest = 32 * time.Second
			limit := longest
			if f.timesOut {
				limit = longest / 64
			}
			// On a busy machine, the time may run out before the startup gets to the step that fails.
			for ; ; limit *= 2 {
				_, err := startUDPCluster(t, fmt.Sprintf("%snodes: 2\nstart_timeout: %v\n", f.keys, limit))
				if f.explains(err) && !strings.Contains(err.Error(), "hunter") {
					return
				}
				if limit >= longest {
					t.Fatalf("got %v\nwant %q, and no secret", err, f.want)
				}
			}
		})
	}
}

func TestWithdrawnWorkloadIsNotBlamedOnANode(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	_, err := startUDPCluster(t, "nodes: 1\nworkload: counter\n"+commandKey("start", serveCorrectly))
	if !errors.Is(err, ErrWorkload) || strings.Contains(err.Error(), "did not come up") {
		t.Errorf("got %v", err)
	}
}

func TestClusterCommandsGetTheirEnvironmentInOrder(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	note := func(key string) string {
		return `echo "` + key + ` $PINYON_NODE restart=$PINYON_RESTART" >> "$PINYON_FILE_DIR/order"`
	}
	describe := `printf '%s\n' "$PINYON_IP $PINYON_NODES $PINYON_IPS $(uname -n) $MINE" ` +
		`"$PINYON_DIR" "$(pwd)" > described`
	c, err := startUDPCluster(t, "nodes: 2\nstart_order: one-by-one\nenv: {MINE: $HOME `x`}\n"+
		commandKey("setup", note("setup"), describe, `mkdir "$TMPDIR/only-once"`)+
		commandKey("start", note("start"), serveCorrectly)+
		commandKey("ready", note("ready"))+
		commandKey("bootstrap", note("bootstrap")))
	must(t, err)
	must(t, c.Kill("n2"))
	must(t, c.Restart(t.Context(), "n2", func() {}))
	dir := c.Spec("n2").Dir
	want := "10.0.0.2 n1,n2 10.0.0.1,10.0.0.2 n2 $HOME `x`\n" + dir + "\n" + dir + "\n"
	if got := fileIn(c, "data-n2/described"); got != want {
		t.Errorf("n2 saw\n%swant\n%s", got, want)
	}
	// n1 is asked again whether it is ready, at some time after n2 has begun to start.
	got := fileIn(c, "order")
	again := strings.LastIndex(got, "ready n1")
	got = got[:again] + got[again+len("ready n1 restart=\n"):]
	want = "setup n1 restart=\nstart n1 restart=\nready n1 restart=\nsetup n2 restart=\nstart n2 restart=\n" +
		"ready n2 restart=\nbootstrap n1 restart=\nstart n2 restart=1\nready n2 restart=\n"
	if got != want {
		t.Errorf("the commands ran as\n%swant\n%s", got, want)
	}
}

// Under root, the store's node runs as nobody, and the service's node stays root.
func TestSharedDirectoryServesNodesOfBothUsers(t *testing.T) {
	needPrivateNetwork(t)
	const keys = `nodes: 1
unprivileged: true
services:
  vendor: {setup: 'echo from the service > "$PINYON_SHARED_DIR/note"', start: exec sleep 1000, ready: "true"}
setup: cat "$PINYON_SHARED_DIR/note" && touch "$PINYON_SHARED_DIR/reply" && stat -c "mode %a" "$PINYON_SHARED_DIR"
start: exit 3 # the user nobody may be unable to run the test's own program
`
	_, err := startUDPCluster(t, keys)
	if want := "| from the service\n    | mode 700"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v\nwant a log with %q", err, want)
	}
}

func TestFaultsReachAForkedServer(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	kinds := []faultnet.Kind{faultnet.Pause, faultnet.Kill, faultnet.Power}
	if err := cluster.CanCutPower(); err != nil {
		t.Log("without power failures:", err)
		kinds = kinds[:2]
	}
	for name, start := range map[string]string{
		"forked":     serveCorrectly + "; exit $?",
		"daemonized": "(setsid " + serveCorrectly + " &)",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, err := startUDPCluster(t, "nodes: 1\n"+commandKey("start", `export PID_FILE="$PINYON_FILE_DIR/pid"`,
				"printf x >> unsynced; echo password hunter2 >&2; exec > /dev/null", start),
				faultnet.Step{Kind: kinds[len(kinds)-1]})
			must(t, err)
			for _, kind := range kinds {
				checkFaultReachesServer(t, c, kind)
			}
			// The first write belongs to the startup, which counts as synced. The second is lost with the power.
			if got := fileIn(c, "data-n1/unsynced"); got != "xx" {
				t.Errorf("the file has %q, want xx", got)
			}
			must(t, syscall.Kill(serverPid(c), syscall.SIGKILL))
			eventually(t, "the crash", func() bool { return c.Crashed("n1") })
			crashes, notices := c.Crashes(time.Now(), nil)
			if len(crashes) != 1 || len(notices) > 0 || strings.Contains(crashes[0].Message, "hunter2") {
				t.Errorf("crashes %+v and notices %q; want only the last kill, and no password", crashes, notices)
			}
		})
	}
}

func serverPid(c *deployment) int {
	pid, err := strconv.Atoi(fileIn(c, "pid"))
	if err != nil {
		panic(err) // a signal to the process 0 would hit the test's whole group
	}
	return pid
}

// checkFaultReachesServer applies a fault to n1 and takes it back. It looks at the server's own process meanwhile.
func checkFaultReachesServer(t *testing.T, c *deployment, kind faultnet.Kind) {
	t.Helper()
	state := func() string {
		letter, _ := process.ReadStat(fmt.Sprintf("/proc/%d/stat", serverPid(c)))
		return letter
	}
	ping := func() error { return c.Ping(t.Context(), faultnet.Link{From: cluster.Admin, To: "n1"}, time.Minute) }
	eventually(t, "the server as the node's main process", func() bool { return c.MainPIDs()["n1"] == serverPid(c) })
	end := holdFault(t, c, faultnet.Step{Kind: kind, Nodes: []string{"n1"}})
	want := map[faultnet.Kind]string{faultnet.Pause: "T"}[kind] // after the others, the process is gone
	eventually(t, "the effect of "+string(kind), func() bool { return state() == want && ping() != nil })
	if got := end(); !got.Applied || got.Error != "" {
		t.Fatalf("evidence %+v", got)
	}
	must(t, ping())
	if state() == "" || state() == "T" {
		t.Errorf("after %s the server has the state %q", kind, state())
	}
}

func TestLeaderCommand(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, commandKey("start", serveCorrectly)+commandKey("leader", "cat opinion"))
	must(t, err)
	for _, test := range []struct {
		opinions      []string // of n1, n2 and n3; with "-" the command fails
		want, wantErr string
	}{
		{opinions: []string{"n1", "a warning\n\"10.0.0.3:8300\"\n", "http://n3:2379"}, want: "n3"},
		{opinions: []string{"-", "", "10.0.0.2"}, want: "n2"},
		{opinions: []string{"", `""`, "\n"}, wantErr: "printed nothing on any node"},
		{opinions: []string{"", "n4", ""}, wantErr: `on n2: it printed "n4"`},
	} {
		for i, id := range c.Topology.Nodes {
			path := filepath.Join(c.Spec(id).Dir, "opinion")
			must(t, os.WriteFile(path, []byte(test.opinions[i]), 0o644))
			if test.opinions[i] == "-" {
				must(t, os.Remove(path))
			}
		}
		got, err := c.target.Leader(t.Context(), nil)
		if got != test.want || (err == nil) != (test.wantErr == "") ||
			!strings.Contains(fmt.Sprint(err), test.wantErr) {
			t.Errorf("%q: got %q and %v, want %q and %q", test.opinions, got, err, test.want, test.wantErr)
		}
	}
}

// A restarted node may not become ready until the recover command has run, as in Galera after a loss of quorum.
func TestRecoverCommandRunsBeforeANodeIsReady(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, "nodes: 2\n"+commandKey("start", serveCorrectly)+
		commandKey("ready", "test ! -e stuck")+commandKey("recover", "rm -f stuck; echo done on $PINYON_NODE"))
	must(t, err)
	must(t, os.WriteFile(filepath.Join(c.Spec("n2").Dir, "stuck"), nil, 0o644))
	n := quietNemesis(c, func() {})
	kill := faultnet.Step{For: time.Millisecond, Kind: faultnet.Kill, Nodes: []string{"n2"}}
	plan := &faultnet.Schedule{Steps: []faultnet.Step{kill}}
	evidence, err := n.CarryOut(t.Context(), plan)
	must(t, err)
	if !evidence[0].Verified || n.RecoveryNotices() != nil {
		t.Errorf("evidence %+v, notices %q", evidence, n.RecoveryNotices())
	}
	for _, id := range c.Topology.Nodes {
		c.Log(id).Save()
		if log := fileIn(c, "node-"+id+".log"); strings.Count(log, "-- recover: done on "+id) != 1 {
			t.Errorf("the log of %s should have the command's output once:\n%s", id, log)
		}
	}
}

func TestActionsAndSettingsOfAClusterFile(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, "nodes: 2\nsettings: {BATCH: [7, 1]}\n"+commandKey("start", serveCorrectly)+`actions:
  compact: echo working; echo "$PINYON_NODE $PINYON_RANDOM $BATCH hunter2"
  idle: "true"
  broken: echo no space >&2; false
  remove-member: echo "$PINYON_NODE removed $PINYON_MEMBER at $PINYON_MEMBER_IP"
  add-member: echo added
`)
	must(t, err)
	for action, want := range map[string]string{
		"compact":       "n1 42 7 *** <nil>",
		"idle":          " <nil>",
		"broken":        " exit status 1: no space",
		"remove-member": "n2 removed n1 at 10.0.0.1 <nil>",
	} {
		effect, err := c.target.(Actor).Act(t.Context(), nil, action, "n1", 42)
		if got := fmt.Sprint(effect, " ", err); got != want {
			t.Errorf("%s: got %q, want %q", action, got, want)
		}
	}
	described := c.target.(*clusterFileTarget)
	described.Options = map[string]string{"BATCH": "3"}
	if got := described.Nodes.Command(c.Spec("n1")).Env; !slices.Contains(got, "BATCH=3") {
		t.Errorf("with an option, the commands get %q", got)
	}
	if options := described.file.parsed.AdapterConfig(adapter.Config{Options: described.Options}).Options; len(options) > 0 {
		t.Errorf("the adapter gets the file's settings: %v", options)
	}
}
