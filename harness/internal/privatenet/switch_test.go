package privatenet

// This file tests the switch without namespaces. The cables are slices in memory, and time is that of package
// synctest, so that delays are exact.

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/faultnet"
)

var testTopology = faultnet.Topology{
	Nodes:   []string{"n1", "n2", "n3"},
	Clients: []faultnet.Client{{Name: "c1", Node: "n1"}, {Name: "c2", Node: "n2"}, {Name: "c3", Node: "n1"}},
}

var (
	n1ToN2 = faultnet.Link{From: "n1", To: "n2"}
	n2ToN1 = faultnet.Link{From: "n2", To: "n1"}
	c1ToN1 = faultnet.Link{From: "c1", To: "n1"}
	drop   = faultnet.Rule{Kind: faultnet.Drop}
)

const (
	protocolUDP = 17
	almostSure  = 1 - 1e-12 // as a probability
	dialerPort  = 40000
	serverPort  = 7000
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// inbox is a cable that keeps what arrives. The switch's mutex guards it.
type inbox struct{ packets []packet }

func (i *inbox) Write(p []byte) (int, error) {
	i.packets = append(i.packets, slices.Clone(p))
	return len(p), nil
}

// testSwitch is a switch for testTopology, with an inbox for each host.
type testSwitch struct {
	*Switch
	t       *testing.T
	inboxes map[Host]*inbox
}

func newTestSwitch(t *testing.T) *testSwitch {
	s := &testSwitch{t: t, inboxes: map[Host]*inbox{}}
	cables := map[Host]io.Writer{}
	for _, h := range []Host{1, 2, 3, ClientHost} {
		s.inboxes[h] = &inbox{}
		cables[h] = s.inboxes[h]
	}
	s.Switch = newSwitch(testTopology, 1, cables)
	return s
}

// send passes a packet to the switch, from the host of its source address. Afterwards it overwrites the buffer, as
// the next read from a cable would.
func (s *testSwitch) send(p packet) {
	buffer := slices.Clone(p)
	s.receive(hostOf(p.source()), buffer)
	clear(buffer)
}

// take returns the packets that have arrived at a host since the last call.
func (s *testSwitch) take(h Host) []packet {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	packets := s.inboxes[h].packets
	s.inboxes[h].packets = nil
	return packets
}

// passes sends a packet, and reports whether it arrives at once.
func (s *testSwitch) passes(p packet) bool {
	s.send(p)
	return len(s.take(hostOf(p.destination()))) == 1
}

func (s *testSwitch) set(l faultnet.Link, way faultnet.Way, rule faultnet.Rule) {
	s.t.Helper()
	must(s.t, s.Set(l, way, rule))
}

func (s *Switch) counter(l faultnet.Link) faultnet.Counter {
	counters := s.Counters()
	return counters[slices.IndexFunc(counters, func(c faultnet.Counter) bool { return c.Link == l })]
}

// connect shows the switch the handshake of a TCP connection, and returns a later segment of each direction.
func (s *testSwitch) connect(dialer, listener string) (request, response packet) {
	s.send(tcpPacket(dialer, listener, dialerPort, serverPort, flagSYN))
	s.send(tcpPacket(listener, dialer, serverPort, dialerPort, flagSYN|flagACK))
	for h := range s.inboxes {
		s.take(h)
	}
	request = tcpPacket(dialer, listener, dialerPort, serverPort, flagACK)
	return request, tcpPacket(listener, dialer, serverPort, dialerPort, flagACK)
}

func ipBytes(address string) []byte { return netip.MustParseAddr(address).AsSlice() }

func tcpPacket(from, to string, fromPort, toPort uint16, flags byte) packet {
	header := segment{sourcePort: fromPort, destinationPort: toPort, sequence: 100, acknowledged: 200, flags: flags}
	return make(packet, ipOffset).withSegment(ipBytes(from), ipBytes(to), header)
}

// datagram returns a UDP packet of 40 bytes, like those of tcpPacket. Its last two bytes hold a number.
func datagram(from, to string, number int) packet {
	p := tcpPacket(from, to, serverPort, serverPort, 0)
	p[ipOffset+9] = protocolUDP
	binary.BigEndian.PutUint16(p[len(p)-2:], uint16(number))
	return p
}

// numbers returns the numbers of datagrams.
func numbers(packets []packet) (list []int) {
	for _, p := range packets {
		list = append(list, int(binary.BigEndian.Uint16(p[len(p)-2:])))
	}
	return list
}

// summarize has the letter R for each TCP reset, and P for each other packet.
func summarize(packets []packet) (letters string) {
	for _, p := range packets {
		if header, isTCP := p.tcp(); isTCP && header.flags&flagRST != 0 {
			letters += "R"
		} else {
			letters += "P"
		}
	}
	return letters
}

func route(p packet) string {
	return fmt.Sprint(netip.AddrFrom4([4]byte(p.source())), ">", netip.AddrFrom4([4]byte(p.destination())))
}

// outcome says what a packet leads to. Each field is a result of summarize.
type outcome struct {
	atOnce, afterASecond, afterHealing string // at the receiver
	atSender                           string
}

var untouched = outcome{atOnce: "P"}

// outcomeOf sends a packet, and heals the network a second later.
func (s *testSwitch) outcomeOf(p packet) (got outcome) {
	receiver := hostOf(p.destination())
	s.send(p)
	got.atOnce = summarize(s.take(receiver))
	time.Sleep(time.Second)
	got.afterASecond = summarize(s.take(receiver))
	must(s.t, s.HealAll())
	got.afterHealing = summarize(s.take(receiver))
	got.atSender = summarize(s.take(hostOf(p.source())))
	return got
}

// Each rule is put on each way of the link n1>n2. It must hit the packets that travel that way, and no others.
func TestEveryRuleInEachDirection(t *testing.T) {
	lost, late, twice := outcome{}, outcome{afterASecond: "P"}, outcome{atOnce: "PP"}
	held := outcome{afterHealing: "P"}
	for _, c := range []struct {
		rule     faultnet.Rule
		tcp, udp outcome
	}{
		{faultnet.Rule{Kind: faultnet.Pass}, untouched, untouched},
		{drop, lost, lost},
		{faultnet.Rule{Kind: faultnet.Stall}, held, held},
		{faultnet.Rule{Kind: faultnet.Reset}, outcome{atOnce: "R", atSender: "R"}, lost},
		{faultnet.Rule{Kind: faultnet.Refuse}, untouched, lost},
		{faultnet.Rule{Kind: faultnet.Delay, Delay: time.Millisecond}, late, late},
		{faultnet.Rule{Kind: faultnet.Throttle, BytesPerSecond: 100}, late, late},
		{faultnet.Rule{Kind: faultnet.Loss, Probability: almostSure}, lost, lost},
		{faultnet.Rule{Kind: faultnet.Duplicate, Probability: almostSure}, twice, twice},
		{faultnet.Rule{Kind: faultnet.Reorder, Probability: almostSure, Delay: time.Millisecond}, late, late},
	} {
		for _, way := range []faultnet.Way{faultnet.Forward, faultnet.Backward, faultnet.Both} {
			synctest.Test(t, func(t *testing.T) {
				s := newTestSwitch(t)
				request, response := s.connect("10.0.0.1", "10.0.0.2")
				otherRequest, otherResponse := s.connect("10.0.0.2", "10.0.0.1")
				expect := func(what string, p packet, isHit bool, want outcome) {
					if !isHit {
						want = untouched
					}
					before := s.counter(n1ToN2).AffectedPackets
					s.set(n1ToN2, way, c.rule)
					got := s.outcomeOf(p)
					affected := s.counter(n1ToN2).AffectedPackets - before
					if got != want || (affected == 1) != (want != untouched) {
						t.Errorf("%s %v, %s: %+v and %d affected, want %+v",
							c.rule.Kind, way, what, got, affected, want)
					}
				}
				expect("a request", request, way != faultnet.Backward, c.tcp)
				expect("a response", response, way != faultnet.Forward, c.tcp)
				expect("a datagram to n2", datagram("10.0.0.1", "10.0.0.2", 0), way != faultnet.Backward, c.udp)
				expect("a datagram to n1", datagram("10.0.0.2", "10.0.0.1", 0), way != faultnet.Forward, c.udp)
				expect("a request that n2 makes", otherRequest, false, c.tcp)
				expect("the response to that", otherResponse, false, c.tcp)
				expect("a datagram to n3", datagram("10.0.0.1", "10.0.0.3", 0), false, c.udp)
			})
		}
	}
}

func TestRefusalAnswersADialWithAValidReset(t *testing.T) {
	s := newTestSwitch(t)
	s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Refuse})
	if s.passes(tcpPacket("10.0.0.1", "10.0.0.2", dialerPort, serverPort, flagSYN)) {
		t.Error("the listener saw the dial")
	}
	answers := s.take(1)
	if len(answers) != 1 {
		t.Fatalf("%d answers", len(answers))
	}
	reset := answers[0]
	got, _ := reset.tcp()
	want := segment{sourcePort: serverPort, destinationPort: dialerPort, acknowledged: 101, flags: flagRST | flagACK}
	if got != want || route(reset) != "10.0.0.2>10.0.0.1" {
		t.Errorf("%s %+v, want %+v", route(reset), got, want)
	}
	pseudoHeader := slices.Concat(reset.source(), reset.destination(), []byte{0, protocolTCP, 0, 20})
	if checksum(reset[ipOffset:ipOffset+20]) != 0 || checksum(slices.Concat(pseudoHeader, reset.payload())) != 0 {
		t.Error("a checksum is wrong")
	}
}

