package nemesis

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// ProbeTimeout is the time after which a probe counts as blocked.
const ProbeTimeout = 250 * time.Millisecond

const (
	healWithin = 5 * time.Second // how long a link or node may take to come back

	healthyWithin = time.Second // how long a probe may take without a fault
)

// TooLate is the Error of a step that the end of the run has kept from being applied.
const TooLate = "the run ended before the fault started"

// Nemesis carries out a schedule against a cluster and gathers the evidence.
type Nemesis struct {
	// OnAbsence, if set, is told which nodes a fault has just paused or cut off, if any, and when it is to end.
	OnAbsence func(nodes []string, back time.Time)

	Settings
	cluster *deployment

	mutex   sync.Mutex
	active  []*faultnet.Step       // the faults of links that are under way, in the order in which they began
	turns   map[string]*sync.Mutex // by node: held by the step that hits it
	healthy serviceStats           // what the nodes served before the first fault
	stops   map[string]int         // by node: how often a kill or a pause began or ended; odd during one
	entered int                    // the number of faults that have begun, without actions
	left    int                    // how many of them have ended

	due         atomic.Int64 // the steps that are under way, of those planned to end within the load
	dueTriggers atomic.Int64 // those of them that have a trigger
	anyVerified atomic.Bool  // some fault has been verified

	// gate is held by each fault while it is in place: for writing if it must be alone, and otherwise for reading.
	gate     sync.RWMutex
	actions  actionBoard
	recovery recovery
	counters faultCounters
}

// CarryOut carries out a schedule, and returns the evidence in the order of its steps. The error is that of one of
// the user's commands, after which no more faults start.
func (n *Nemesis) CarryOut(ctx context.Context, s *faultnet.Schedule) ([]Evidence, error) {
	defer n.awaitRecovery()
	builtIn := *s
	builtIn.Steps = slices.DeleteFunc(slices.Clone(s.Steps), runsCommand)
	commands := slices.DeleteFunc(slices.Clone(s.Steps), func(step faultnet.Step) bool { return !runsCommand(step) })
	// If there are only the user's own faults, they count as one, so the store recovers after the last of them.
	if len(builtIn.Steps) == 0 && len(commands) > 0 && n.faultBegins(ctx) {
		defer n.faultEnded()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan []Evidence)
	go func() { done <- n.run(ctx, &builtIn) }()
	ofCommands, err := n.runCommands(ctx, commands)
	if err != nil {
		cancel()
	}
	ofBuiltIn := <-done
	var list []Evidence
	for _, step := range s.Steps {
		rest := &ofBuiltIn
		if runsCommand(step) {
			rest = &ofCommands
		}
		list = append(list, (*rest)[0])
		*rest = (*rest)[1:]
	}
	return list, err
}

// run carries out every step at its time and returns the evidence, in the
// order of the schedule. When ctx ends, what is under way is taken back at
// once and the rest is not applied.
func (n *Nemesis) run(ctx context.Context, s *faultnet.Schedule) []Evidence {
	list := make([]Evidence, len(s.Steps))
	times := newTimetable(s.Steps)
	async.Each(s.Steps, func(i int, step faultnet.Step) {
		defer times.markEnded(i)
		list[i] = plannedEvidence(step)
		if !times.sleepUntil(ctx, step.At) {
			list[i].Error = TooLate
			return
		}
		if step.End() <= n.PlannedEnd {
			n.due.Add(1)
			defer n.due.Add(-1)
			if step.Triggered() {
				n.dueTriggers.Add(1)
				defer n.dueTriggers.Add(-1)
			}
		}
		if !times.awaitOthers(ctx, i) {
			list[i].Error = TooLate
			return
		}
		if err := n.step(ctx, &list[i], func() { times.markBegun(i) }); err != nil {
			list[i].Error = err.Error()
		}
		if list[i].Verified {
			n.anyVerified.Store(true)
		}
	})
	return list
}

// NeedsOvertime reports whether the load should go on past its planned end. On a slow machine, finding the leader and
// probing can take so long that even the first fault is late, and the run would test nothing. A step with a trigger
// gets its turn in any case, however late the earlier faults have made it.
func (n *Nemesis) NeedsOvertime() bool {
	return n.dueTriggers.Load() > 0 || n.due.Load() > 0 && !n.anyVerified.Load()
}

// awaitClosed waits until c is closed or ctx ends, but at most for limit.
func awaitClosed(ctx context.Context, c <-chan struct{}, limit time.Duration) {
	select {
	case <-c:
	case <-ctx.Done():
	case <-time.After(limit):
	}
}

