package privatenet

import (
	"testing"
	"testing/synctest"
	"time"

	"pinyon/faultnet"
)

func TestSlowConnectionDelaysOneThatIsInUse(t *testing.T) {
	const n1, n2 = "10.0.0.1", "10.0.0.2"
	const idle, closed, first, second = 40001, 40002, 40003, 40004
	request := func(port uint16) packet { return append(tcpPacket(n1, n2, port, serverPort, flagACK), "data"...) }
	synctest.Test(t, func(t *testing.T) {
		s := newTestSwitch(t)
		s.connect(n1, n2)
		s.passes(request(idle))
		time.Sleep(2 * inUseWithin)
		chosen := map[bool]bool{}
		for range 20 {
			for _, port := range []uint16{closed, first, second} {
				s.passes(request(port))
			}
			s.passes(tcpPacket(n1, n2, closed, serverPort, flagFIN|flagACK))
			s.set(n1ToN2, faultnet.Both, faultnet.Rule{Kind: faultnet.SlowConnection, Delay: time.Minute})
			firstFlows := s.passes(request(first))
			chosen[firstFlows] = true
			if s.passes(request(second)) == firstFlows || !s.passes(datagram(n1, n2, 0)) {
				t.Fatal("want exactly one of the two connections delayed, and no datagram")
			}
			if s.passes(tcpPacket(n2, n1, serverPort, first, flagACK)) != firstFlows {
				t.Fatal("the replies of another connection are delayed")
			}
			time.Sleep(time.Minute + time.Millisecond)
			if late := s.take(2); len(late) != 1 {
				t.Fatalf("%d requests arrived late, want 1", len(late))
			}
			s.take(1)
			s.set(n1ToN2, faultnet.Both, faultnet.Rule{})
		}
		if len(chosen) != 2 {
			t.Error("every fault chose the same connection")
		}
	})
}
