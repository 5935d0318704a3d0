package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/route"
)

// This file is the client that performs a workload's operations. It picks the node for each operation, turns the
// operation into statements, and has the helpers that begin and end transactions. Transactions of steps are in
// txn.go, and the workload bank in bank.go.

const deleteSQL = `DELETE FROM {t} WHERE k = $1`

// client performs one operation at a time. Its embedded Conns has the client's own node, Node, and opens a
// connection to any node with To.
type client struct {
	route.Conns[Conn]
	store *Store

	node           string // the node at which the operation in progress runs
	conn           Conn   // to that node
	atReplica      bool   // that node takes no writes
	inTransaction  bool   // conn has an open transaction
	valuesAreLists bool   // that transaction works on lists, and not on registers

	// These are used only if the client follows failovers; see follow.go.
	primary string               // the node that it takes for the primary, or will ask next
	checks  map[string]roleCheck // by node
}

// Client returns a client, which connects with dial when it first needs a node.
func (s *Store) Client(session adapter.Session, dial Dial) adapter.Client {
	c := &client{store: s, checks: map[string]roleCheck{}}
	c.Session = session
	c.HangUp = Conn.Close
	// To is only ever called for c.node.
	c.Dial = func(ctx context.Context, address string) (Conn, error) {
		delete(c.checks, c.node) // the server may have restarted in another role
		if s.primaries == nil && slices.Contains(s.Writable, c.node) {
			// dialForWriting also checks that the node has not become a replica.
			return s.dialForWriting(c.node, dial)(ctx, address)
		}
		return dial(ctx, address)
	}
	return c
}

// Do performs an operation. It runs at the client's own node, unless that is a replica: then it goes to the primary,
// except for a read if Store.ReadReplicas is set. An open transaction stays on its connection.
func (c *client) Do(ctx context.Context, op adapter.Op) adapter.Result {
	if !c.inTransaction {
		choose := c.chooseFixedNode
		if c.store.primaries != nil {
			choose = c.follow
		}
		// A set has many rows, and a replica may show their commits in another order than its primary.
		mayUseReplica := (op.F == "get" || op.F == "read") && c.store.workload != "set"
		if err := choose(ctx, mayUseReplica); err != nil {
			result := adapter.Fail(err)
			result.Never = errors.Is(err, adapter.ErrPermanent)
			return result
		}
	}
	return c.Served(c.dispatch(ctx, op))
}

// chooseFixedNode chooses the node and the connection for an operation, in a store whose writable nodes never change.
func (c *client) chooseFixedNode(ctx context.Context, reads bool) (err error) {
	c.node = c.Node
	c.atReplica = !slices.Contains(c.store.Writable, c.node)
	if c.atReplica && !(reads && c.store.ReadReplicas) {
		c.node = c.store.Writable[0]
		c.atReplica = false
	}
	c.conn, err = c.To(ctx, c.node)
	return err
}

// dispatch performs an operation on the connection that Do has chosen.
func (c *client) dispatch(ctx context.Context, op adapter.Op) adapter.Result {
	switch workload := c.store.workload; {
	// These are the operations with which "pinyon probe" runs a transaction one statement at a time.
	case slices.Contains(probeOps, op.F):
		return c.doProbeOp(ctx, op)
	case c.inTransaction:
		return adapter.Fail(errors.New("a transaction is open"))
	case c.store.transactional():
		return c.transact(ctx, transaction{Isolation: c.store.isolation, Model: workload, Steps: op.In})
	case workload == "bank" && op.F == "transfer":
		return c.transfer(ctx, op)
	case workload == "bank":
		return c.balances(ctx)
	case workload == "set" && op.F == "add":
		return c.write(ctx, c.store.Put, []byte(op.Key+"/"+string(op.In)), string(op.In))
	case workload == "set":
		return c.elements(ctx, op.Key)
	case op.F == "get":
		return c.get(ctx, op.Key)
	case op.F == "put":
		return c.write(ctx, c.store.Put, []byte(op.Key), string(op.In))
	case op.F == "delete":
		return c.write(ctx, deleteSQL, []byte(op.Key))
	case op.F == "cas":
		return c.cas(ctx, op)
	}
	return adapter.Fail(fmt.Errorf("unknown operation %q", op.F))
}

