package nemesis

// This file gives a store its recovery step (Store.Recover) whenever all faults have healed.
//
// The step and the faults exclude each other. A recovery step does what an operator would do once the network is
// whole again, such as forcing a quorum. During a partition that could cause a split brain, which Pinyon would then
// blame on the store.

import (
	"context"
	"fmt"
	"sync"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/phrase"
)

// recoveryRetryPause is the time between a failed attempt at the recovery step and the next.
const recoveryRetryPause = 250 * time.Millisecond

// recovery is the part of the nemesis's state that concerns the recovery step.
type recovery struct {
	// mutex guards the fields below. It is also held while the recovery step runs, so that no fault can begin.
	mutex       sync.Mutex
	faultsInUse int   // the faults that have begun and not ended
	failures    int   // how often the step did not succeed in time
	lastError   error // of the latest such failure
}

// faultBegins waits for a recovery step that is running, and counts a new fault. If ctx has ended by then, it returns
// false, and the fault must not be applied. Otherwise the caller must call faultEnded later.
func (n *Nemesis) faultBegins(ctx context.Context) bool {
	n.recovery.mutex.Lock()
	defer n.recovery.mutex.Unlock()
	if ctx.Err() != nil {
		return false
	}
	n.recovery.faultsInUse++
	return true
}

// faultEnded starts the recovery step in the background, if the store has one and no other fault is under way.
func (n *Nemesis) faultEnded() {
	n.recovery.mutex.Lock()
	n.recovery.faultsInUse--
	if n.cluster.store.Recover == nil || n.recovery.faultsInUse > 0 || n.cluster.IsFrozen() {
		n.recovery.mutex.Unlock()
		return
	}
	// The goroutine takes over the locked mutex, and holds it until the step is over.
	go func() {
		defer n.recovery.mutex.Unlock()
		if err := n.cluster.recoverStore(); err != nil {
			n.recovery.failures++
			n.recovery.lastError = err
		}
	}()
}

// recoverStore repeats the recovery step until it succeeds, for as long as the store may take to start.
func (c *deployment) recoverStore() error {
	ctx := c.WithRoutes(context.Background(), faultnet.Link{From: cluster.Admin})
	ctx, cancel := context.WithTimeout(ctx, c.StartLimit())
	defer cancel()
	go func() { // frozen nodes never recover, and the user is waiting to inspect them
		for async.Sleep(ctx, recoveryRetryPause) {
			if c.IsFrozen() {
				cancel()
			}
		}
	}()
	var reported error
	for {
		err := c.store.Recover(ctx, c.Addresses())
		if err == nil || c.IsFrozen() {
			return nil
		}
		if reported == nil || ctx.Err() == nil { // an attempt that was cut off says less than the one before it
			reported = err
		}
		if !async.Sleep(ctx, recoveryRetryPause) {
			return reported
		}
	}
}

// awaitRecovery returns when no recovery step is running.
func (n *Nemesis) awaitRecovery() { n.RecoveryNotices() }

// RecoveryNotices waits for a recovery step that is running, and tells the user of those that failed.
func (n *Nemesis) RecoveryNotices() []string {
	n.recovery.mutex.Lock()
	defer n.recovery.mutex.Unlock()
	if n.recovery.failures == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the recovery step did not succeed after %s; last error: %s",
		phrase.Count(n.recovery.failures, "fault"), phrase.OneLine(n.recovery.lastError.Error()))}
}

// restartNodes ends a fault by starting those of its nodes that are down. The fault counts as ended once they have all
// been started, even before they respond, because they may never respond without the recovery step.
func (n *Nemesis) restartNodes(ctx context.Context, in *injection) error {
	var launched, ended sync.WaitGroup
	launched.Add(len(in.Nodes))
	ended.Go(func() {
		launched.Wait()
		n.faultEnded()
	})
	defer ended.Wait()
	return in.onEachNode(ctx, func(ctx context.Context, h *hit) error {
		if n.cluster.IsUp(h.node) {
			launched.Done()
			return nil
		}
		// Restart calls launched.Done when it has started the node, or failed to, and then waits for the node to
		// respond.
		err := n.cluster.Restart(ctx, h.node, launched.Done)
		if err == nil && in.restarted != nil {
			in.restarted(h)
		}
		if why := n.cluster.Excused(h.node); err != nil && why != "" {
			n.Say("%s did not come back, which is allowed after %s", h.node, why)
			return nil
		}
		return err
	})
}
