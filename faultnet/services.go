package faultnet

// This file has the services of a topology, and the choices by which the planners spread faults over them. Without
// services, none of these choices draws a random number, so that a seed keeps its schedule.

import (
	"fmt"
	"slices"
	"time"
)

// Service is a further group of nodes beside the store's own, such as a coordinator or a proxy.
type Service struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"`
	// Spared says that no fault hits the service's nodes, or a link between two spared nodes. Its links with other
	// nodes can still fail, so an isolated node loses this service too.
	Spared bool `json:"spared,omitempty"`
}

// AllNodes returns the nodes of the store, and then those of each service.
func (t Topology) AllNodes() []string {
	all := slices.Clone(t.Nodes)
	for _, service := range t.Services {
		all = append(all, service.Nodes...)
	}
	return all
}

// ServiceOf returns the service to which a node belongs. For a node of the store, it returns the zero value.
func (t Topology) ServiceOf(node string) Service {
	for _, service := range t.Services {
		if slices.Contains(service.Nodes, node) {
			return service
		}
	}
	return Service{}
}

// GroupOf returns the nodes of the service to which a node belongs, or else those of the store.
func (t Topology) GroupOf(node string) []string {
	if service := t.ServiceOf(node); service.Name != "" {
		return service.Nodes
	}
	return t.Nodes
}

// Dialed returns the nodes to which the clients connect: those of the store, or of a service in front of it.
func (t Topology) Dialed() []string {
	if len(t.Clients) == 0 {
		return t.Nodes
	}
	return t.GroupOf(t.Clients[0].Node)
}

// linked reports whether there is a link between two nodes, which a fault can hit.
func (t Topology) linked(from, to string) bool {
	return from != to && !(t.ServiceOf(from).Spared && t.ServiceOf(to).Spared)
}

// hasPeers reports whether there is any link between nodes.
func (t Topology) hasPeers() bool { return len(t.Nodes) > 1 || len(t.Services) > 0 }

// targets returns the nodes that a fault may hit.
func (t Topology) targets() []string {
	return slices.DeleteFunc(t.AllNodes(), func(node string) bool { return t.ServiceOf(node).Spared })
}

// nodesExcept returns all nodes but the given ones.
func (t Topology) nodesExcept(some []string) []string {
	return slices.DeleteFunc(t.AllNodes(), func(node string) bool { return slices.Contains(some, node) })
}

// checkServices checks what Topology.check does not check for all nodes alike.
func (t Topology) checkServices() error {
	for i, service := range t.Services {
		if err := checkName(service.Name); err != nil {
			return fmt.Errorf("service: %w", err)
		}
		if len(service.Nodes) == 0 {
			return fmt.Errorf("service %q has no nodes; expected at least one", service.Name)
		}
		if slices.ContainsFunc(t.Services[:i], func(earlier Service) bool { return earlier.Name == service.Name }) {
			return fmt.Errorf("duplicate service %q; expected unique names", service.Name)
		}
	}
	return nil
}

// group draws the nodes among which a fault chooses. Two times in three they are the store's, since that is what the
// run tests. Otherwise they are those of a service that is not spared and has at least minNodes nodes.
func (p *planner) group(minNodes int) []string {
	services := slices.DeleteFunc(slices.Clone(p.t.Services), func(s Service) bool {
		return s.Spared || len(s.Nodes) < minNodes
	})
	if len(services) == 0 || p.dice.below(3) > 0 {
		return p.t.Nodes
	}
	return oneOf(p.dice, services...).Nodes
}

// anyTarget draws a node of the store, or of a service that is not spared.
func (p *planner) anyTarget() string { return oneOf(p.dice, p.group(1)...) }

// smallerHalf draws one side of a partition. It has half of the store's nodes, but at least one, and half of those of
// each service that is not spared. Halves are rounded down, so the other side keeps every quorum that can be kept.
func (p *planner) smallerHalf() []string {
	half := p.dice.shuffled(p.t.Nodes)[:max(1, len(p.t.Nodes)/2)]
	for _, service := range p.t.Services {
		if !service.Spared {
			half = append(half, p.dice.shuffled(service.Nodes)[:len(service.Nodes)/2]...)
		}
	}
	return half
}

// cutLeaderFromService leaves the leader its peers and its clients, while it loses one service. A leader whose lease
// is kept there must then step down by itself.
func (p *planner) cutLeaderFromService(at, length time.Duration) {
	p.cut(at, length, Drop, []string{Leader}, oneOf(p.dice, p.t.Services...).Nodes)
}
