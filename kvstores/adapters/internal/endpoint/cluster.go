package endpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"pinyon/harness/adapter"
)

// This file has helpers for an adapter's work on a store that is already running: sending a request to all nodes or
// to any, and trying the user's permissions before the run.

// answerWithin is how long one node may take in Each and Any.
const answerWithin = 5 * time.Second

// Each calls ask with the address of every node at once. It returns the answers in the order of the nodes, and the
// error of the first node that had one.
func Each[T any](
	ctx context.Context, c adapter.Cluster, ask func(ctx context.Context, address string) (T, error),
) ([]T, error) {
	answers := make([]T, len(c.Nodes))
	errs := make([]error, len(c.Nodes))
	var wg sync.WaitGroup
	for i, node := range c.Nodes {
		wg.Go(func() {
			errs[i] = callAt(ctx, c, node, func(ctx context.Context, address string) (err error) {
				answers[i], err = ask(ctx, address)
				return err
			})
		})
	}
	wg.Wait()
	return answers, cmp.Or(errs...)
}

// Any tries the nodes in turn until one succeeds, and otherwise returns the first error.
func Any(ctx context.Context, c adapter.Cluster, try func(ctx context.Context, address string) error) (first error) {
	for _, node := range c.Nodes {
		err := callAt(ctx, c, node, try)
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

// callAt calls do with a node's address, under the time limit answerWithin. If there are several nodes, an error
// names the node.
func callAt(ctx context.Context, c adapter.Cluster, node string, do func(context.Context, string) error) error {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	err := do(ctx, c.Addr(node))
	if deadline, _ := ctx.Deadline(); err != nil && !time.Now().Before(deadline) {
		err = fmt.Errorf("no answer in time: %w", err)
	}
	if err != nil && len(c.Nodes) > 1 {
		err = fmt.Errorf("%s: %w", node, err)
	}
	return err
}

// Asking returns a function for Each. It connects to an address with dial, calls ask, and closes the connection.
func Asking[C io.Closer, T any](
	dial func(context.Context, string) (C, error), ask func(context.Context, C) (T, error),
) func(context.Context, string) (T, error) {
	return func(ctx context.Context, address string) (answer T, _ error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return answer, err
		}
		defer conn.Close()
		return ask(ctx, conn)
	}
}

// Doing is Asking for work that has no answer, as with Any.
func Doing[C io.Closer](
	dial func(context.Context, string) (C, error), do func(context.Context, C) error,
) func(context.Context, string) error {
	ask := Asking(dial, func(ctx context.Context, conn C) (any, error) { return nil, do(ctx, conn) })
	return func(ctx context.Context, address string) error {
		_, err := ask(ctx, address)
		return err
	}
}

// RemovingFirst returns the attachment with a Create that first calls Remove, while there is nothing to remove. A
// user who may not delete then gets an error before anything is written.
func RemovingFirst(a adapter.Attachment) adapter.Attachment {
	create := a.Create
	remove := a.Remove
	written := false
	a.Create = func(ctx context.Context) error {
		if err := remove(ctx); err != nil {
			return err
		}
		written = true
		return create(ctx)
	}
	a.Remove = func(ctx context.Context) error {
		if !written {
			return nil
		}
		return remove(ctx)
	}
	return a
}

// Try connects a client to the first node, puts a value under the key "ready", and gets it. It returns the first
// error, which shows a missing permission before the run starts.
func Try(
	ctx context.Context, connect func(context.Context, adapter.Session) (adapter.Client, error), c adapter.Cluster,
) error {
	// A session names the client's own node and that node's address. An operation has a name F, a Key and an input
	// In.
	client, err := connect(ctx, adapter.Session{Cluster: c, Node: c.Nodes[0], Address: c.Addr(c.Nodes[0])})
	if err != nil {
		return err
	}
	defer client.Close()
	for _, op := range []adapter.Op{{F: "put", Key: "ready", In: []byte("1")}, {F: "get", Key: "ready"}} {
		if r := client.Do(ctx, op); r.Error != "" {
			return errors.New(r.Error)
		}
	}
	return nil
}
