package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/disk"
	"pinyon/internal/algo"
)

// This file defines how a kind of fault is applied to a node, taken back and verified. The nemesis treats all kinds
// alike, so a new kind needs only a nodeFault, and a line in nodeFaultOf or, for a fault of the disk, in diskFaults.

// nodeFault implements one kind of fault. Its functions handle one node, and run for all nodes of a step at once.
type nodeFault struct {
	// begin puts the fault in place.
	begin func(ctx context.Context, h *hit) error
	// end, if set, takes the fault back. It is also called after begin has failed, and after the run has ended.
	end func(ctx context.Context, h *hit) error
	// restarts says that after end, the nemesis starts the node if it is down.
	restarts bool
	// restarted, if set, is called when the node responds after such a start.
	restarted func(h *hit)
	// alone says that no other fault may be in place at the same time. Actions may still run.
	alone bool

	// probe, if set, reports whether the node behaves as it should with the fault in place, or else without the
	// fault. The fault is verified only if it does so before, during and after the step.
	probe func(ctx context.Context, h *hit, inPlace bool) bool
	// needsEffect says that the fault is verified only if it has set the effect of some hit.
	needsEffect bool
}

// hit is one fault at one node.
type hit struct {
	cluster *deployment
	step    *faultnet.Step
	node    string
	effect  string       // what the fault was seen to change, for the user; "" if nothing
	losses  []disk.Loss  // what a fault of the disk did to each file
	hook    interception // of a fault of system calls
}

// nodeFaultOf returns the implementation of a kind of fault.
func nodeFaultOf(kind faultnet.Kind) nodeFault {
	switch kind {
	case faultnet.Kill:
		return nodeFault{begin: killNode, restarts: true, probe: probeByPing}
	case faultnet.Pause:
		return nodeFault{begin: pauseNode, end: resumeNode, probe: probeByPing}
	case faultnet.Clock:
		return clockFault
	case faultnet.Replace:
		return replaceFault
	case faultnet.Upgrade:
		return upgradeFault
	}
	if fault, ok := diskFaults[kind]; ok {
		return fault
	}
	return nodeFault{begin: func(context.Context, *hit) error {
		return fmt.Errorf("fault %q does not apply to nodes", kind)
	}}
}

func killNode(_ context.Context, h *hit) error   { return h.cluster.Kill(h.node) }
func pauseNode(_ context.Context, h *hit) error  { return h.cluster.Pause(h.node) }
func resumeNode(_ context.Context, h *hit) error { return h.cluster.Resume(h.node) }

// probeByPing is the probe of a fault that keeps a node from responding.
func probeByPing(ctx context.Context, h *hit, inPlace bool) bool {
	link := faultnet.Link{From: cluster.Admin, To: h.node}
	if inPlace {
		return h.cluster.Ping(ctx, link, ProbeTimeout) != nil && ctx.Err() == nil
	}
	return h.cluster.Ping(ctx, link, healthyWithin) == nil
}

// injection is a step that is being carried out. The step names actual nodes and links.
type injection struct {
	*faultnet.Step
	nodeFault                 // the zero value for a fault of links
	hits      map[string]*hit // by node
}

func (c *deployment) newInjection(step *faultnet.Step) *injection {
	in := &injection{Step: step, hits: map[string]*hit{}}
	if len(step.Links) == 0 {
		in.nodeFault = nodeFaultOf(step.Kind)
	}
	for _, id := range step.Nodes {
		in.hits[id] = &hit{cluster: c, step: step, node: id}
	}
	return in
}

// onEachNode calls do for all the step's nodes, and returns any errors as nodeErrors. A nil do does nothing. The calls
// are made at once: a store whose nodes die one after the other has time to save what the last of them knows.
func (in *injection) onEachNode(ctx context.Context, do func(context.Context, *hit) error) error {
	if do == nil {
		return nil
	}
	errs := make([]error, len(in.Nodes))
	async.Each(in.Nodes, func(i int, id string) { errs[i] = do(ctx, in.hits[id]) })
	failed := nodeErrors{}
	for i, err := range errs {
		if err != nil {
			failed[in.Nodes[i]] = err
		}
	}
	if len(failed) == 0 {
		return nil
	}
	return failed
}

// effect joins the effects at the given nodes. It names each node if the step has several.
func (in *injection) effect(nodes []string) string {
	var effects []string
	for _, h := range algo.Map(nodes, func(id string) *hit { return in.hits[id] }) {
		switch {
		case h.effect == "":
		case len(in.Nodes) == 1:
			effects = append(effects, h.effect)
		default:
			effects = append(effects, h.node+": "+h.effect)
		}
	}
	return strings.Join(effects, "; ")
}

// withoutLostNodes returns the step without the nodes that are excused and down, since a fault can do nothing to them.
// It returns an error if the step had no other nodes.
func (c *deployment) withoutLostNodes(step faultnet.Step) (faultnet.Step, error) {
	left := slices.DeleteFunc(slices.Clone(step.Nodes), c.IsLost)
	if len(left) == 0 && len(step.Nodes) > 0 {
		return step, fmt.Errorf("%s has stayed down after %s", step.Nodes[0], c.Excused(step.Nodes[0]))
	}
	step.Nodes = left
	return step, nil
}
