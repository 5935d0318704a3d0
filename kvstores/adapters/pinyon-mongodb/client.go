package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/route"
)

// This file is the client. It finds the primary, and performs gets, puts, compare-and-sets and deletes on documents,
// with the read and write concerns that the user chose.

// dial connects to one member, without retries. It turns off the driver's discovery of other members, which would
// use their advertised addresses, where partitions do not affect clients.
func dial(ctx context.Context, address string) (*mongo.Client, error) {
	e, err := parse(address)
	if err != nil {
		return nil, err
	}
	// A failed heartbeat cancels the ping below, for which the driver would otherwise wait out a dead member.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	conn, err := mongo.Connect(loginOptions(e).SetDirect(true).SetMaxAdaptiveRetries(0).
		SetRetryReads(false).SetRetryWrites(false).SetServerMonitoringMode(options.ServerMonitoringModePoll).
		SetServerMonitor(&event.ServerMonitor{
			ServerHeartbeatFailed: func(e *event.ServerHeartbeatFailedEvent) { cancel(e.Failure) },
		}))
	if err != nil {
		return nil, err
	}
	if err := conn.Ping(ctx, nil); err != nil {
		hangUp(conn)
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	return conn, nil
}

// hangUp closes a connection in the background, since the driver first says goodbye to a server that may be
// unreachable.
func hangUp(conn *mongo.Client) {
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		conn.Disconnect(ctx)
	}()
}

// client performs one operation at a time.
type client struct {
	route.Conns[*mongo.Client]
	store      *store
	concerns   *options.CollectionOptionsBuilder // the read and write concerns
	localReads bool                              // gets go to the client's own node, even a secondary
	// confirmPrimary is set if a get must first check that its node is still the primary, since a secondary would
	// serve it too.
	confirmPrimary bool
	primary        string // the node taken for the primary; "": it must be found first
}

func (s *store) connect(_ context.Context, session adapter.Session) (adapter.Client, error) {
	return s.newClient(session), nil
}

// newClient returns a client, which connects when it first needs a node.
func (s *store) newClient(session adapter.Session) *client {
	c := &client{store: s, localReads: s.Options["reads"] == "secondary"}
	c.Session = session
	c.Dial = dial
	c.HangUp = hangUp
	read := &readconcern.ReadConcern{Level: s.Options["read-concern"]}
	write := writeconcern.Majority()
	if c.localReads && read.Level == "linearizable" { // which a secondary rejects
		read = readconcern.Majority()
	}
	// A server without a replica set has no choice of read concerns.
	if s.standalone {
		read = readconcern.Local()
	}
	if s.Options["write-concern"] == "1" {
		write = writeconcern.W1()
	}
	c.confirmPrimary = !c.localReads && read.Level != "linearizable"
	c.concerns = options.Collection().SetReadConcern(read).SetWriteConcern(write)
	return c
}

// connFor returns the connection on which to perform the operation named f. The client's own member says which
// member is the primary.
func (c *client) connFor(ctx context.Context, f string) (*mongo.Client, error) {
	if f == "get" && c.localReads {
		return c.To(ctx, c.Node)
	}
	if c.primary == "" {
		conn, err := c.To(ctx, c.Node)
		if err != nil {
			return nil, err
		}
		r, err := hello(ctx, conn)
		switch {
		case r.Writable:
			c.primary = c.Node
		case r.Primary == "":
			return nil, cmp.Or(err, errors.New("no primary"))
		default:
			// Translate the primary's address into a node. NodeAt knows the servers that Pinyon started, and
			// store.nodes those that were already running.
			c.primary = cmp.Or(c.NodeAt(r.Primary), c.store.nodes[r.Primary])
			if c.primary == "" {
				return nil, fmt.Errorf("the primary, %s, is not among the endpoints", r.Primary)
			}
		}
	}
	return c.To(ctx, c.primary)
}

// document holds a value, as JSON, and the cluster time of its write.
type document struct {
	Value string
	Time  bson.Timestamp
}

func (d document) hints() adapter.Hints {
	return adapter.Hints{"cluster_time": [2]uint32{d.Time.T, d.Time.I}}
}

func (c *client) Do(ctx context.Context, op adapter.Op) (r adapter.Result) {
	conn, err := c.connFor(ctx, op.F)
	switch {
	case err != nil:
		r = adapter.Fail(err)
	case op.F == "get":
		r = c.get(ctx, conn, op.Key)
	default:
		r = c.write(ctx, conn, op)
	}
	if r.Error != "" && r.Error != errMismatch.Error() {
		c.primary = ""
	}
	return c.Served(r)
}

func (c *client) collection(conn *mongo.Client) *mongo.Collection {
	return conn.Database(c.store.database).Collection(c.store.collection, c.concerns)
}

// get reads a key. A missing document gives null.
func (c *client) get(ctx context.Context, conn *mongo.Client, key string) adapter.Result {
	if c.confirmPrimary {
		if r, err := hello(ctx, conn); !r.Writable {
			return adapter.Fail(cmp.Or(err, errors.New("not primary")))
		}
	}
	var d document
	if err := c.collection(conn).FindOne(ctx, bson.M{"_id": key}).Decode(&d); err != nil &&
		!errors.Is(err, mongo.ErrNoDocuments) {
		return adapter.Fail(err)
	}
	return adapter.OK(adapter.Value(d.Value), d.hints())
}

// errMismatch is the result of a compare-and-set that does not match. That is recorded as a failure, and not as a
// read of another value: it is not replicated, so a deposed primary can report it whatever the write concern. Its
// first word tells pinyon probe that the write lost a race.
var errMismatch = errors.New("conflict: the value does not match")

// write performs a put, cas or delete. A delete stores null instead of removing the document. A removal that found
// no document would not be replicated, and a read could not tell when a removal took effect.
func (c *client) write(ctx context.Context, conn *mongo.Client, op adapter.Op) adapter.Result {
	var out any
	filter := bson.M{"_id": op.Key}
	from := "null"
	to := cmp.Or(string(op.In), "null")
	if op.F == "cas" {
		from, to = op.Pair()
		filter["value"] = from
		// A cas that matches returns true. One from "null" matches a deleted value, or inserts the document.
		out = true
	}
	update := bson.M{"$set": bson.M{"value": to}, "$currentDate": bson.M{"time": bson.M{"$type": "timestamp"}}}
	updateOptions := options.FindOneAndUpdate().SetUpsert(from == "null").SetReturnDocument(options.After)
	var d document
	switch err := c.collection(conn).FindOneAndUpdate(ctx, filter, update, updateOptions).Decode(&d); {
	case errors.Is(err, mongo.ErrNoDocuments), mongo.IsDuplicateKeyError(err):
		return adapter.Fail(errMismatch)
	case err != nil:
		return adapter.Info(err)
	}
	return adapter.OK(out, d.hints())
}
