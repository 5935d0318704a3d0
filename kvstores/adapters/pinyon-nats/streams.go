package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinyon/harness/adapter"
)

// This file performs the operations of the workloads stream and queue. Both use a JetStream stream that is named and
// addressed like a bucket, so that it is opened and removed like one. Unlike a bucket, it keeps every message of a
// subject, or for a queue every unacknowledged one. The messages of a workload's key go to the subject KEY.log.

const (
	pollLimit = 50          // the most records that one poll returns
	ackWait   = time.Second // after this time, an unacknowledged element is delivered again
)

// usesStreams reports whether the workload is stream or queue.
func (s *store) usesStreams() bool { return s.Workload == "stream" || s.Workload == "queue" }

// subject returns the subject of a key in the bucket's stream.
func (s *store) subject(key string) string { return "$KV." + s.bucket + "." + key }

// createStream creates the stream. The wildcard ">" covers all keys.
func (s *store) createStream(ctx context.Context, js jetstream.JetStream) error {
	config := jetstream.StreamConfig{
		Name:              s.stream(),
		Subjects:          []string{s.subject(">")},
		Replicas:          s.replicas,
		MaxMsgsPerSubject: math.MaxInt32,
	}
	if s.Workload == "queue" {
		config.Retention = jetstream.WorkQueuePolicy
	}
	_, err := js.CreateStream(ctx, config)
	return err
}

// createConsumer creates the durable consumer from which a key's queue is read, unless that has been done. The
// consumer is deleted together with its stream.
func (s *store) createConsumer(ctx context.Context, js jetstream.JetStream, key string) error {
	s.creating.Lock()
	defer s.creating.Unlock()
	if slices.Contains(s.keysWithConsumer, key) {
		return nil
	}
	_, err := js.CreateOrUpdateConsumer(ctx, s.stream(), jetstream.ConsumerConfig{
		Durable:       key,
		FilterSubject: s.subject(key + ".log"),
		AckWait:       ackWait,
	})
	if err == nil {
		s.keysWithConsumer = append(s.keysWithConsumer, key)
	}
	return err
}

// lastSequences has, by key, the highest sequence number that has been noted.
type lastSequences struct {
	mu    sync.Mutex
	byKey map[string]uint64
}

func (l *lastSequences) raise(key string, sequence uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byKey == nil {
		l.byKey = map[string]uint64{}
	}
	l.byKey[key] = max(l.byKey[key], sequence)
}

// of returns 0 for a key of which nothing has been noted.
func (l *lastSequences) of(key string) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.byKey[key]
}

// streamClient is a client of the workload stream or queue.
type streamClient struct {
	client
	js           jetstream.JetStream
	stream       jetstream.Stream // nil until it is needed
	final        bool             // it makes the final reads
	lastDelivery *nats.Msg        // the message that the last dequeue received
}

// connectForWorkload opens a client of the type that the workload needs. The harness names the sessions of final
// reads "admin".
func (s *store) connectForWorkload(ctx context.Context, session adapter.Session) (adapter.Client, error) {
	c, err := s.connect(ctx, session)
	if err != nil || !s.usesStreams() {
		return c, err
	}
	js, err := jetstream.New(c.(client).conn)
	return &streamClient{client: c.(client), js: js, final: strings.HasPrefix(session.Name, "admin")}, err
}

func (c *streamClient) Do(ctx context.Context, op adapter.Op) (r adapter.Result) {
	switch op.F {
	case "send", "enqueue":
		sequence, err := c.publish(ctx, op.Key+".log", op.In)
		if err != nil {
			return adapter.Info(err)
		}
		r = adapter.OK(nil, nil)
		if op.F == "send" {
			c.store.acknowledged.raise(op.Key, sequence)
			r.Out = sequence
		}
	case "poll", "drain":
		r = c.read(ctx, op)
	case "dequeue":
		r = c.dequeue(ctx, op.Key)
	case "ack", "nack":
		r = c.acknowledge(ctx, op)
	default:
		r = c.client.Do(ctx, op)
	}
	if r.Error != "" && c.conn.IsClosed() {
		r.Outcome = "info" // so that Pinyon connects again
	}
	return r
}

// publish sends a message to a subject of the stream, and returns its sequence number.
func (c *streamClient) publish(ctx context.Context, key string, data []byte) (uint64, error) {
	ack, err := c.js.Publish(ctx, c.store.subject(key), data)
	c.store.presence.note(err, time.Now())
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}