func TestResetsHaveTheAddressesThatEachEndKnows(t *testing.T) {
	s := newTestSwitch(t)
	s.set(c1ToN1, faultnet.Both, faultnet.Rule{Kind: faultnet.Reset})
	s.send(tcpPacket("10.0.0.254", "10.0.1.1", dialerPort, serverPort, flagACK))
	s.send(tcpPacket("10.0.0.1", "10.0.1.254", serverPort, dialerPort, flagACK))
	for h, want := range map[Host]string{1: "10.0.1.254>10.0.0.1", ClientHost: "10.0.1.1>10.0.0.254"} {
		got := s.take(h)
		if summarize(got) != "RR" || route(got[0]) != want || route(got[1]) != want {
			t.Errorf("host %d got %x, want two resets %s", h, got, want)
		}
	}
}

func TestAResetIsNotAnswered(t *testing.T) {
	s := newTestSwitch(t)
	s.connect("10.0.0.1", "10.0.0.2")
	s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Reset})
	s.send(tcpPacket("10.0.0.1", "10.0.0.2", dialerPort, serverPort, flagRST))
	if answers := s.take(1); len(answers) > 0 {
		t.Errorf("the sender got %s", summarize(answers))
	}
}

func TestCounters(t *testing.T) {
	s := newTestSwitch(t)
	request, response := s.connect("10.0.0.1", "10.0.0.2")
	dial := tcpPacket("10.0.0.1", "10.0.0.2", dialerPort+1, serverPort, flagSYN)
	for _, step := range []struct {
		kind faultnet.Kind
		p    packet
	}{
		{faultnet.Drop, response}, {faultnet.Reset, request}, {faultnet.Refuse, dial},
		{faultnet.Stall, dial}, {faultnet.Pass, request},
	} {
		s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: step.kind})
		s.send(step.p)
	}
	got := s.counter(n1ToN2)
	want := faultnet.Counter{Link: n1ToN2, Dials: 3, Refused: 1, Resets: 1, AffectedPackets: 4,
		Forward: 120, Backward: 40, DroppedForward: 80, DroppedBackward: 40, LastForwarded: got.LastForwarded}
	if got != want || got.LastForwarded.IsZero() {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	if other := s.counter(n2ToN1); other != (faultnet.Counter{Link: n2ToN1}) {
		t.Errorf("the opposite link has %+v", other)
	}
	if s.Set(faultnet.Link{From: "c1", To: "n2"}, faultnet.Both, drop) == nil {
		t.Error("a rule was set on a link that does not exist")
	}
}

