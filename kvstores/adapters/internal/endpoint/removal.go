package endpoint

import (
	"context"
	"errors"
	"fmt"
	"os"

	"pinyon/harness/adapter"
)

// ErrStillThere is the error about an endpoint that still shows what was removed.
var ErrStillThere = errors.New("the data is still there")

// ConfirmRemoval waits a few seconds until no endpoint shows the run's data, which has been removed at a primary.
// The function gone returns nil once the server at an address does not show the data.
//
// An endpoint that lags or is down gets only a warning. It will copy the removal when it catches up, and removing
// the data there by hand is the kind of write that stops replication.
func ConfirmRemoval(ctx context.Context, c adapter.Cluster, gone func(ctx context.Context, address string) error) {
	if len(c.Nodes) == 1 {
		return
	}
	// Each asks all nodes at once, and gives each the time answerWithin. A node's error is returned as its answer,
	// since Each would keep only the first of the errors.
	failures, _ := Each(ctx, c, func(ctx context.Context, address string) (error, error) {
		return adapter.Retry(ctx, func(ctx context.Context) error { return gone(ctx, address) }), nil
	})
	for i, failure := range failures {
		if failure != nil {
			fmt.Fprintf(os.Stderr, "pinyon: warning: the run's data was removed at the primary, "+
				"but %s did not confirm "+
				"that within %v (%.200q); check that it is replicating\n", c.Nodes[i], answerWithin, failure)
		}
	}
}
