package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/phrase"
)

// This file performs the maintenance actions that a store declares, such as a compaction (Store.Actions).
//
// An action is the store's normal work, so it may overlap any fault and the recovery step, and there is nothing to
// take back. Actions may come many times a second. They therefore have no probes and print no progress, and are
// verified by the effect that the store reports.

// actWithin is the time limit of an action.
const actWithin = 10 * time.Second

// actionAt is an action at one node.
type actionAt struct{ action, node string }

// actionBoard knows the actions that are running, and tells triggers of those that start. The zero value is ready to
// use.
type actionBoard struct {
	running  sync.Map // its keys are of type actionAt
	watchers sync.Map // its keys are of type *func(actionAt)
}

// start reports false if the same action is still running at that node. Otherwise the caller must call finish.
func (b *actionBoard) start(a actionAt) bool {
	if _, busy := b.running.LoadOrStore(a, nil); busy {
		return false
	}
	for watcher := range b.watchers.Range {
		(*watcher.(*func(actionAt)))(a)
	}
	return true
}

func (b *actionBoard) finish(a actionAt) { b.running.Delete(a) }

// watch calls see, which must not block, at the start of each action until stop is called.
func (b *actionBoard) watch(see func(actionAt)) (stop func()) {
	b.watchers.Store(&see, nil)
	return func() { b.watchers.Delete(&see) }
}

// act carries out a step of the kind Action, and fills in its evidence. armed is as for awaitTrigger.
func (n *Nemesis) act(ctx context.Context, e *Evidence, armed func()) error {
	release, err := n.awaitTrigger(ctx, e, armed)
	if err != nil {
		return err
	}
	release() // the node cannot act while one of its system calls is held
	in := n.cluster.newInjection(&e.Step)
	from := n.Clock.Now()
	err = in.onEachNode(ctx, n.actOnNode)
	failed, _ := errors.AsType[nodeErrors](err)
	asked := slices.DeleteFunc(slices.Clone(e.Step.Nodes), func(id string) bool {
		_, skipped := errors.AsType[skippedAction](failed[id])
		return skipped
	})
	if len(asked) == 0 {
		return err
	}
	e.Applied = true
	e.From = from
	e.To = n.Clock.Now()
	e.Effect = in.effect(asked)
	e.Verified = e.Effect != ""
	// An action that failed may have been cut short by a fault, which makes it all the more worth a note.
	if e.Verified || err != nil {
		n.noteFault(e, faultnet.Step{Nodes: asked}, e.Effect, e.To)
	}
	return err
}

// skippedAction is why the store was not asked to perform an action.
type skippedAction struct{ error }

// actOnNode asks the store to perform an action at one node.
func (n *Nemesis) actOnNode(ctx context.Context, h *hit) (err error) {
	if h.step.Name == adapter.RemoveMember || h.step.Name == adapter.AddMember {
		return skippedAction{fmt.Errorf("the action %s can run only as part of the fault replace", h.step.Name)}
	}
	if !n.cluster.IsUp(h.node) {
		return skippedAction{fmt.Errorf("%s was down", h.node)}
	}
	at := actionAt{action: h.step.Name, node: h.node}
	// Without this rule, requests would pile up at a node that is paused or slow.
	if !n.actions.start(at) {
		return skippedAction{fmt.Errorf("an earlier %s was still running on %s", at.action, at.node)}
	}
	defer n.actions.finish(at)
	if !n.Disarm {
		h.effect, err = h.act(ctx, at.action, actWithin)
	}
	return err
}

// act asks the store once to perform an action at the node, over the admin's links.
func (h *hit) act(ctx context.Context, action string, limit time.Duration) (effect string, err error) {
	c := h.cluster
	if !c.store.hasAction(action) {
		return "", skippedAction{fmt.Errorf("%s has no action %s", c.store.Name, action)}
	}
	ctx, cancel := context.WithTimeout(c.WithRoutes(ctx, faultnet.Link{From: cluster.Admin}), limit)
	defer cancel()
	effect, err = c.store.Act(ctx, c.Addresses(), action, h.node, h.step.Random)
	if err != nil {
		return "", fmt.Errorf("%s on %s: %s", action, h.node, phrase.OneLine(err.Error()))
	}
	return phrase.OneLine(effect), nil
}
