package sqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// This file has the package's central types: the connection and the Dialect that an adapter supplies, and the Store,
// which knows the table, the nodes and the level to claim.

// Conn is one session at a server.
type Conn interface {
	// Run sends a statement whose parameters are $1, $2, ... It returns the rows of a query,
	// and how many rows a write matched. An error that the server sent is a *Refusal.
	Run(ctx context.Context, sql string, args ...any) (rows []Row, matched int64, err error)
	Close()
}

// Row has a string or an int64 for each column that is not NULL.
type Row map[string]any

// Text returns a column that holds a string, or "".
func (r Row) Text(column string) string {
	text, _ := r[column].(string)
	return text
}

// Refusal is an error that the server sent, with its SQLSTATE code. Any other error means that the connection
// failed.
type Refusal struct{ State, Message string }

func (r *Refusal) Error() string { return fmt.Sprintf("%s (SQLSTATE %s)", r.Message, r.State) }

// Refused reports whether an error is one that the server sent.
func Refused(err error) bool {
	_, ok := errors.AsType[*Refusal](err)
	return ok
}

// NoSuchTable reports whether the server said that a table does not exist.
func NoSuchTable(err error) bool {
	r, ok := errors.AsType[*Refusal](err)
	return ok && (r.State == "42P01" || r.State == "42S02") // PostgreSQL's code, and MySQL's
}

// commitError returns the outcome of a statement that may have committed and ended in err. Only a serialization
// failure (40001) or a deadlock (40P01) proves that it did not commit.
func commitError(err error) adapter.Result {
	if r, ok := errors.AsType[*Refusal](err); ok && (r.State == "40001" || r.State == "40P01") {
		return adapter.Fail(err)
	}
	return adapter.Info(err)
}

// Dial opens a session at a node's address, which is HOST:PORT or a URL.
type Dial func(ctx context.Context, address string) (Conn, error)

// Dialect is what differs between servers. In its statements, {t} is the table, which has
// keys k in the order of their bytes, and values v of JSON text. Columns of integers that
// a statement returns become hints.
type Dialect struct {
	Table  string // creates it
	Get    string // returns the v of key $1
	Put    string // sets key $1 to $2
	Append string // adds a comma and $2 to key $1, or creates it
	Create string // creates key $1 with $2, or matches no row
	Swap   string // sets key $1 to $2 if it is $3

	// Begin returns the statements that start a transaction at a level such as "READ COMMITTED".
	Begin    func(level string) []string
	Identify func(context.Context, Conn) (Server, error) // asks a server what it is
}

// Server is what an endpoint says of itself.
type Server struct {
	Product  string // selects what is claimed of each isolation level; Unknown if the manual is not known
	Version  string // with the name of the product
	Database string
	Default  string // its default isolation level, in any spelling
	Role     endpoint.Role
	// ClusterKind names a cluster, such as Galera, whose nodes isolate only their own transactions. It may be empty.
	ClusterKind string
	// CommitsInOneOrder says that all nodes of that cluster show the commits in one order, even those of different rows.
	CommitsInOneOrder bool
	// RefusesSerializable, if set, says why no serializable transaction that writes can commit at this server.
	RefusesSerializable string
	// CrashRisk, if set, says what a crash can undo under the server's settings. LosesWrites says that this includes
	// acknowledged writes.
	CrashRisk   string
	LosesWrites bool
	// Hazard, if set, says why a new table at this server would harm the user's replication.
	Hazard error
	// LimitLockWait is a statement that keeps a deadlock from stalling the current transaction for long, or "".
	LimitLockWait string
}

// Store is a table, and the nodes that serve it.
type Store struct {
	Dialect
	Server Server // the first writable server
	Name   string // of the table
	// Writable are the nodes that accept writes at the start. Clients of other nodes write at the first.
	Writable []string
	// ReadReplicas lets the clients of those other nodes read at their own.
	ReadReplicas bool

	workload  string // its name, such as "bank"
	isolation string // one of isolations

	// If the store was already running:
	disposable bool // see adapter.Config.Disposable
	// writableOption is the user's option writable, which overrides the choice of the nodes to write to.
	writableOption string
	rolesAtAttach  map[string]endpoint.Role // each node's role before the first write
	writers        int                      // how many different servers the nodes in Writable are
	primaries      *primaries               // nil unless the clients follow failovers
}

// isolations are SQL's levels, from the weakest.
var isolations = []string{"read-uncommitted", "read-committed", "repeatable-read", "serializable"}

// Configure takes the user's workload and options, and sets the claim's level to what s.Server promises of them.
func (s *Store) Configure(c adapter.Config, claim *adapter.Claim) error {
	s.workload = cmp.Or(c.Workload, claim.Model)
	s.isolation = c.Options["isolation"]
	s.writableOption = c.Options["writable"]
	s.disposable = c.Disposable
	if s.workload == "bank" && s.isolation == "read-uncommitted" {
		return errors.New("the workload bank needs at least isolation=read-committed")
	}
	// No replicas are known yet; Attach sets the level again.
	s.setClaimedLevel(claim, false)
	return nil
}

// transactional reports whether the workload's operations are lists of steps.
func (s *Store) transactional() bool {
	return slices.Contains([]string{"list-append", "rw-register", "scans"}, s.workload)
}

// setClaimedLevel sets the level in claim, for a workload whose level depends on the isolation level. It weakens
// the level if there are replicas, or if writes go to several nodes of a cluster, each of which takes its own
// locks and applies the others' commits later (WritesAcrossCluster).
func (s *Store) setClaimedLevel(claim *adapter.Claim, replicas bool) {
	level := claimOf(s.Server.Product, s.isolation).Level
	switch {
	case s.workload == "bank" && !preventsLostUpdates(level):
		level = "snapshot-isolation" // transfers lock their rows instead
	case s.workload != "bank" && !s.transactional() && s.WritesAcrossCluster():
		level = "timeline" // all nodes order a key's writes alike, but a read may miss another node's latest
		if s.workload != "set" {
			s.offerOnlyGetAndPut(claim)
		}
	case s.workload != "bank" && !s.transactional():
		return // single statements keep the level that they have in the catalog
	case replicas && level != "read-uncommitted":
		level = "read-committed" // a replica may show commits in another order than its primary
	case s.WritesAcrossCluster() && level != "read-uncommitted":
		level = "read-committed" // locks and snapshots cover only one node
	}
	claim.Level = level
	// The claim's entry for this workload, if it has one, would override the level.
	if w := claim.Offered(s.workload); w != nil {
		w.Level = level
	}
}

// offerOnlyGetAndPut removes cas and delete from the claim. At a node that lags, either may match no row and write
// nothing, so the cluster never orders it among the other writes.
func (s *Store) offerOnlyGetAndPut(claim *adapter.Claim) {
	claim.Ops = []string{"get", "put"}
	claim.Mix = "get=50,put=50"
	if w := claim.Offered(s.workload); w != nil {
		w.Ops = claim.Ops
		w.Mix = claim.Mix
	}
}

// SQL returns a statement with the name of the table.
func (s *Store) SQL(statement string) string { return strings.ReplaceAll(statement, "{t}", s.Name) }