// read performs a poll, which returns records from a sequence number on, or a drain, which lists what the queue
// still holds without removing it, and so can be repeated.
//
// A deposed leader may answer, and report the end too early. So when a final read gets to the end, it writes a
// marker there (to KEY.mark), and fails unless it then reads past the marker. So does a poll that finds nothing although
// a record was acknowledged, since it would show that record to be lost. A stream that has vanished has no more records.
func (c *streamClient) read(ctx context.Context, op adapter.Op) adapter.Result {
	// from is the next sequence number to read. marker is that of this read's marker, or 0 before it is written.
	var from, marker uint64
	_ = json.Unmarshal(op.In, &from) // a drain has no input
	isRecordDue := c.store.acknowledged.of(op.Key) >= max(from, 1)
	out := []any{}
	for op.F == "drain" || len(out) < pollLimit {
		m, err := c.next(ctx, op.Key, from)
		atEnd := errors.Is(err, jetstream.ErrMsgNotFound)
		vanished := c.store.presence.note(err, time.Now())
		needsMarker := c.final || isRecordDue && len(out) == 0
		switch {
		case vanished && c.final:
			return adapter.OK(out, nil)
		case err != nil && op.F == "poll" && len(out) > 0, atEnd && (!needsMarker || marker > 0 && from > marker):
			// A poll keeps what it has read before an error, and the end counts unless a marker is still due.
			return adapter.OK(out, nil)
		case atEnd && marker == 0:
			marker, err = c.publish(ctx, op.Key+".mark", nil)
		case err != nil: // reported below
		case strings.HasSuffix(m.Subject, ".mark"):
			from = m.Sequence + 1
		case op.F == "poll":
			from = m.Sequence + 1
			out = append(out, []any{m.Sequence, adapter.Value(m.Data)})
		default:
			from = m.Sequence + 1
			out = append(out, adapter.Value(m.Data))
		}
		if err != nil {
			return adapter.Fail(err)
		}
	}
	return adapter.OK(out, nil)
}

// next returns the first message of a key, record or marker, whose sequence number is at least from.
func (c *streamClient) next(ctx context.Context, key string, from uint64) (_ *jetstream.RawStreamMsg, err error) {
	if c.stream == nil {
		c.stream, err = c.js.Stream(ctx, c.store.stream())
		if err != nil {
			return nil, err
		}
	}
	return c.stream.GetMsg(ctx, max(from, 1), jetstream.WithGetMsgSubject(c.store.subject(key+".*")))
}

// dequeue pulls one message from the key's consumer; the status 404 means that the queue is empty. It sends the
// request itself, because the library's FetchNoWait would report a timeout as an empty queue.
func (c *streamClient) dequeue(ctx context.Context, key string) adapter.Result {
	if err := c.store.createConsumer(ctx, c.js, key); err != nil {
		return adapter.Fail(err)
	}
	inbox, err := c.conn.SubscribeSync(c.conn.NewInbox())
	if err != nil {
		return adapter.Fail(err)
	}
	defer inbox.Unsubscribe()
	if err = c.conn.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+c.store.stream()+"."+key, inbox.Subject,
		[]byte(`{"batch":1,"no_wait":true}`)); err == nil {
		c.lastDelivery, err = inbox.NextMsgWithContext(ctx)
	}
	if err != nil {
		return adapter.Info(err)
	}
	if status := c.lastDelivery.Header.Get("Status"); status != "" && status != "404" {
		return adapter.Fail(fmt.Errorf("status %s: %s", status, c.lastDelivery.Header.Get("Description")))
	}
	return adapter.OK(adapter.Value(c.lastDelivery.Data), nil)
}

// acknowledge sends an ack or a nack for the last delivery, and waits until the server has confirmed it.
func (c *streamClient) acknowledge(ctx context.Context, op adapter.Op) adapter.Result {
	if c.lastDelivery == nil || string(c.lastDelivery.Data) != string(op.In) {
		return adapter.Fail(errors.New("not the last element that this client received"))
	}
	if _, err := c.conn.RequestWithContext(ctx, c.lastDelivery.Reply,
		[]byte(map[string]string{"ack": "+ACK", "nack": "-NAK"}[op.F])); err != nil {
		return adapter.Info(err)
	}
	return adapter.OK(nil, nil)
}