func TestClientAddresses(t *testing.T) {
	s := newTestSwitch(t)
	for link, want := range map[faultnet.Link]string{
		c1ToN1: "10.0.1.1", {From: "c3", To: "n2"}: "10.0.3.2",
		n1ToN2: "10.0.0.2", {From: "admin", To: "n3"}: "10.0.0.3",
	} {
		if got := s.IP(link).String(); got != want {
			t.Errorf("%v: %s, want %s", link, got, want)
		}
	}
	if address := Host(2).ipForClient(300); address.String() != "10.1.44.2" || clientOf(address.AsSlice()) != 300 {
		t.Errorf("client 300 reaches n2 at %v", address)
	}
	s.send(tcpPacket("10.0.0.254", "10.0.3.1", dialerPort, serverPort, flagSYN))
	s.send(tcpPacket("10.0.0.1", "10.0.3.254", serverPort, dialerPort, flagSYN|flagACK))
	for h, want := range map[Host]string{1: "10.0.3.254>10.0.0.1", ClientHost: "10.0.3.1>10.0.0.254"} {
		p := s.take(h)[0]
		addressed := bytes.HasPrefix(p[offloadHeaderLength:], h.mac())
		if route(p) != want || !addressed || checksum(p[ipOffset:ipOffset+20]) != 0 {
			t.Errorf("host %d got %s, want %s with its MAC address and a valid checksum: %x", h, route(p), want, p)
		}
	}
}

