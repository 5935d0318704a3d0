package privatenet

// This file tests real networks, with the kernel's TCP and UDP. The test binary runs on a host as an agent, which
// creates sockets there and hands them over. The test then uses those sockets like any others.

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

const (
	patience = 30 * time.Second       // for what must happen, even on an overloaded machine
	silence  = 100 * time.Millisecond // for what must not happen
)

// TestMain lets the test binary be an agent on a host.
func TestMain(m *testing.M) {
	if os.Args[0] != "agent" {
		m.Run()
		return
	}
	if os.Args[1] == "describe" {
		describeHost()
		syscall.Exit(0)
	}
	kind := map[string]int{"tcp": unix.SOCK_STREAM, "udp": unix.SOCK_DGRAM}[os.Args[1]]
	if socket, err := unix.Socket(unix.AF_INET, kind, 0); err == nil {
		_ = unix.Sendmsg(1, []byte("{}"), unix.UnixRights(socket), nil, 0)
	}
	syscall.Exit(0)
}

// describeHost prints what a process sees of the host that it runs on.
func describeHost() {
	name, _ := os.Hostname()
	fmt.Println("name", name)
	for _, other := range []string{"n1", "n3"} {
		addresses, _ := net.LookupHost(other)
		fmt.Println(other, addresses)
	}
	table, _ := os.ReadFile("/proc/net/route")
	for _, line := range strings.Split(strings.TrimSpace(string(table)), "\n")[1:] {
		var destination uint32
		_, _ = fmt.Sscanf(strings.Fields(line)[1], "%x", &destination)
		fmt.Println("route", netip.AddrFrom4([4]byte(binary.NativeEndian.AppendUint32(nil, destination))))
	}
	fmt.Printf("proxy %q\n", os.Getenv("https_proxy"))
	status, _ := os.ReadFile("/proc/self/status")
	fmt.Println("no ambient capabilities:", bytes.Contains(status, []byte("CapAmb:\t0000000000000000")))
}

// testNetwork is a network for testTopology, which is closed with the test.
type testNetwork struct {
	*Network
	t *testing.T
}

func startTestNetwork(t *testing.T) testNetwork {
	n, err := Start(testTopology, 1)
	if errors.Is(err, ErrUnavailable) {
		t.Skip("needs a private network:", err)
	}
	must(t, err)
	t.Cleanup(func() {
		must(t, n.Close())
		if _, err := os.Stat(n.tempDir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("%s is left: %v", n.tempDir, err)
		}
	})
	return testNetwork{Network: n, t: t}
}

// runAgent runs the agent on a host until it exits. out is its standard output.
func (n testNetwork) runAgent(h Host, task string, out *os.File) {
	_, wait, err := n.StartCopy(h, []string{"agent", task}, []*os.File{out, out, out}, false)
	must(n.t, errors.Join(err, out.Close()))
	wait()
}

// socket returns a socket of a host, bound to a port unless that is 0. kind is tcp or udp.
func (n testNetwork) socket(h Host, kind string, port int) *os.File {
	ours, theirs, err := socketPair()
	must(n.t, err)
	defer ours.Close()
	n.runAgent(h, kind, theirs)
	files, err := receive(ours, &reply{})
	must(n.t, err)
	must(n.t, unix.Bind(int(files[0].Fd()), &unix.SockaddrInet4{Port: port}))
	return files[0]
}

// listen listens on a host's serverPort.
func (n testNetwork) listen(h Host) net.Listener {
	socket := n.socket(h, "tcp", serverPort)
	defer socket.Close()
	must(n.t, unix.Listen(int(socket.Fd()), 16))
	listener, err := net.FileListener(socket)
	must(n.t, err)
	n.t.Cleanup(func() { _ = listener.Close() })
	return listener
}

// connected returns a socket of a host that is connected to the serverPort of an address.
func (n testNetwork) connected(h Host, kind string, port int, to netip.Addr) (net.Conn, error) {
	socket := n.socket(h, kind, port)
	defer socket.Close()
	var err error = unix.EINTR
	for err == unix.EINTR {
		err = unix.Connect(int(socket.Fd()), &unix.SockaddrInet4{Addr: to.As4(), Port: serverPort})
	}
	if err != nil && err != unix.EISCONN {
		return nil, err
	}
	connection, err := net.FileConn(socket)
	must(n.t, err)
	n.t.Cleanup(func() { _ = connection.Close() })
	return connection, nil
}

