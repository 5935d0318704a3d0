package main

import (
	"context"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"pinyon/harness/adapter"
)

// deposedLeader has none of the messages that the new leader acknowledges.
type deposedLeader struct{ jetstream.Stream }

func (deposedLeader) GetMsg(context.Context, uint64, ...jetstream.GetMsgOpt) (*jetstream.RawStreamMsg, error) {
	return nil, jetstream.ErrMsgNotFound
}

// newLeader acknowledges each message with the next sequence number.
type newLeader struct {
	jetstream.JetStream
	published uint64
}

func (l *newLeader) Publish(context.Context, string, []byte, ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	l.published++
	return &jetstream.PubAck{Sequence: l.published}, nil
}

func TestADeposedLeaderCannotEndALogBeforeAnAcknowledgedRecord(t *testing.T) {
	leader := &newLeader{}
	c := &streamClient{client: client{store: &store{}}, js: leader, stream: deposedLeader{}}
	if r := c.Do(t.Context(), adapter.Op{F: "send", Key: "a", In: []byte("7")}); r.Error != "" {
		t.Fatal(r.Error)
	}
	for _, poll := range []struct {
		key, from string
		fails     bool
	}{{"b", "0", false}, {"a", "2", false}, {"a", "1", true}, {"a", "0", true}} {
		before := leader.published
		r := c.read(t.Context(), adapter.Op{F: "poll", Key: poll.key, In: []byte(poll.from)})
		if wroteMarker := leader.published > before; (r.Error != "") != poll.fails || wroteMarker != poll.fails {
			t.Errorf("a poll of %s from %s gave %+v; it wrote a marker: %v", poll.key, poll.from, r, wroteMarker)
		}
	}
}
