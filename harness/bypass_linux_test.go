package harness

import (
	"errors"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/sockets"
	"pinyon/internal/testkit/effort"
)

func init() { helpers["dials"] = runDialer }

// runDialer is an echo node on args[0] that also listens on args[1] and stays
// connected to each address in args[2], unless these are empty. Its connections last args[3] each.
func runDialer(args []string) error {
	l, err := net.Listen("tcp", args[0])
	if err != nil {
		return err
	}
	if args[1] != "" {
		go func() { exit(harnesstest.RunEcho(args[1])) }()
	}
	for address := range strings.FieldsSeq(args[2]) {
		to := netip.MustParseAddrPort(address)
		hold, _ := time.ParseDuration(args[3])
		fd := connect(to) // before the node responds
		go func() {
			for range time.Tick(hold) {
				old := fd
				fd = connect(to)
				_ = syscall.Close(old)
			}
		}()
	}
	return harnesstest.EchoAt(l)
}

// connect dials until it succeeds. Like the JVM, and unlike net.Dial, it uses an
// IPv6 socket for an IPv4-mapped address.
func connect(to netip.AddrPort) (fd int) {
	family, address := syscall.AF_INET6, syscall.Sockaddr(&syscall.SockaddrInet6{Addr: to.Addr().As16(), Port: int(to.Port())})
	if to.Addr().Is4() {
		family, address = syscall.AF_INET, &syscall.SockaddrInet4{Addr: to.Addr().As4(), Port: int(to.Port())}
	}
	for ; ; time.Sleep(5 * time.Millisecond) {
		if fd, _ = syscall.Socket(family, syscall.SOCK_STREAM, 0); syscall.Connect(fd, address) == nil {
			return fd
		}
		_ = syscall.Close(fd)
	}
}

// dialers is a store in which n1 also listens on side and node from dials the addresses in to.
// PORT in any address is n1's port.
func dialers(t *testing.T, side, from, to, hold string) *fakeTarget {
	port := ""
	return &fakeTarget{command: func(n NodeSpec) (Command, error) {
		args := []string{"dials", n.Listen, "", "", hold}
		if n.ID == "n1" {
			_, port, _ = net.SplitHostPort(n.Listen)
			args[2] = strings.Replace(side, "PORT", port, 1)
		}
		if n.ID == from {
			args[3] = strings.ReplaceAll(to, "PORT", port)
		}
		return Command{Path: self(t), Args: args}, nil
	}, connect: func(string, string) (Client, error) {
		return &scripted{func(Operation) Result { return Result{Outcome: history.OK} }, make(chan struct{})}, nil
	}}
}

// partitioned is a run that ends with a link fault. It is so long that in effect it lasts until a bypass stops it.
// On a busy machine, the readings of the connection table are seconds apart.
func partitioned(target Target) Config {
	const duration = time.Minute
	step := cut
	step.At = duration - time.Second
	plan, _ := faultnet.Plan("none", 1, Topology(2, 4), duration)
	plan.Steps = []faultnet.Step{step}
	return Config{Target: target, Nodes: 2, Schedule: &plan, Duration: duration, Rate: 50}
}

func TestBypassStopsTheRun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	held, other, err := sockets.Reserve()
	must(t, err)
	defer held.Close()
	for _, test := range []struct{ name, side, to, hold string }{
		{"IPv4", "", "127.0.0.1:PORT", "1h"},
		// A slow reading of the connection table often misses one short connection at a time, but hardly eight.
		{"short", "", strings.Repeat("127.0.0.1:PORT ", 8), "50ms"},
		{"port", other, other, "1h"},
		{"mapped", "", "[::ffff:127.0.0.1]:PORT", "1h"},
		{"IPv6", "[::1]:PORT", "[::1]:PORT", "1h"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
				l.Close()
			} else if test.to[0] == '[' {
				t.Skip("no IPv6:", err)
			}
			sum, err := try(t, partitioned(dialers(t, test.side, "n2", test.to, test.hold)))
			if !errors.Is(err, cluster.ErrBypass) || !strings.Contains(err.Error(), "n1") || !strings.Contains(err.Error(), "n2") {
				t.Fatalf("error %v, want a bypass between n1 and n2", err)
			}
			if sum.Evidence[0].Applied {
				t.Error("the run went on")
			}
		})
	}
}

func TestBypassByAClient(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	target := dialers(t, "", "", "", "")
	listen := ""
	c := partitioned(wrapped{target, func(n NodeSpec) (Command, error) { listen = n.Listen; return target.Command(n) }})
	scripted := target.connect
	target.connect = func(name, address string) (Client, error) {
		if direct, err := net.Dial("tcp", listen); err == nil {
			t.Cleanup(func() { direct.Close() })
		}
		return scripted(name, address)
	}
	if _, err := try(t, c); !errors.Is(err, cluster.ErrBypass) || !strings.Contains(err.Error(), "from a client") {
		t.Errorf("error %v, want a bypass from a client", err)
	}
}

func TestBypassWithoutLinkFaultsIsANotice(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var out strings.Builder
	recorded(t, Config{Target: dialers(t, "", "n2", "127.0.0.1:PORT", "1h"), Nodes: 2, Ops: 10}).Print(&out)
	if !strings.Contains(out.String(), "bypasses the proxies: from n2") {
		t.Errorf("no notice in:\n%s", &out)
	}
}

func TestNodeMayConnectToItself(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for _, hold := range []string{"1h", "2ms"} {
		c := partitioned(dialers(t, "", "n1", "127.0.0.1:PORT", hold))
		c.Ops = 4
		c.Durable = new(false) // these nodes keep nothing
		if sum := recorded(t, c); len(sum.Notices) > 0 {
			t.Errorf("notices %q", sum.Notices)
		}
	}
}