// A client's own link leads to its own node. It reaches the others over the links of that node.
func TestClientsStayOnTheirNodesSide(t *testing.T) {
	for link, want := range map[faultnet.Link][]string{
		c1ToN1: {"10.0.1.1"},
		n1ToN2: {"10.0.1.2", "10.0.3.2"},
		n2ToN1: {"10.0.2.1"},
	} {
		s := newTestSwitch(t)
		s.set(link, faultnet.Both, drop)
		var blocked []string
		for client := range 5 { // 0 is the test harness itself, and 4 does not exist
			for node := range Host(3) {
				address := (node + 1).ipForClient(client).String()
				passes := s.passes(datagram("10.0.0.254", address, 0))
				if !passes {
					blocked = append(blocked, address)
				}
				reply := datagram((node + 1).IP().String(), ClientHost.ipForClient(client).String(), 0)
				if s.passes(reply) != passes {
					t.Errorf("with %v cut, the reply from %s fares differently from the request", link, address)
				}
			}
		}
		if !slices.Equal(blocked, want) {
			t.Errorf("with %v cut, %v are blocked; want %v", link, blocked, want)
		}
	}
}

func TestFaultsBetweenNodesDoNotRepeatAClientsRequest(t *testing.T) {
	s := newTestSwitch(t)
	duplicate := faultnet.Rule{Kind: faultnet.Duplicate, Probability: almostSure}
	s.set(n1ToN2, faultnet.Both, duplicate)
	s.set(c1ToN1, faultnet.Both, duplicate)
	s.send(datagram("10.0.0.254", "10.0.1.2", 0))
	s.send(datagram("10.0.0.254", "10.0.1.1", 0))
	if viaNode, own := len(s.take(2)), len(s.take(1)); viaNode != 1 || own != 2 {
		t.Errorf("%d copies over the node's link and %d over the client's own, want 1 and 2", viaNode, own)
	}
}

func TestBroadcastObeysEachLink(t *testing.T) {
	s := newTestSwitch(t)
	s.set(n1ToN2, faultnet.Forward, drop)
	for _, address := range []string{"10.255.255.255", "255.255.255.255", "239.1.2.3"} {
		s.send(datagram("10.0.0.1", address, 0))
		atN3 := s.take(3)
		if len(s.take(1))+len(s.take(2))+len(s.take(ClientHost)) > 0 || len(atN3) != 1 ||
			route(atN3[0]) != "10.0.0.1>"+address {
			t.Errorf("%s: only n3 should get the datagram, unchanged", address)
		}
	}
}

func TestMalformedAndMisaddressedPacketsAreDropped(t *testing.T) {
	s := newTestSwitch(t)
	whole := datagram("10.0.0.1", "10.0.0.2", 0)
	for length := range ipOffset + minIPHeaderLength {
		s.receive(1, whole[:length])
	}
	for _, firstByte := range []byte{0x65, 0x44, 0x4f} { // IPv6, a header that is too short, and one that is too long
		p := slices.Clone(whole)
		p[ipOffset] = firstByte
		s.receive(1, p)
	}
	for _, address := range []string{"10.0.0.0", "10.0.0.4", "10.0.0.255", "10.0.1.1"} {
		s.send(datagram("10.0.0.1", address, 0))
	}
	for h := range s.inboxes {
		if got := s.take(h); len(got) > 0 {
			t.Errorf("host %d got %x", h, got)
		}
	}
}

// sendNumbered sends the datagrams 0 to count-1 from n1 to n2.
func (s *testSwitch) sendNumbered(count int) {
	for i := range count {
		s.send(datagram("10.0.0.1", "10.0.0.2", i))
	}
}

func TestHeldPacketsGetTheNextRule(t *testing.T) {
	delay := faultnet.Rule{Kind: faultnet.Delay, Delay: 2 * time.Second}
	stall := faultnet.Rule{Kind: faultnet.Stall}
	for _, c := range []struct {
		first, next   faultnet.Rule
		atOnce, later []int
	}{
		{stall, faultnet.Rule{Kind: faultnet.Pass}, []int{0, 1, 2}, nil},
		{delay, faultnet.Rule{}, []int{0, 1, 2}, nil},
		{stall, delay, nil, []int{0, 1, 2}},
		{delay, drop, nil, nil},
		{delay, stall, nil, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestSwitch(t)
			s.set(n1ToN2, faultnet.Both, c.first)
			s.sendNumbered(3)
			time.Sleep(time.Second)
			s.set(n1ToN2, faultnet.Both, c.next)
			atOnce := numbers(s.take(2))
			time.Sleep(time.Minute)
			if later := numbers(s.take(2)); !slices.Equal(atOnce, c.atOnce) || !slices.Equal(later, c.later) {
				t.Errorf("%s, then %s: %v at once and %v later, want %v and %v",
					c.first.Kind, c.next.Kind, atOnce, later, c.atOnce, c.later)
			}
		})
	}
}