// step carries out one built-in fault, and fills in its evidence. The error says why it was not applied, or why an
// action failed. It calls armed when it watches for the trigger, or when a fault without a trigger is in place.
func (n *Nemesis) step(ctx context.Context, e *Evidence, armed func()) (err error) {
	if !n.cluster.Traits().OwnsNodes { // such a schedule has been refused already; this is the last line of defence
		return errors.New("the store was not started by Pinyon")
	}
	if e.Step.NeedsLeader() {
		if e.Leader, e.LeaderAssumed, err = n.cluster.LeaderToHit(ctx); err != nil {
			return err
		}
	}
	e.Step = e.Step.Resolve(n.cluster.Topology, e.Leader)
	e.Hits = DescribeHits(e.Step)
	places := placesOf(e.Step)
	if len(places) == 0 {
		return errors.New("the fault affects nothing: it names no link and no node")
	}
	if e.Kind == faultnet.Action {
		return n.act(ctx, e, armed)
	}
	defer n.turn(e.Step.Nodes)()
	if e.Step, err = n.cluster.withoutLostNodes(e.Step); err != nil {
		return err
	}
	e.Hits = DescribeHits(e.Step)
	return n.inject(ctx, e, armed)
}

// inject applies a fault, holds it and takes it back, probing before, during and after. The error says why it did not
// try to apply the fault.
func (n *Nemesis) inject(ctx context.Context, e *Evidence, armed func()) error {
	step := e.Step
	in := n.cluster.newInjection(&step)
	places := placesOf(step)
	// Where the packets can be counted, links are not probed, so that only the store's own packets count.
	e.countsPackets = n.cluster.Traits().SeesPackets && len(step.Links) > 0
	if e.countsPackets || len(step.Links) == 0 && in.probe == nil {
		places = nil
	}
	stopsBefore := n.stopCounts()
	probes := n.before(ctx, in, places)
	release, err := n.awaitTrigger(ctx, e, armed)
	if err != nil {
		return err
	}
	defer release()
	if in.alone {
		release() // a replacement needs the node's cooperation
	}
	leave, ok := n.enter(ctx, in.alone)
	if !ok {
		return errors.New(TooLate)
	}
	if in.restarts || step.Kind == faultnet.Pause {
		n.countStops(step.Nodes)
		defer n.countStops(step.Nodes)
	}
	e.Probes, e.From = probes, n.Clock.Now()
	affectedBefore := n.cluster.AffectedPackets(step.Links)
	err = n.apply(ctx, in)
	release()
	if !step.Triggered() {
		armed()
	}
	missed, _ := errors.AsType[nodeErrors](err)
	e.Applied = err == nil
	if err == nil {
		n.Say("%s for %s%s", Narrate(step), step.For, narrateFiring(e.Fired))
		began := time.Now()
		if n.OnAbsence != nil {
			n.OnAbsence(absentNodes(n.cluster.Topology, step), began.Add(step.For))
		}
		e.Inside = n.counters.open(n.Clock.Now())
		n.during(ctx, in, places, e.Probes)
		async.Sleep(ctx, step.For-time.Since(began))
		n.counters.close(e.Inside)
	}
	// Everything is taken back, also after an error and when ctx has ended.
	undo := context.WithoutCancel(ctx)
	err = errors.Join(err, n.undo(undo, in))
	e.To = n.Clock.Now()
	leave()
	e.Packets = n.cluster.AffectedPackets(step.Links) - affectedBefore
	e.Effect = in.effect(step.Nodes)
	e.Disk = in.diskChanges(e.From)
	n.annotate(e, in, missed)
	n.after(undo, in, places, e.Probes, stopsBefore)
	if err != nil {
		e.Error = err.Error()
		n.Say("%s: %v", Narrate(step), err)
	}
	e.crashed = e.Applied && onlyCrashes(err)
	e.judge()
	return nil
}

