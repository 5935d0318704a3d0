package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/harness/adapter"
	"pinyon/internal/algo"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file attaches to a SQL server that is already running. It identifies each endpoint, creates the run's table
// at the primary, waits for the replicas to show it, and drops it at the end.

const dropSQL = `DROP TABLE IF EXISTS {t}`

// replicateWithin is how long a node may take to show a new table.
const replicateWithin = 7 * time.Second

// connectWithin is how long the cleanup waits for one of several nodes to answer.
const connectWithin = 10 * time.Second

// plainName matches a name that is safe to put into a statement without quoting.
var plainName = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

// Attach asks each endpoint what server it is, decides where to write, and sets the claim's level to what that
// server promises. It writes nothing. The result has the functions that create and drop the table.
func (s *Store) Attach(
	ctx context.Context, site adapter.Site, claim *adapter.Claim, dial Dial,
) (a adapter.Attachment, err error) {
	if !plainName.MatchString(site.Name) {
		return a, fmt.Errorf("invalid name %q for a table", site.Name)
	}
	servers, err := endpoint.Each(ctx, site.Cluster,
		func(ctx context.Context, address string) (server Server, err error) {
			err = withConn(ctx, dial, address, func(conn Conn) (err error) {
				server, err = s.Identify(ctx, conn)
				return err
			})
			return server, err
		})
	if err == nil {
		a.Replicas, err = s.assignRoles(site.Nodes, servers)
	}
	if err != nil {
		return a, err
	}
	if why := s.Server.RefusesSerializable; why != "" && s.isolation == "serializable" &&
		(s.transactional() || s.workload == "bank") {
		return a, fmt.Errorf("%s refuses writes at the isolation level serializable, because %s; "+
			"use --option isolation=repeatable-read", s.Writable[0], why)
	}
	s.Name = site.Name
	claim.LosesWrites = claim.LosesWrites || s.Server.LosesWrites
	s.setClaimedLevel(claim, len(a.Replicas) > 0)
	if s.disposable && s.WritesAcrossCluster() {
		fmt.Fprintf(os.Stderr, "pinyon: clients write at several nodes of %s, whose locks and snapshots cover "+
			"only one node each; the adapter claims %s\n", s.Server.ClusterKind, claim.Level)
	} else if s.Server.Product == Unknown {
		fmt.Fprintf(os.Stderr, "Pinyon does not know what the manual of %.80q promises. "+
			"It checks transactions only against the SQL standard, and single statements against linearizability.\n",
			s.Server.Version)
	}
	a.Touches = fmt.Sprintf("the table %s in the database %q", s.Name, s.Server.Database)
	a.Removal = s.SQL(dropSQL)
	if len(a.Replicas) > 0 {
		a.Removal = "on the primary only, " + a.Removal
	}
	allowsStaleReplicas := s.primaries != nil && cmp.Or(claim.Level, "linearizable") == "linearizable"
	a.Notice = func() string {
		notices := []string{s.Server.CrashRisk}
		if allowsStaleReplicas {
			notices = append(notices, s.promotionNotice())
		}
		return strings.Join(slices.DeleteFunc(notices, func(text string) bool { return text == "" }), "; ")
	}
	primary := site.Addr(s.Writable[0])
	tableMayExist := false
	// This refuses the connection if the node has become a replica.
	dialPrimary := s.dialForWriting(s.Writable[0], dial)
	a.Create = func(ctx context.Context) error {
		err := withConn(ctx, dialPrimary, primary, func(conn Conn) error { return s.create(ctx, conn, &tableMayExist) })
		if Refused(err) {
			return fmt.Errorf("%w; the user must be allowed to create, read, write and drop a table", err)
		} else if err != nil {
			return err
		}
		return s.Fill(ctx, site.Cluster, dial)
	}
	a.Remove = func(ctx context.Context) error {
		if !tableMayExist {
			return nil
		}
		return s.drop(ctx, site.Cluster, dial)
	}
	return a, nil
}

// drop removes the table at a node that is a primary at present, and waits for the other nodes to follow.
func (s *Store) drop(ctx context.Context, cluster adapter.Cluster, dial Dial) error {
	// After a failover, the primary is a node that was a replica.
	others := algo.Minus(cluster.Nodes, s.Writable)
	var failures []string
	for _, node := range slices.Concat(s.Writable, others) {
		err := s.dropAt(ctx, cluster, node, dial)
		if err == nil {
			endpoint.ConfirmRemoval(ctx, cluster, func(ctx context.Context, address string) error {
				return withConn(ctx, dial, address, func(conn Conn) error { return s.tableIsGone(ctx, conn) })
			})
			return nil
		}
		failures = append(failures, err.Error())
	}
	return errors.New(strings.Join(failures, "; "))
}