func TestDelayAndThrottleKeepTheOrderAndTheirTimes(t *testing.T) {
	for _, c := range []struct {
		rule        faultnet.Rule
		first, last time.Duration // no packet arrives before first, and all have arrived by last
	}{
		{faultnet.Rule{Kind: faultnet.Delay, Delay: time.Second, Jitter: time.Second}, time.Second, 2 * time.Second},
		{faultnet.Rule{Kind: faultnet.Throttle, BytesPerSecond: 40}, time.Second, 50 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestSwitch(t)
			s.set(n1ToN2, faultnet.Both, c.rule)
			s.sendNumbered(50)
			time.Sleep(c.first - 1)
			early := s.take(2)
			time.Sleep(c.last / 2)
			s.set(n1ToN2, faultnet.Both, c.rule) // the same rule again must not restart the wait
			time.Sleep(c.last/2 - c.first + 2)
			got := numbers(s.take(2))
			if len(early) > 0 || len(got) != 50 || !slices.IsSorted(got) {
				t.Errorf("%s: %d came early, and then %v", c.rule.Kind, len(early), got)
			}
			if took := s.counter(n1ToN2).LastForwarded.Sub(time.Now().Add(-c.last)); took < c.last*3/4 {
				t.Errorf("%s: the last packet took only %v", c.rule.Kind, took)
			}
		})
	}
}

func TestRandomFaultsHitTheirShare(t *testing.T) {
	const sent = 2000
	extraPackets := map[faultnet.Kind]int{faultnet.Loss: -1, faultnet.Duplicate: 1, faultnet.Reorder: 0}
	for kind, extraPerHit := range extraPackets {
		synctest.Test(t, func(t *testing.T) {
			s := newTestSwitch(t)
			s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: kind, Probability: 0.2, Delay: time.Millisecond})
			s.sendNumbered(sent)
			time.Sleep(time.Second)
			got := numbers(s.take(2))
			hits := int(s.counter(n1ToN2).AffectedPackets)
			if hits < 340 || hits > 460 || len(got) != sent+extraPerHit*hits {
				t.Errorf("%s: %d of %d were affected, and %d arrived", kind, hits, sent, len(got))
			}
			if slices.IsSorted(got) == (kind == faultnet.Reorder) {
				t.Errorf("%s: in order: %v", kind, slices.IsSorted(got))
			}
		})
	}
}

func TestHeldPacketsAreBounded(t *testing.T) {
	s := newTestSwitch(t)
	s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.Stall})
	large := append(datagram("10.0.0.1", "10.0.0.2", 0), make([]byte, 60000)...)
	fitting := maxHeldBytes / len(large)
	for range fitting + 1 {
		s.send(large)
	}
	must(t, s.HealAll())
	got := len(s.take(2))
	lost := s.counter(n1ToN2).DroppedForward
	if got != fitting || lost != int64(large.ipLength()) {
		t.Errorf("%d packets arrived and %d bytes were lost, want %d packets and one lost", got, lost, fitting)
	}
}

func TestRemedy(t *testing.T) {
	for setting, want := range map[string]string{
		"kernel.apparmor_restrict_unprivileged_userns=1": "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0",
		"kernel.unprivileged_userns_clone=0":             "sudo sysctl kernel.unprivileged_userns_clone=1",
		"user.max_user_namespaces=0":                     "sudo sysctl user.max_user_namespaces=10000",
		"user.max_net_namespaces=0":                      "sudo sysctl user.max_net_namespaces=10000",
		"user.max_user_namespaces=500":                   "Docker",
	} {
		name, value, _ := strings.Cut(setting, "=")
		got := remedy(func(asked string) string { return map[string]string{name: value}[asked] })
		if !strings.Contains(got, want) {
			t.Errorf("with %s: %q, want %q", setting, got, want)
		}
	}
	if err := unavailable(io.EOF); !errors.Is(err, ErrUnavailable) || !errors.Is(err, io.EOF) {
		t.Errorf("%v should match both ErrUnavailable and its cause", err)
	}
}
