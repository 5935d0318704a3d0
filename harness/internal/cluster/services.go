package cluster

// This file has what sets the nodes of a service apart from those of the store: when they start, and as whom they run.
// In all else they are nodes like any other.

import "slices"

// Service says how the nodes of one of the topology's services are run.
type Service struct {
	AfterNodes   bool // it starts after the store's nodes, and not before them
	Unprivileged bool // its server refuses to run as root
	AllowCrashes bool // its nodes may exit by themselves
}

// serviceOf returns the service to which a node belongs. ok is false for a node of the store.
func (c *Cluster) serviceOf(id string) (service Service, ok bool) {
	service, ok = c.store.Services[c.Topology.ServiceOf(id).Name]
	return service, ok
}

// Groups returns the nodes of the store and those of each service, in the order in which these groups start.
func (c *Cluster) Groups() [][]string {
	var before, after [][]string
	for _, service := range c.Topology.Services {
		if c.store.Services[service.Name].AfterNodes {
			after = append(after, service.Nodes)
		} else {
			before = append(before, service.Nodes)
		}
	}
	return slices.Concat(before, [][]string{c.Topology.Nodes}, after)
}

// MayCrash reports whether a node belongs to a service whose nodes may exit by themselves.
func (c *Cluster) MayCrash(id string) bool {
	service, _ := c.serviceOf(id)
	return service.AllowCrashes
}