// pair returns the two ends of a conversation that n1 begins with n2.
func (n testNetwork) pair(kind string) (atN1, atN2 net.Conn) {
	var err error
	if kind == "udp" {
		atN2, err = n.connected(2, kind, serverPort, Host(1).IP())
		must(n.t, err)
		atN1, err = n.connected(1, kind, serverPort, Host(2).IP())
		must(n.t, err)
		return atN1, atN2
	}
	listener := n.listen(2)
	atN1, err = n.connected(1, kind, 0, Host(2).IP())
	must(n.t, err)
	return atN1, n.accept(listener)
}

func (n testNetwork) accept(listener net.Listener) net.Conn {
	connection, err := listener.Accept()
	must(n.t, err)
	n.t.Cleanup(func() { _ = connection.Close() })
	return connection
}

func (n testNetwork) set(l faultnet.Link, way faultnet.Way, rule faultnet.Rule) {
	must(n.t, n.Set(l, way, rule))
}

// sayInVain writes a byte, and waits until the fault of the link n1>n2 has hit a packet.
func (n testNetwork) sayInVain(c net.Conn, text string) {
	n.t.Helper()
	before := n.counter(n1ToN2).AffectedPackets
	say(n.t, c, text)
	deadline := time.Now().Add(patience)
	for n.counter(n1ToN2).AffectedPackets == before {
		time.Sleep(time.Millisecond)
		if time.Now().After(deadline) {
			n.t.Fatal("no packet was affected")
		}
	}
}

func say(t *testing.T, c net.Conn, text string) {
	t.Helper()
	_, err := io.WriteString(c, text)
	must(t, err)
}

// hear reads one byte.
func hear(c net.Conn, limit time.Duration) (string, error) {
	_ = c.SetReadDeadline(time.Now().Add(limit))
	text := make([]byte, 1)
	length, err := c.Read(text)
	return string(text[:length]), err
}

func mustHear(t *testing.T, c net.Conn, want string) {
	t.Helper()
	if got, err := hear(c, patience); got != want {
		t.Fatalf("read %q (%v), want %q", got, err, want)
	}
}

func mustFail(t *testing.T, c net.Conn, limit time.Duration, want error) {
	t.Helper()
	if got, err := hear(c, limit); !errors.Is(err, want) {
		t.Fatalf("read %q (%v), want the error %q", got, err, want)
	}
}

// forBothProtocols runs a test on a new network for TCP, and on another for UDP.
func forBothProtocols(t *testing.T, test func(t *testing.T, n testNetwork, kind string)) {
	for _, kind := range []string{"tcp", "udp"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			test(t, startTestNetwork(t), kind)
		})
	}
}

func TestHostHasNamesAndNoRouteOut(t *testing.T) {
	t.Setenv("https_proxy", "http://proxy.invalid")
	hostsBefore, _ := os.ReadFile("/etc/hosts")
	n := startTestNetwork(t)
	output, input, err := os.Pipe()
	must(t, err)
	defer output.Close()
	n.runAgent(2, "describe", input)
	got, _ := io.ReadAll(output)
	want := "name n2\nn1 [10.0.0.1]\nn3 [10.0.0.3]\nroute 10.0.0.0\nroute 224.0.0.0\nproxy \"\"\n" +
		"no ambient capabilities: true\n"
	if string(got) != want {
		t.Errorf("the host sees\n%swant\n%s", got, want)
	}
	hostsAfter, _ := os.ReadFile("/etc/hosts")
	entries, _ := os.ReadDir(n.tempDir)
	if !bytes.Equal(hostsBefore, hostsAfter) || len(entries) > 0 {
		t.Error("the machine sees the network's files")
	}
}

