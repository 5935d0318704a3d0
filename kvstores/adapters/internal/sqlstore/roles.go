package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file keeps writes away from the replicas of a store that was already running, since a write there can stop
// the user's replication. It chooses the writable nodes before the first write, and checks a node's role again on
// each new connection. follow.go does that for clients that follow failovers.

// assignRoles sets s.Writable and s.Server from what the servers have said of themselves; servers has an element for
// each node. It returns the other nodes, each with the level that is promised of its reads.
func (s *Store) assignRoles(nodes []string, servers []Server) (replicas map[string]string, err error) {
	var roles []endpoint.Role
	for _, server := range servers {
		if server.Database == "" {
			return nil, errors.New("the URL names no database; end it with /NAME")
		}
		roles = append(roles, server.Role)
	}
	if s.disposable {
		roles = endpoint.AsOneCluster(roles)
	}
	s.Writable, err = endpoint.Writable(nodes, roles, s.writableOption)
	if err != nil {
		return nil, err
	}
	s.rolesAtAttach = map[string]endpoint.Role{}
	s.Server = servers[slices.Index(nodes, s.Writable[0])]
	s.writers = 0
	var counted []string // the identities of the writable servers, since two nodes may be one server
	for i, server := range servers {
		s.rolesAtAttach[nodes[i]] = server.Role
		switch {
		case !slices.Contains(s.Writable, nodes[i]): // a replica needs none of these checks
		// A new table at this server would harm the user's replication.
		case server.Hazard != nil:
			return nil, server.Hazard
		case server.Database != s.Server.Database:
			return nil, fmt.Errorf("%w: %s and %s name different databases", endpoint.ErrApart, s.Writable[0], nodes[i])
		case server.Role.Server == "" || !slices.Contains(counted, server.Role.Server):
			counted = append(counted, server.Role.Server)
			s.writers++
		}
	}
	if s.disposable && s.writers > 1 && s.Server.Product != Unknown {
		// The manuals in the table of claims describe one server. Whatever joins several, such as an extension,
		// does not inherit their promises.
		s.Server.ClusterKind = cmp.Or(s.Server.ClusterKind, "a cluster of "+s.Server.Product)
	}
	// A set has many rows. Nodes that show their commits in different orders each have elements that the other lacks.
	setsMayDiverge := s.workload == "set" && !s.Server.CommitsInOneOrder
	if s.WritesAcrossCluster() && (!s.disposable || setsMayDiverge) {
		s.limitClusterWrites()
	}
	s.followFailovers(nodes)
	// The clients of a node that is not writable read at that node.
	s.ReadReplicas = true
	replicas = map[string]string{}
	for _, node := range nodes {
		if !slices.Contains(s.Writable, node) {
			replicas[node] = "timeline"
		}
	}
	if len(replicas) > 0 && s.workload == "bank" {
		return nil, errors.New(
			"the workload bank checks guarantees that hold only on a single server; give only the primary")
	}
	if s.WritesAcrossCluster() && s.workload == "bank" {
		return nil, fmt.Errorf("the workload bank needs snapshots that span nodes, which %s does not promise; "+
			"use --nodes 1, or another workload", s.Server.ClusterKind)
	}
	return replicas, nil
}

// limitClusterWrites writes at only one node of a cluster, unless the user has asked for more.
//
// Conflicting transactions at two nodes of Galera (seen with MariaDB 10.11) can leave the thread that
// applies the other node's commits waiting for a lock. Every commit in the cluster then waits too,
// including the application's.
func (s *Store) limitClusterWrites() {
	switch {
	case s.writableIsNamed() && s.transactional():
		fmt.Fprintf(os.Stderr, "pinyon: warning: conflicting writes at several nodes of %s can stall every commit "+
			"in the cluster, including your application's\n", s.Server.ClusterKind)
		return
	case s.transactional():
		fmt.Fprintf(os.Stderr, "pinyon: writing at only one node of %s, and treating the others as replicas; "+
			"on a test cluster, --option writable=all writes at every node\n", s.Server.ClusterKind)
	default:
		// Single statements are checked as linearizable, which such a cluster promises only of one node.
		fmt.Fprintf(os.Stderr, "pinyon: this workload writes at only one node of %s, "+
			"and treats the others as replicas\n",
			s.Server.ClusterKind)
	}
	s.Writable = s.Writable[:1]
	s.writers = 1
}

// writableIsNamed reports whether the user has said where to write. The default of the option writable, "detect",
// leaves that to the adapter.
func (s *Store) writableIsNamed() bool { return cmp.Or(s.writableOption, "detect") != "detect" }

// WritesAcrossCluster reports whether writes go to several nodes, each of which takes its own locks
// and applies the others' commits later.
func (s *Store) WritesAcrossCluster() bool { return s.Server.ClusterKind != "" && s.writers > 1 }

// dialForWriting returns a Dial for one node that also checks the node's role, and refuses a node that is a replica
// at that moment. A failover may have demoted the node, or its address may lead to a load balancer. A node that was
// not chosen for writing is accepted only if it seems to have become a primary.
func (s *Store) dialForWriting(node string, dial Dial) Dial {
	before, attached := s.rolesAtAttach[node]
	chosen := slices.Contains(s.Writable, node)
	if !attached || chosen && before.Replica { // Pinyon started the node, or the user insists on it
		return dial
	}
	return func(ctx context.Context, address string) (Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		server, err := s.Identify(ctx, conn)
		switch role := server.Role; {
		case err != nil:
		case role.FinishPromotion != "":
			err = errors.New(role.DoubtfulPromotion(node))
		case role.Replica:
			err = fmt.Errorf("%s is a replica now, so Pinyon does not write to it", node)
		case !chosen && (role.ReadOnly || role.Unreadable != nil || !before.Replica && role.Cluster == ""):
			err = fmt.Errorf("%s is not known to have become the primary", node)
		default:
			return conn, nil
		}
		conn.Close()
		return nil, err
	}
}