// dropAt removes the table at one node, unless that is a replica. Connecting has a short time limit, so that the
// next node is tried soon if this one is down. The DROP itself gets all the time that is left, since it waits for
// the table's locks.
func (s *Store) dropAt(ctx context.Context, cluster adapter.Cluster, node string, dial Dial) error {
	connecting := ctx
	if len(cluster.Nodes) > 1 {
		var cancel context.CancelFunc
		connecting, cancel = context.WithTimeout(ctx, connectWithin)
		defer cancel()
	}
	conn, err := s.dialForWriting(node, dial)(connecting, cluster.Addr(node))
	if err != nil {
		return err
	}
	defer conn.Close()
	return s.exec(ctx, conn, dropSQL)
}

// tableIsGone returns nil if the server says that the table does not exist.
func (s *Store) tableIsGone(ctx context.Context, conn Conn) error {
	err := s.exec(ctx, conn, `SELECT k FROM {t} LIMIT 0`)
	if NoSuchTable(err) {
		return nil
	}
	return cmp.Or(err, endpoint.ErrStillThere)
}

// create creates the table, and tries a write, a read and a delete, to find a missing privilege before the run. It
// sets *mayExist unless the server certainly has not created the table.
func (s *Store) create(ctx context.Context, conn Conn, mayExist *bool) error {
	// MySQL may let a user create a table but not drop it, so try a drop first. No table has this name yet.
	if err := s.exec(ctx, conn, dropSQL); err != nil {
		return err
	}
	err := s.exec(ctx, conn, s.Table)
	*mayExist = !Refused(err)
	if err != nil {
		return err
	}
	key := []byte("trial")
	return cmp.Or(s.exec(ctx, conn, s.Put, key, "0"), s.exec(ctx, conn, s.Get, key), s.exec(ctx, conn, deleteSQL, key))
}

// Fill gives the table the rows that the workload starts with, and waits until every node has them.
func (s *Store) Fill(ctx context.Context, cluster adapter.Cluster, dial Dial) error {
	count := 0
	if s.workload == "bank" {
		count = adapter.Accounts
	}
	primary := s.Writable[0]
	err := withConn(ctx, s.dialForWriting(primary, dial), cluster.Addr(primary), func(conn Conn) (err error) {
		for n := 0; n < count && err == nil; n++ {
			err = s.exec(ctx, conn, insertSQL, []byte(accountKey(n)), strconv.Itoa(adapter.OpeningBalance))
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, node := range cluster.Nodes {
		if err := s.awaitRows(ctx, dial, cluster.Addr(node), count); err != nil {
			advice := "all endpoints must serve one database"
			if !slices.Contains(s.Writable, node) {
				advice = "see that this replica is connected to " + s.Writable[0] +
					", and that its replay is neither paused nor delayed"
			}
			return fmt.Errorf("after %v, %s does not show the table that %s has: %w; %s", replicateWithin, node,
				s.Writable[0], err, advice)
		}
	}
	return nil
}

// awaitRows waits for up to replicateWithin until the table has count rows at an address.
func (s *Store) awaitRows(ctx context.Context, dial Dial, address string, count int) error {
	ctx, cancel := context.WithTimeout(ctx, replicateWithin)
	defer cancel()
	return adapter.Retry(ctx, func(ctx context.Context) error {
		return withConn(ctx, dial, address, func(conn Conn) error {
			rows, _, err := conn.Run(ctx, s.SQL(`SELECT k FROM {t}`))
			if err == nil && len(rows) != count {
				err = fmt.Errorf("it has %d rows, not %d", len(rows), count)
			}
			return err
		})
	})
}

// exec runs a statement, and ignores its rows.
func (s *Store) exec(ctx context.Context, conn Conn, statement string, args ...any) error {
	_, _, err := conn.Run(ctx, s.SQL(statement), args...)
	return err
}

// withConn opens a connection, calls use with it, and closes it.
func withConn(ctx context.Context, dial Dial, address string, use func(Conn) error) error {
	conn, err := dial(ctx, address)
	if err != nil {
		return err
	}
	defer conn.Close()
	return use(conn)
}