func TestDropLosesDatagramsAndHoldsUpStreams(t *testing.T) {
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		atN1, atN2 := n.pair(kind)
		n.set(n1ToN2, faultnet.Both, drop)
		n.sayInVain(atN1, "a")
		mustFail(t, atN2, silence, os.ErrDeadlineExceeded)
		must(t, n.HealAll())
		say(t, atN1, "b")
		if kind == "tcp" {
			mustHear(t, atN2, "a") // it is sent again
		}
		mustHear(t, atN2, "b")
	})
}

func TestOneWayDrop(t *testing.T) {
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		atN1, atN2 := n.pair(kind)
		n.set(n1ToN2, faultnet.Backward, drop)
		n.sayInVain(atN2, "a")
		say(t, atN1, "b")
		mustHear(t, atN2, "b")
		mustFail(t, atN1, silence, os.ErrDeadlineExceeded)
	})
}

func TestDelayHoldsEachDirection(t *testing.T) {
	effort.Slow(t)
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		const delay = 100 * time.Millisecond
		atN1, atN2 := n.pair(kind)
		n.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Delay, Delay: delay})
		for _, ends := range [][2]net.Conn{{atN1, atN2}, {atN2, atN1}} {
			began := time.Now()
			say(t, ends[0], "a")
			mustHear(t, ends[1], "a")
			if took := time.Since(began); took < delay {
				t.Errorf("it took only %v", took)
			}
		}
	})
}

func TestResetEndsBothEnds(t *testing.T) {
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		atN1, atN2 := n.pair(kind)
		n.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Reset})
		n.sayInVain(atN1, "a")
		if kind == "udp" {
			mustFail(t, atN2, silence, os.ErrDeadlineExceeded)
			return
		}
		// It must not be ECONNREFUSED, from which a client concludes that nothing was sent.
		mustFail(t, atN1, patience, unix.ECONNRESET)
		mustFail(t, atN2, patience, unix.ECONNRESET)
	})
}

func TestRefuseSparesOnlyOpenConnections(t *testing.T) {
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		atN1, atN2 := n.pair(kind)
		n.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Refuse})
		if kind == "udp" {
			n.sayInVain(atN1, "a")
			mustFail(t, atN2, silence, os.ErrDeadlineExceeded)
			return
		}
		if _, err := n.connected(1, kind, 0, Host(2).IP()); !errors.Is(err, unix.ECONNREFUSED) {
			t.Errorf("a dial gives %v", err)
		}
		say(t, atN1, "a")
		mustHear(t, atN2, "a")
	})
}

func TestClientsHaveLinksOfTheirOwn(t *testing.T) {
	t.Parallel()
	n := startTestNetwork(t)
	listener := n.listen(1)
	n.set(c1ToN1, faultnet.Both, faultnet.Rule{Kind: faultnet.Refuse})
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if _, err := n.Dial(ctx, "10.0.1.1:7000"); !errors.Is(err, unix.ECONNREFUSED) {
		t.Errorf("c1 gets %v", err)
	}
	client, err := n.Dial(ctx, "10.0.3.1:7000")
	must(t, err)
	defer client.Close()
	say(t, n.accept(listener), "a")
	mustHear(t, client, "a")

	// The kernel's "port unreachable" has to find its way back through the translation of addresses.
	toClosedPort, err := n.connected(ClientHost, "udp", 0, Host(1).ipForClient(3))
	must(t, err)
	say(t, toClosedPort, "a")
	mustFail(t, toClosedPort, patience, unix.ECONNREFUSED)
}

// A snapshot is much larger than the buffers of the packet sockets, which only root can enlarge.
func TestBulkTransfer(t *testing.T) {
	forBothProtocols(t, func(t *testing.T, n testNetwork, kind string) {
		atN1, atN2 := n.pair(kind)
		sent := make([]byte, map[string]int{"tcp": 32 << 20, "udp": 65507}[kind]) // the latter is the largest datagram
		_, _ = rand.Read(sent)
		began := time.Now()
		go func() { _, _ = atN1.Write(sent) }()
		got := make([]byte, len(sent))
		must(t, atN2.SetReadDeadline(time.Now().Add(4*patience)))
		_, err := io.ReadFull(atN2, got)
		must(t, err)
		if !bytes.Equal(got, sent) {
			t.Error("the data changed on its way")
		}
		t.Logf("%d bytes in %v", len(sent), time.Since(began))
	})
}
