// Pinyon-zookeeper is the adapter behind pinyon run --store zookeeper.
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

type store struct {
	classPath string
	options   map[string]string
}

func main() {
	s := new(store)
	adapter.Main(adapter.Store{Claim: catalog.ZooKeeper.Claim, Configure: s.configure, Command: s.command,
		Ping: ping, Bootstrap: s.bootstrap, Leader: leader.ByTerm(leads), Connect: s.connect})
}

func (s *store) configure(c adapter.Config, _ *adapter.Claim) error {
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
	*s = store{jar + ":" + filepath.Join(filepath.Dir(jar), libraries), c.Options}
	return nil
}

// A follower gives up on its leader after syncLimit ticks, so short faults cause elections.
const settings = `tickTime=200
initLimit=50
syncLimit=4
maxSessionTimeout=30000
maxClientCnxns=0
admin.enableServer=false
4lw.commands.whitelist=ruok,srvr
`

func (s *store) command(n adapter.Node) (adapter.Command, error) {
	host, port, err := net.SplitHostPort(n.Ports[adapter.ClientPort].Listen)
	servers, hosts := ensemble(n, host)
	config := fmt.Sprintf("%sdataDir=%s\nclientPortAddress=%s\nclientPort=%s\n%s", settings, escape(n.Dir), host, port, servers)
	if s.options["sync"] == "never" {
		config += "forceSync=no\n"
	}
	return adapter.Command{
		Path: "java",
		Args: []string{"-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", // small, and quick to start
			"-Djava.net.preferIPv4Stack=true", "-Djdk.net.hosts.file=" + filepath.Join(n.Dir, "hosts"),
			"-Dzookeeper.preAllocSize=1024", "-Dzookeeper.jmx.log4j.disable=true", "-cp", s.classPath,
			"org.apache.zookeeper.server.quorum.QuorumPeerMain", filepath.Join(n.Dir, "zoo.cfg")},
		Files: map[string]string{"zoo.cfg": config, "hosts": hosts, "myid": fmt.Sprintln(slices.Index(n.Nodes, n.Name) + 1)},
	}, err
}

// ensemble returns a node's list of servers and its hosts file.
//
// A server asks the others to call back at the address it binds, which would bypass
// the proxies. They ignore a wildcard address and use their own list. So each server
// binds a name that is loopback in its own hosts file and the wildcard in the others'.
func ensemble(n adapter.Node, loopback string) (servers, hosts string) {
	quorum, election := n.Ports["quorum"], n.Ports["election"]
	hosts = loopback + " localhost " + n.Name + "\n"
	for i, node := range n.Nodes {
		if node == n.Name {
			servers += fmt.Sprintf("server.%d=%s:%s:%s\n", i+1, node, portOf(quorum.Listen), portOf(election.Listen))
		} else {
			servers += fmt.Sprintf("server.%d=%s:%s\n", i+1, quorum.Peers[node], portOf(election.Peers[node]))
			hosts += "0.0.0.0 " + node + "\n"
		}
	}
	return servers, hosts
}

func portOf(address string) string {
	_, port, _ := net.SplitHostPort(address)
	return port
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
	if reply, err := ask(ctx, address, "ruok"); reply != "imok" {
		return cmp.Or(err, fmt.Errorf("unexpected reply %q to ruok", reply))
	}
	return nil
}

var leading = regexp.MustCompile(`Zxid: (\w+)\s+Mode: (leader|standalone)`)

func leads(ctx context.Context, address string) (epoch uint64, _ bool) {
	reply, _ := ask(ctx, address, "srvr")
	match := leading.FindStringSubmatch(reply)
	if match == nil {
		return 0, false
	}
	zxid, err := strconv.ParseUint(match[1], 0, 64)
	return zxid >> 32, err == nil
}

// ask sends a four-letter command, which needs neither a session nor a quorum.
func ask(ctx context.Context, address, command string) (string, error) {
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
