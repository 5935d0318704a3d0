package endpoint

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// This file decides which endpoints of a running store may be written to. A write at a replica
// can stop its replication, and writes at unrelated servers look like lost data. So an adapter
// reads each endpoint's Role before its first write, and writes only where Writable allows.

// Role is an endpoint's place in its store, according to the server's replication state.
type Role struct {
	// Replica means that the server copies another, or is set up to. It may accept writes all the same.
	Replica bool
	// Stalled, if set, says why a replica receives no writes at present, as in "has stopped replicating".
	Stalled string
	// FinishPromotion is set for a replica that may as well be a primary, because its replication was stopped and it
	// accepts writes. It has the statements that would remove its settings as a replica.
	FinishPromotion string
	// ReadOnly means that the server is configured to refuse writes. Its absence proves nothing.
	ReadOnly bool
	// Unreadable, if set, says why the replication state is unknown, and names the missing privilege.
	Unreadable error

	// Server identifies the running server, so that two names for it are recognized. It may be empty.
	Server string
	// Cluster identifies a group of servers that share their data, and coordinate their writes.
	// It is empty if the server belongs to none.
	Cluster string
	// Origin, if set, is the same at a primary and at all of its replicas.
	Origin string
}

// DoubtfulPromotion says why Pinyon does not write to a node that has Role.FinishPromotion, and what to do about it.
func (r Role) DoubtfulPromotion(node string) string {
	return fmt.Sprintf("%s accepts writes but is still set up as a replica, so Pinyon cannot tell a promotion from a "+
		"pause, and a write could keep it from replicating again; if %[1]s is promoted for good, run %s there",
		node, r.FinishPromotion)
}

// ErrApart is the error about endpoints that do not share their data.
var ErrApart = errors.New("the endpoints belong to different stores")

// The values of the option writable, besides a list of nodes.
const (
	detectRoles = "detect"
	allWritable = "all"
)

// Writable returns the nodes that may be written to, in order. Roles has an element for each node.
// Option is the value of the option writable, by which the user overrides the decision, or "" if
// the store has no such option.
func Writable(nodes []string, roles []Role, option string) ([]string, error) {
	if err := checkOrigins(nodes, roles); err != nil {
		return nil, err
	}
	choose := detectWritable
	if option != "" && option != detectRoles {
		choose = namedWritable
	}
	writable, err := choose(nodes, roles, option)
	if err != nil {
		return nil, err
	}
	for i, role := range roles {
		if role.Stalled != "" && !slices.Contains(writable, nodes[i]) {
			return nil, fmt.Errorf("the replica %s %s, so it would show no write; wait until it replicates again, "+
				"or leave it out", nodes[i], role.Stalled)
		}
	}
	return writable, nil
}

// AsOneCluster returns the roles as they count for a store that Pinyon has started from a cluster file (see
// adapter.Config.Disposable). Such nodes are one cluster without further proof, so Writable chooses all of them but
// those that say that they are replicas or read-only. A server that does not know the statements which ask for its
// role counts as writable, since a write can harm nobody else's data.
func AsOneCluster(roles []Role) []Role {
	roles = slices.Clone(roles)
	for i := range roles {
		roles[i].Cluster = "the cluster that Pinyon started"
		roles[i].Origin = "" // the shards of one cluster have different origins
		roles[i].Unreadable = nil
	}
	return roles
}

// CheckOneStore is Writable for a store whose clients cannot do harm at a replica, because each server
// passes writes on to its leader or refuses them. It only refuses endpoints that may be unrelated.
// The roles of a disposable store count as AsOneCluster says.
func CheckOneStore(nodes []string, roles []Role, option string, disposable bool) error {
	if disposable {
		roles = AsOneCluster(roles)
	}
	if option == allWritable {
		return checkOrigins(nodes, roles)
	}
	if option != "" && option != detectRoles {
		return errors.New("--option writable: expected detect or all, since this store finds its leader itself")
	}
	// With "", the errors do not advise naming a primary, which this store's option cannot do.
	_, err := Writable(nodes, roles, "")
	if err != nil && option != "" && !errors.Is(err, ErrApart) {
		return fmt.Errorf("%w. If the endpoints are one cluster, --option writable=all overrides this check", err)
	}
	return err
}

// checkOrigins returns an error if two nodes have different values of Role.Origin, and so do not hold the same data.
func checkOrigins(nodes []string, roles []Role) error {
	first := slices.IndexFunc(roles, func(role Role) bool { return role.Origin != "" })
	for i, role := range roles {
		if role.Origin != "" && role.Origin != roles[first].Origin {
			return fmt.Errorf("%w: %s and %s are not copies of the same data; give one primary, or one shard's, "+
				"and its replicas", ErrApart, nodes[first], nodes[i])
		}
	}
	return nil
}