// run sends a statement, and returns its rows and the number of rows that it matched. After an error it makes sure
// that no transaction is open, by a rollback or by closing the connection: MySQL would keep the transaction, and
// commit it with the next one.
func (c *client) run(ctx context.Context, statement string, args ...any) ([]Row, int64, error) {
	rows, matched, err := c.conn.Run(ctx, c.store.SQL(statement), args...)
	if err != nil {
		c.inTransaction = false
		if !Refused(err) || failed(c.conn.Run(ctx, "ROLLBACK")) {
			c.Drop(c.node)
		}
	}
	return rows, matched, err
}

// failed reports whether the results of Conn.Run include an error.
func failed(_ []Row, _ int64, err error) bool { return err != nil }

// firstRow returns the first row, or an empty one.
func firstRow(rows []Row) Row {
	if len(rows) == 0 {
		return nil
	}
	return rows[0]
}

// hints returns the integer columns of the first row, as hints.
func hints(rows []Row) adapter.Hints {
	h := adapter.Hints{}
	for column, value := range firstRow(rows) {
		if n, ok := value.(int64); ok {
			h[column] = n
		}
	}
	return h
}

func (c *client) get(ctx context.Context, key string) adapter.Result {
	rows, _, err := c.run(ctx, c.store.Get, []byte(key))
	if err != nil {
		return adapter.Fail(err)
	}
	return adapter.OK(adapter.Value(firstRow(rows).Text("v")), hints(rows))
}

// write runs a statement that commits by itself. After an error, commitError makes the outcome unknown, unless the
// server has certainly rolled the statement back.
func (c *client) write(ctx context.Context, statement string, args ...any) adapter.Result {
	rows, _, err := c.run(ctx, statement, args...)
	if err != nil {
		return commitError(err)
	}
	return adapter.OK(nil, hints(rows))
}

// cas performs a compare-and-set as one statement. An old value of null means that the key must be absent.
func (c *client) cas(ctx context.Context, op adapter.Op) adapter.Result {
	from, to := op.Pair()
	statement := c.store.Swap
	args := []any{[]byte(op.Key), to, from}
	if from == "null" {
		statement = c.store.Create
		args = args[:2]
	}
	rows, matched, err := c.run(ctx, statement, args...)
	if err != nil {
		return commitError(err)
	}
	return adapter.OK(matched > 0, hints(rows))
}

// elements reads a set, which has the row KEY/ELEMENT for each element.
func (c *client) elements(ctx context.Context, key string) adapter.Result {
	rows, err := c.scan(ctx, keyRange{Prefix: key + "/"})
	if err != nil {
		return adapter.Fail(err)
	}
	elements := make([]any, len(rows))
	for i, row := range rows {
		// A row of a scan is a key and its value.
		elements[i] = row[1]
	}
	return adapter.OK(elements, nil)
}

// begin starts a transaction at one of SQL's isolation levels.
func (c *client) begin(ctx context.Context, isolation string) error {
	if !slices.Contains(isolations, isolation) {
		return fmt.Errorf("unknown isolation level %q", isolation)
	}
	if isolation == "serializable" && c.atReplica {
		isolation = "repeatable-read" // a standby rejects serializable transactions
	}
	for _, statement := range c.store.Begin(strings.ToUpper(strings.ReplaceAll(isolation, "-", " "))) {
		if _, _, err := c.run(ctx, statement); err != nil {
			return err
		}
	}
	c.inTransaction = true
	return nil
}

// commit commits the transaction. It returns r if that succeeds.
func (c *client) commit(ctx context.Context, r adapter.Result) adapter.Result {
	if _, _, err := c.run(ctx, "COMMIT"); err != nil {
		return commitError(err)
	}
	c.inTransaction = false
	return r
}

// rollback ends the transaction, if one is open. If the rollback fails, run closes the connection.
func (c *client) rollback(ctx context.Context) {
	if c.inTransaction {
		_, _, _ = c.run(ctx, "ROLLBACK")
		c.inTransaction = false
	}
}

// atomically runs work in a transaction, and commits it unless work returns an error.
func (c *client) atomically(
	ctx context.Context, isolation string, work func() (adapter.Result, error),
) (r adapter.Result) {
	err := c.begin(ctx, isolation)
	// LimitLockWait, if the server needs one, is a statement that keeps a deadlock from stalling the transaction.
	if statement := c.store.Server.LimitLockWait; err == nil && statement != "" {
		_, _, err = c.run(ctx, statement)
	}
	if err == nil {
		r, err = work()
	}
	if err != nil {
		c.rollback(ctx)
		return adapter.Fail(err)
	}
	return c.commit(ctx, r)
}
