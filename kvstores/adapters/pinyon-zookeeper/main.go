package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"unicode/utf16"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/leader"
	"pinyon/kvstores/catalog"
)

// This file is the adapter's entry point. It starts an ensemble of ZooKeeper for a run, and finds its leader.

// store is the state of the adapter.
type store struct {
	classPath  string // for running the server with Java
	options    map[string]string
	root       string // the parent of all znodes, if the store was already running
	disposable bool   // see adapter.Config.Disposable
}

func main() {
	s := new(store)
	adapter.Main(adapter.Store{
		Claim:     catalog.ZooKeeper.Claim,
		Configure: s.configure,
		Command:   s.command,
		Ping:      ping,
		Bootstrap: s.bootstrap,
		// Of the servers that say that they lead, the one with the highest epoch counts.
		Leader:  leader.ByTerm(leads),
		Connect: s.connect,
		Attach:  s.attach,
	})
}

// configure takes the user's options. Unless the store is already running, it also finds the server's jar file and
// its libraries.
func (s *store) configure(c adapter.Config, claim *adapter.Claim) error {
	claim.LosesWrites = c.Options["sync"] == "never"
	s.options = c.Options
	s.disposable = c.Disposable
	if c.Attach {
		return nil
	}
	jar := cmp.Or(c.Server, catalog.ZooKeeper.Servers[0])
	if filepath.Ext(jar) != ".jar" {
		return fmt.Errorf("%s is not a jar file; --server needs one such as lib/zookeeper-3.8.0.jar", jar)
	}
	if _, err := exec.LookPath("java"); err != nil {
		return errors.New("java is not on PATH; install it with: " + catalog.ZooKeeper.Install[0])
	}
	libraries := "slf4j-simple.jar" // Debian's jar names all its dependencies but a logger
	if filepath.Base(filepath.Dir(jar)) == "lib" {
		libraries = "*" // Apache's archive
	}
	s.classPath = jar + ":" + filepath.Join(filepath.Dir(jar), libraries)
	return nil
}

// baseConfig begins each server's configuration file. Its timeouts are short, so that faults cause elections, and
// those end before the next fault.
const baseConfig = `tickTime=200
initLimit=10
syncLimit=4
fastleader.maxNotificationInterval=400
maxSessionTimeout=30000
maxClientCnxns=0
preAllocSize=1024
admin.enableServer=false
4lw.commands.whitelist=ruok,srvr
`

// command returns the command that starts a server, with its files if this is the first start.
func (s *store) command(n adapter.Node) (c adapter.Command, err error) {
	c = adapter.Command{
		Path: "java",
		Args: []string{
			"-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", // small, and quick to start
			"-Djdk.net.hosts.file=/etc/hosts", // no DNS queries
			// Without this, the log gets a stack trace for each refused client.
			"-Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.server.NIOServerCnxn=error",
			"-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dzookeeper.jmx.log4j.disable=true", "-cp", s.classPath,
			"org.apache.zookeeper.server.quorum.QuorumPeerMain", filepath.Join(n.Dir, "zoo.cfg"),
		},
	}
	if !n.Restart {
		c.Files = map[string]string{"myid": fmt.Sprintln(slices.Index(n.Nodes, n.Name) + 1)}
		c.Files["zoo.cfg"], err = s.config(n)
	}
	return c, err
}

// config starts a node's relays (see relay.go), and returns its configuration file. The file lists the node's own
// ports as it binds them, and those of the other nodes at this node's proxies. A private network has no proxies,
// and needs no relays.
func (s *store) config(n adapter.Node) (config string, err error) {
	host, port, _ := net.SplitHostPort(n.Ports[adapter.ClientPort].Listen)
	behindProxies := net.ParseIP(host).IsLoopback()
	config = fmt.Sprintf("%sdataDir=%s\nclientPortAddress=%s\nclientPort=%s\n", baseConfig, escape(n.Dir), host, port)
	if s.options["sync"] == "never" {
		config += "forceSync=no\n"
	}
	for i, node := range n.Nodes {
		quorum := n.Ports["quorum"].Listen
		election := n.Ports["election"].Listen
		if node != n.Name {
			quorum = n.Ports["quorum"].Peers[node]
			election = n.Ports["election"].Peers[node]
		}
		if node != n.Name && behindProxies {
			// relay returns the address of a local forwarder that leads to the proxy.
			if election, err = relay(election); err != nil {
				return "", err
			}
		}
		_, electionPort, _ := net.SplitHostPort(election)
		config += fmt.Sprintf("server.%d=%s:%s\n", i+1, quorum, electionPort)
	}
	return config, nil
}

// escape quotes a value for a Java properties file, which is not UTF-8.
func escape(value string) (escaped string) {
	for _, unit := range utf16.Encode([]rune(value)) {
		if unit < ' ' || unit > '~' || unit == '\\' {
			escaped += fmt.Sprintf(`\u%04x`, unit)
		} else {
			escaped += string(rune(unit))
		}
	}
	return escaped
}

// bootstrap waits until every server accepts a session.
func (s *store) bootstrap(ctx context.Context, cluster adapter.Cluster) error {
	return adapter.Retry(ctx, func(ctx context.Context) error {
		for _, node := range cluster.Nodes {
			c, err := s.connect(ctx, adapter.Session{Address: cluster.Addr(node)})
			if err != nil {
				return fmt.Errorf("%s: %w", node, err)
			}
			c.Close()
		}
		return nil
	})
}

func ping(ctx context.Context, address string) error {
	if reply, err := fourLetterCommand(ctx, address, "ruok"); reply != "imok" {
		return cmp.Or(err, fmt.Errorf("unexpected reply %q to ruok", reply))
	}
	return nil
}

// leaderStatus matches a leader's reply to the command srvr, and captures its last zxid.
var leaderStatus = regexp.MustCompile(`Zxid: (\w+)\s+Mode: (leader|standalone)`)

// leads reports whether a server considers itself the leader, and its epoch, which is the upper half of a zxid and
// grows with each election.
func leads(ctx context.Context, address string) (epoch uint64, _ bool) {
	reply, _ := fourLetterCommand(ctx, address, "srvr")
	match := leaderStatus.FindStringSubmatch(reply)
	if match == nil {
		return 0, false
	}
	zxid, err := strconv.ParseUint(match[1], 0, 64)
	return zxid >> 32, err == nil
}

// fourLetterCommand sends one of ZooKeeper's four-letter commands, which need neither a session nor a quorum, and
// returns the reply.
func fourLetterCommand(ctx context.Context, address, command string) (string, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, command); err != nil {
		return "", err
	}
	reply, err := io.ReadAll(conn)
	return string(reply), cmp.Or(ctx.Err(), err)
}