// detectWritable chooses the nodes that are known to be primaries. If there are several, they must be one server or
// one cluster. option serves only to word the advice in errors.
func detectWritable(nodes []string, roles []Role, option string) ([]string, error) {
	var writable []string
	var first Role // of the first writable node
	for i, role := range roles {
		switch {
		case role.Replica || role.ReadOnly:
			continue
		case role.Unreadable != nil:
			return nil, fmt.Errorf("cannot read the role of %s: %w%s", nodes[i], role.Unreadable,
				suggestOverride(option, nodes, roles))
		case writable == nil:
			first = role
		case !first.sharesWritesWith(role):
			return nil, fmt.Errorf("%s and %s both accept writes, and nothing shows that they are one cluster; "+
				"give only one of them%s", writable[0], nodes[i], suggestOverride(option, nodes, roles))
		}
		writable = append(writable, nodes[i])
	}
	if writable != nil {
		return writable, nil
	}
	return nil, noPrimary(nodes, roles, option)
}

// sharesWritesWith reports whether two nodes are the same server, or belong to the same cluster.
func (r Role) sharesWritesWith(other Role) bool {
	return r.Server != "" && r.Server == other.Server || r.Cluster != "" && r.Cluster == other.Cluster
}

// suggestOverride returns the end of an error message, which says how to override the check with the option
// writable. It returns "" if the store has no such option.
func suggestOverride(option string, nodes []string, roles []Role) string {
	switch {
	case option == "":
		return ""
	case len(nodes) == 1:
		return ". If you know that it is no replica, --option writable=n1 overrides this check"
	case slices.ContainsFunc(roles, func(role Role) bool { return role.Replica || role.ReadOnly }):
		return ". To override this check, name the primary with --option writable=NODE, where n1 is the first endpoint"
	}
	return ". To override this check, name the primary with --option writable=NODE, where n1 is the first endpoint; " +
		"or, if the endpoints are one cluster without replicas, add --option writable=all"
}

// noPrimary returns the error for endpoints that are all replicas or read-only.
func noPrimary(nodes []string, roles []Role, option string) error {
	var clauses []string
	for i, role := range roles {
		if role.Replica {
			clauses = append(clauses, nodes[i]+" is a replica")
		} else {
			clauses = append(clauses, nodes[i]+" is read-only")
		}
	}
	advice := "give the URL of the primary too"
	if option != "" && !isLoneReplica(roles) &&
		slices.ContainsFunc(roles, func(role Role) bool { return !role.ReadOnly }) {
		// In circular replication, and after some failovers, the primary is set up as a replica too.
		advice += ". A write at a replica can stop its replication. Only if your application writes to it already, " +
			"name that endpoint, as in --option writable=n1"
	}
	for i, role := range roles {
		if role.FinishPromotion != "" {
			advice += ". " + role.DoubtfulPromotion(nodes[i])
		}
	}
	return fmt.Errorf("%s, and Pinyon writes only to a primary; %s", strings.Join(clauses, ", "), advice)
}

// isLoneReplica reports whether the only endpoint is a replica that is receiving writes. Its primary is elsewhere,
// and nothing suggests circular replication or a past failover, so no option allows a write there.
func isLoneReplica(roles []Role) bool {
	return len(roles) == 1 && roles[0].Replica && roles[0].Stalled == ""
}

// namedWritable chooses the nodes that the user has named in option. It refuses a known replica, unless that is the
// only node named and no other endpoint can be the primary, as in circular replication.
func namedWritable(nodes []string, roles []Role, option string) ([]string, error) {
	named := strings.Split(option, ",")
	if option == allWritable {
		named = nodes
	}
	for _, name := range named {
		if !slices.Contains(nodes, name) {
			return nil, fmt.Errorf("--option writable: unknown node %q; expected detect, all, or some of %s",
				name, strings.Join(nodes, ","))
		}
	}
	if isLoneReplica(roles) {
		return nil, fmt.Errorf("--option writable: %s is a replica, and a write there could stop its replication; "+
			"give the URL of the primary, or of every server if they replicate in a circle", nodes[0])
	}
	writable := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !slices.Contains(named, node) })

	// A node with an unreadable role may be the primary: without a privilege, MariaDB shows who is a running
	// replica, but not who is a primary.
	mayHavePrimary := slices.ContainsFunc(roles, func(role Role) bool { return !role.Replica && !role.ReadOnly })
	for i, role := range roles {
		if role.Replica && slices.Contains(writable, nodes[i]) && (len(writable) > 1 || mayHavePrimary) {
			return nil, fmt.Errorf("--option writable: %s is a replica, and a write there could stop its replication; "+
				"name only the primary", nodes[i])
		}
	}
	return writable, nil
}
