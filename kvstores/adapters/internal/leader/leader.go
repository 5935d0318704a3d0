// Package leader finds the leader of a store whose nodes may be down or paused.
package leader

import (
	"context"
	"sync"
	"time"

	"pinyon/harness/adapter"
)

// ByTerm returns a function for Store.Leader that asks all nodes at once whether
// they lead. A deposed leader may still think so, so the highest term wins.
func ByTerm(ask func(ctx context.Context, address string) (term uint64, leads bool)) func(context.Context, adapter.Cluster) (string, error) {
	return func(ctx context.Context, c adapter.Cluster) (leader string, _ error) {
		ctx, cancel := context.WithTimeout(ctx, 400*time.Millisecond)
		defer cancel()
		var (
			asking  sync.WaitGroup
			mutex   sync.Mutex
			highest uint64
		)
		for _, node := range c.Nodes {
			asking.Go(func() {
				term, leads := ask(ctx, c.Addr(node))
				mutex.Lock()
				defer mutex.Unlock()
				if leads && term >= highest {
					leader, highest = node, term
				}
			})
		}
		asking.Wait()
		return leader, nil
	}
}