// enter waits until a fault may begin: no recovery step runs, and no fault that must be alone is in place. If alone is
// set, it waits until no fault at all is in place. If ctx has ended by then, it returns false. Otherwise the caller
// must call both faultEnded and leave when the fault is over.
func (n *Nemesis) enter(ctx context.Context, alone bool) (leave func(), ok bool) {
	gate := n.gate.RLocker()
	if alone {
		gate = &n.gate
	}
	gate.Lock()
	if !n.faultBegins(ctx) {
		gate.Unlock()
		return nil, false
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.entered == 0 {
		n.healthy = n.counters.snapshot(n.Clock.Now())
	}
	n.entered++
	return func() {
		n.mutex.Lock()
		n.left++
		n.mutex.Unlock()
		gate.Unlock()
	}, true
}

// countStops counts the beginning or the end of a fault that keeps the nodes from responding.
func (n *Nemesis) countStops(nodes []string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for _, id := range nodes {
		n.stops[id]++
	}
}

// stopCounts returns a copy of n.stops.
func (n *Nemesis) stopCounts() map[string]int {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return maps.Clone(n.stops)
}

// wasStopped reports whether a fault has kept a node from responding at any time since stopCounts returned before.
func (n *Nemesis) wasStopped(id string, before map[string]int) bool {
	return before[id]%2 == 1 || n.stopCounts()[id] != before[id]
}

// annotate notes a finished fault in the history. Nodes that it missed are left
// out, and a killed node that did not restart gets a note without an end.
func (n *Nemesis) annotate(e *Evidence, in *injection, missed nodeErrors) {
	healed, down := faultnet.Step{Links: e.Step.Links}, faultnet.Step{}
	for _, id := range e.Step.Nodes {
		switch {
		case missed[id] != nil:
		case in.restarts && !n.cluster.IsUp(id):
			down.Nodes = append(down.Nodes, id)
		default:
			healed.Nodes = append(healed.Nodes, id)
		}
	}
	n.noteFault(e, healed, in.effect(healed.Nodes), e.To)
	n.noteFault(e, down, in.effect(down.Nodes), history.Never)
}

// noteFault notes in the history that the fault e hit the links or nodes of hit, if there are any, until the time to.
// Package anomaly reads these notes to explain a violation.
func (n *Nemesis) noteFault(e *Evidence, hit faultnet.Step, effect string, to int64) {
	if len(hit.Links)+len(hit.Nodes) == 0 {
		return
	}
	if e.Action != "" && effect != "" {
		// An action may print anything, such as a new key. Unlike faults.jsonl, a history is not a private file.
		effect = "see faults.jsonl"
	}
	detail := history.String(DescribeHits(hit))
	if e.Action != "" || effect != "" {
		// Strings always encode, and JSON always parses.
		text, _ := json.Marshal(struct {
			Action string   `json:"action,omitempty"`
			Nodes  []string `json:"nodes"`
			Effect string   `json:"effect"`
		}{Action: e.Action, Nodes: hit.Nodes, Effect: effect})
		detail, _ = history.ParseValue(string(text))
	}
	n.Note(history.Note{Name: string(e.Kind), From: e.From, To: to, Detail: detail})
}

// place is a link or a node that a fault hits; of a node, the admin's link.
type place struct {
	name string
	link faultnet.Link
	node string // "" for a link
}

func placesOf(s faultnet.Step) []place {
	if len(s.Links) > 0 {
		return algo.Map(s.Links, func(l faultnet.Link) place { return place{name: l.String(), link: l} })
	}
	return algo.Map(s.Nodes, func(id string) place { return place{id, faultnet.Link{From: cluster.Admin, To: id}, id} })
}

// turn waits until no other step hits any of the nodes: on a slow machine a
// node may take longer to come back than the schedule gives it, and what kills
// it meanwhile would start it twice.
func (n *Nemesis) turn(nodes []string) (done func()) {
	var held []*sync.Mutex
	for _, id := range slices.Sorted(slices.Values(nodes)) { // in one order: no two wait for each other
		n.mutex.Lock()
		n.turns[id] = cmp.Or(n.turns[id], new(sync.Mutex))
		held = append(held, n.turns[id])
		n.mutex.Unlock()
		held[len(held)-1].Lock()
	}
	return func() {
		for _, m := range held {
			m.Unlock()
		}
	}
}

// before probes what is about to be hit. Whether the store used a link is
// looked up first, as the probes use it too.
func (n *Nemesis) before(ctx context.Context, in *injection, places []place) []Probe {
	probes := make([]Probe, len(places))
	used := n.cluster.Used()
	async.Each(places, func(i int, p place) {
		probes[i] = Probe{At: p.name, Busy: p.node != "" || used[p.link], Before: n.passes(ctx, in, p)}
		// Unless another fault explains the silence, the machine may just be slow.
		for retries := 2; retries > 0 && !probes[i].Before && n.isCalm(); retries-- {
			probes[i].Before = n.passes(ctx, in, p)
		}
	})
	return probes
}

// isCalm reports whether no fault is in place.
func (n *Nemesis) isCalm() bool {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return n.entered == n.left
}

func (n *Nemesis) during(ctx context.Context, in *injection, places []place, probes []Probe) {
	async.Each(places, func(i int, p place) {
		switch {
		case p.node != "":
			probes[i].During = in.probe(ctx, in.hits[p.node], true)
		case in.Kind == faultnet.Delay || in.Kind == faultnet.Throttle:
			probes[i].During = n.slow(ctx, in.Step, p)
		default:
			probes[i].During = n.cluster.Ping(ctx, p.link, ProbeTimeout) != nil && ctx.Err() == nil
		}
	})
}

// after waits for each place to come back, unless another fault has stopped the node at the end of a link.
func (n *Nemesis) after(ctx context.Context, in *injection, places []place, probes []Probe, stops map[string]int) {
	ctx, cancel := context.WithTimeout(ctx, healWithin)
	defer cancel()
	async.Each(places, func(i int, p place) {
		for ctx.Err() == nil && !probes[i].After && !n.cluster.IsFrozen() {
			if probes[i].Crashed = n.cluster.Crashed(p.link.To) || n.cluster.IsLost(p.link.To); probes[i].Crashed {
				return
			}
			probes[i].After = n.passes(ctx, in, p)
			probes[i].Overlapped = p.node == "" && n.wasStopped(p.link.To, stops)
			if probes[i].Overlapped {
				return
			}
			if !probes[i].After {
				async.Sleep(ctx, 20*time.Millisecond)
			}
		}
	})
}

// passes reports whether a place is as without the fault.
func (n *Nemesis) passes(ctx context.Context, in *injection, p place) bool {
	if p.node != "" {
		return in.probe(ctx, in.hits[p.node], false)
	}
	limit := healthyWithin
	if in.Kind == faultnet.Delay && in.Delay > 0 {
		limit = max(in.Delay*3/4, 5*time.Millisecond)
	}
	return n.cluster.Ping(ctx, p.link, limit) == nil
}

// slow reports whether an exchange takes about as long as the fault makes it.
func (n *Nemesis) slow(ctx context.Context, s *faultnet.Step, p place) bool {
	least := s.Delay * 3 / 4
	if s.Kind == faultnet.Throttle {
		least = time.Duration(50 * float64(time.Second) / float64(max(s.BytesPerSecond, 1))) // fifty bytes, less than any exchange
	}
	from := time.Now()
	_ = n.cluster.Ping(ctx, p.link, least+ProbeTimeout)
	return time.Since(from) >= least && ctx.Err() == nil
}

// apply puts a fault in place.
func (n *Nemesis) apply(ctx context.Context, in *injection) error {
	if n.Disarm {
		return nil
	}
	if len(in.Links) > 0 {
		return n.change(in.Links, func() { n.active = append(n.active, in.Step) })
	}
	return in.onEachNode(ctx, in.begin)
}

// nodeErrors holds the error of each node on which an action failed.
type nodeErrors map[string]error

func (e nodeErrors) Error() string {
	return phrase.Join(slices.Sorted(maps.Keys(e)), "\n", func(id string) string { return e[id].Error() })
}

// undo takes it back: at every link and node, whatever fails.
func (n *Nemesis) undo(ctx context.Context, in *injection) error {
	if n.Disarm {
		n.faultEnded()
		return nil
	}
	if len(in.Links) > 0 {
		defer n.faultEnded()
		return n.change(in.Links, func() {
			n.active = slices.DeleteFunc(n.active, func(a *faultnet.Step) bool { return a == in.Step })
		})
	}
	ending, cancel := context.WithTimeout(ctx, max(healWithin, n.cluster.store.Startup))
	defer cancel()
	err := in.onEachNode(ending, in.end)
	if !in.restarts {
		n.faultEnded()
		return err
	}
	return errors.Join(err, n.restartNodes(ctx, in))
}

// change alters which steps are under way and gives each way of each of the
// links the rule of the last step that hits it, or none. All are tried, whatever
// fails.
func (n *Nemesis) change(links []faultnet.Link, alter func()) (err error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	alter()
	for _, l := range links {
		there, back := n.rule(l, faultnet.Forward), n.rule(l, faultnet.Backward)
		if there == back {
			err = errors.Join(err, n.cluster.Links().Set(l, faultnet.Both, there))
			continue
		}
		err = errors.Join(err, n.cluster.Links().Set(l, faultnet.Forward, there), n.cluster.Links().Set(l, faultnet.Backward, back))
	}
	return err
}

// rule is what the steps under way ask of one way of a link.
func (n *Nemesis) rule(l faultnet.Link, w faultnet.Way) faultnet.Rule {
	for i := len(n.active) - 1; i >= 0; i-- {
		if s := n.active[i]; (s.Way == w || s.Way == faultnet.Both) && slices.Contains(s.Links, l) {
			return s.Rule()
		}
	}
	return faultnet.Rule{Kind: faultnet.Pass}
}

// DescribeHits says what a step hits.
func DescribeHits(s faultnet.Step) string {
	if runsCommand(s) {
		return s.Name
	}
	if len(s.Links) > 0 {
		return phrase.Join(s.Links, " ", faultnet.Link.String)
	}
	return fmt.Sprint(s.Nodes)
}

// onlyCrashes reports whether err consists only of crashes of nodes that were restarting.
func onlyCrashes(err error) bool {
	// nodeErrors maps each node on which an action failed to its error.
	nodes, _ := errors.AsType[nodeErrors](err)
	for _, err := range nodes {
		if _, ok := errors.AsType[cluster.CrashError](err); !ok {
			return false
		}
	}
	return len(nodes) > 0
}
