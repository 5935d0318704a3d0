package kvstores

import (
	"cmp"
	"context"
	"errors"
)

func kvforward() Store {
	return Store{
		Name: "kvforward",
		Doc: "the first node is a fixed leader; the others forward to it\n" +
			"Nothing is replicated, so the store is unavailable without its leader. A forwarded request that gets no response may have been applied; its outcome is info.",
		Model: "kv", Claim: "linearizable",
		New: func(c Config) (Node, error) {
			f := &forwardNode{circle: newCircle(c)}
			var err error
			if c.ID == f.leader() {
				f.book, err = openBook(c.Dir)
			}
			return f, err
		},
	}
}

type forwardNode struct {
	*circle
	book *book // the leader's
}

func (f *forwardNode) leader() string { return f.Nodes[0] }

func (f *forwardNode) Do(ctx context.Context, r Request) Reply {
	if why := Check(r); why != "" {
		return failed(why)
	}
	if f.ID == f.leader() {
		return f.book.do(r)
	}
	return forwarded(ctx, f.circle, f.leader(), r)
}

// forwarded is the leader's answer to r. Only a message that provably did not
// reach the leader fails: after any other error r may have been applied.
func forwarded(ctx context.Context, c *circle, leader string, r Request) Reply {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var reply Reply
	if err := c.Peers.Call(ctx, leader, "do", r, &reply); err != nil {
		return notForwarded(err)
	} else if reply.Outcome != OK && reply.Outcome != Fail && reply.Outcome != Info {
		return unknown("invalid response to forwarded request")
	}
	return reply
}

// notForwarded is the reply to a request whose way to the leader and back ended in err.
func notForwarded(err error) Reply {
	if errors.Is(err, errNotSent) {
		return failed("the leader cannot be reached")
	}
	return unknown("no response to forwarded request: " + reason(err))
}

func (f *forwardNode) Peer(_ context.Context, _, kind string, body []byte) ([]byte, error) {
	return servedIf(kind == "do", kind, body, func(r Request) (Reply, error) {
		if f.ID != f.leader() {
			return failed("not the leader"), nil
		}
		return f.book.do(r), nil
	})
}

func (f *forwardNode) Status() Status { return Status{Leader: f.leader(), Ready: true} }

func (f *forwardNode) Close() error {
	return errors.Join(f.circle.Close(), cmp.Or(f.book, &book{}).journal.close())
}
