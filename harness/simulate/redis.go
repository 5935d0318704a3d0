package simulate

import (
	"fmt"
	"strings"
)

// redisWait is the design that Kyle Kingsbury refuted in "Knossos: Redis and
// linearizability" (2013).
func redisWait() Protocol[redis] {
	return redisProtocol("redis-wait", "Redis with WAIT for a majority, and failover by a perfect coordinator.", false)
}

func redisWaitRepaired() Protocol[redis] {
	return redisProtocol("redis-wait-repaired", "The same, but a read also waits until a majority has its value.", true)
}

func redisProtocol(name, doc string, readsWait bool) Protocol[redis] {
	return Protocol[redis]{
		Name: name, Doc: doc, Model: "register",
		Labels: append([]string{"write", "complete", "read", "replicate", "acknowledge"}, failoverSteps[:]...),
		Init:   func() redis { return redis{} },
		Next: func(s redis, steps *Steps[redis]) {
			s.serve(steps, readsWait)
			s.replicate(steps)
			s.failover(steps)
		},
	}
}

// redis is the whole system. In the zero value everyone follows n1.
type redis struct {
	nodes    [3]redisNode
	clients  [2]redisClient
	writes   int32 // so far; the source of fresh values
	primary  int32 // the coordinator's choice
	phase    uint8
	isolated [3]bool
}

type redisNode struct {
	register int32 // 0 is absent
	primary  int32 // itself, if it leads
	offset   int32
	known    [3]int32 // the offsets that the others acknowledged
}

type redisClient struct {
	node    int32
	waiting int32 // the offset of its write, or 0 if it is free
}

// The phases of the coordinator.
const (
	phaseNormal = iota
	phaseIsolated
	phaseSelected
	phaseInformed
	phases
)

var (
	nodeNames     = [...]string{"n1", "n2", "n3"}
	clientNames   = [...]string{"c1", "c2"}
	phaseNames    = [phases]string{"normal", "isolated", "selected", "informed-nodes"}
	failoverSteps = [phases]string{"isolate primary", "select primary", "inform nodes", "inform clients"}
)

// committed is the offset that node n knows a majority to have: the median.
func (s *redis) committed(n int32) int32 {
	o := s.nodes[n].known
	o[n] = s.nodes[n].offset
	return max(min(o[0], o[1]), min(max(o[0], o[1]), o[2]))
}

func (n *redisNode) value() any {
	if n.register == 0 {
		return nil
	}
	return int(n.register)
}

func (s *redis) serve(steps *Steps[redis], readsWait bool) {
	for i, c := range s.clients {
		name, node, t := clientNames[i], &s.nodes[c.node], *s
		switch {
		case s.isolated[c.node] || node.primary != c.node:
		case c.waiting == 0:
			t.writes++
			t.nodes[c.node].register = t.writes
			t.nodes[c.node].offset++
			t.clients[i].waiting = node.offset + 1
			steps.Add(name, "write", t, Call(name, "write", int(t.writes)))
			if !readsWait || node.offset <= s.committed(c.node) {
				steps.Add(name, "read", *s, Call(name, "read", nil), Return(name, node.value()))
			}
		case c.waiting <= s.committed(c.node):
			t.clients[i].waiting = 0
			steps.Add(name, "complete", t, OK(name))
		}
	}
}

func (s *redis) replicate(steps *Steps[redis]) {
	for i, n := range s.nodes {
		if int(n.primary) == i || s.isolated[i] || s.isolated[n.primary] {
			continue
		}
		t := *s
		t.nodes[i].register, t.nodes[i].offset = s.nodes[n.primary].register, s.nodes[n.primary].offset
		steps.Add(nodeNames[i], "replicate", t)
		t = *s
		t.nodes[n.primary].known[i] = n.offset
		steps.Add(nodeNames[i], "acknowledge", t)
	}
}

func (s *redis) failover(steps *Steps[redis]) {
	t := *s
	switch s.phase {
	case phaseNormal:
		t.isolated[s.primary] = true
	case phaseIsolated:
		reachable, highest := 0, int32(0)
		for i, n := range s.nodes {
			if s.isolated[i] {
				continue
			}
			if reachable++; n.offset >= highest {
				t.primary, highest = int32(i), n.offset
			}
		}
		if 2*reachable <= len(s.nodes) {
			return
		}
	case phaseSelected:
		for i := range t.nodes {
			if !s.isolated[i] {
				t.nodes[i].primary = s.primary
			}
		}
	case phaseInformed:
		for i := range t.clients {
			t.clients[i].node = s.primary
		}
	}
	t.phase = (s.phase + 1) % phases
	steps.Add("coordinator", failoverSteps[s.phase], t)
}

func (s redis) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "coordinator: %s, primary %s", phaseNames[s.phase], nodeNames[s.primary])
	for i, n := range s.nodes {
		fmt.Fprintf(&b, "\n%s: register %s, offset %d, ", nodeNames[i], valueOf(n.value()).Label(), n.offset)
		if int(n.primary) == i {
			fmt.Fprintf(&b, "leads, majority at %d", s.committed(n.primary))
		} else {
			b.WriteString("follows " + nodeNames[n.primary])
		}
		if s.isolated[i] {
			b.WriteString(", isolated")
		}
	}
	for i, c := range s.clients {
		fmt.Fprintf(&b, "\n%s: uses %s", clientNames[i], nodeNames[c.node])
		if c.waiting > 0 {
			fmt.Fprintf(&b, ", waits for offset %d", c.waiting)
		}
	}
	return b.String()
}
