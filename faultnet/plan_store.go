package faultnet

// This file plans the profiles that not every store supports or survives: actions, faults of the disk, and faults
// that wait for a trigger.

import (
	"fmt"
	"math"
	"slices"
	"time"

	"pinyon/internal/faultkind"
)

// storeProfile is a profile, with what it needs of a store.
type storeProfile struct {
	Profile
	minNodes                   int
	needsActions, needsMoments bool
	needsServices              bool
	plan                       func(*planner)
}

// storeProfiles is the registry of these profiles. A fault that may disable a node needs three nodes, so that a
// majority remains.
var storeProfiles = slices.Concat([]storeProfile{
	{
		Profile: Profile{
			Name: "maintenance",
			Doc:  "perform the store's maintenance actions, such as compaction, repeatedly",
		},
		needsActions: true,
		plan:         func(p *planner) { p.repeatActions(p.store.Actions...) },
	},
	{
		Profile:  Profile{Name: "replace", Doc: "remove a member, erase its data, and add it again"},
		minNodes: 3,
		plan:     repeated(longEpisodes, (*planner).replace),
	},
	{
		Profile: Profile{Name: "upgrade", Doc: "restart one node after another with the next --server"},
		plan:    (*planner).upgrade,
	},
	{
		Profile: Profile{
			Name: "lag",
			Doc:  "isolate a node for a long time, perhaps disturb it while it catches up, then restart it",
		},
		minNodes: 2,
		plan:     (*planner).lag,
	},
	{
		Profile: Profile{
			Name: "kill-on-action",
			Doc:  "kill a node, or sometimes all, just after it has begun a maintenance action",
		},
		needsActions: true,
		plan:         (*planner).killOnAction,
	},
	{
		Profile: Profile{
			Name: "kill-on-log",
			Doc:  "kill a node, or sometimes all, when its log shows an event that the store marks as critical",
		},
		needsMoments: true,
		plan:         repeated(longEpisodes, (*planner).killOnLog),
	},
	{
		Profile: Profile{
			Name: "kill-on-disk",
			Doc:  "kill a node, or sometimes all, in the middle of a write, fsync or rename",
		},
		plan: repeated(shortEpisodes, (*planner).killOnDisk),
	},
}, diskProfiles(), []storeProfile{
	{
		Profile: Profile{
			Name: "drift",
			Doc:  "make a node's clock run fast or slow; half of the time, also isolate the node",
		},
		plan: (*planner).drift,
	},
	{
		Profile: Profile{
			Name: "cut-service",
			Doc:  "cut the leader off from one service, while it still reaches all other nodes",
		},
		needsServices: true,
		plan:          repeated(steady, (*planner).cutLeaderFromService),
	},
	{
		Profile: Profile{
			Name: "strand-leader",
			Doc:  "try to make a node the leader, then isolate it with uncommitted writes while the others compact",
		},
		minNodes: 3,
		plan:     (*planner).strandLeader,
	},
	{
		Profile: Profile{
			Name: "return-leader",
			Doc:  "depose the leader in the middle of its work, then try to make it the leader again",
		},
		minNodes: 3,
		plan:     (*planner).returnLeader,
	},
	{
		Profile: Profile{
			Name: "interrupt-action",
			Doc:  "isolate or pause a node just after it has begun a maintenance action",
		},
		needsActions: true,
		plan:         repeated(longEpisodes, (*planner).interruptAction),
	},
	{
		Profile: Profile{
			Name: "slow-connection",
			Doc:  "delay one connection of a link while the others flow (needs a private network)",
		},
		minNodes: 2,
		plan:     repeated(steady, (*planner).slowConnection),
	},
	// Request.planSwarm plans these two, from the other profiles.
	{Profile: Profile{Name: Swarm, Doc: "let each seed choose a few of the faults that the store claims to survive"}},
	{Profile: Profile{Name: FirstSwarm, Doc: "swarm as earlier releases drew it, for seeds that were saved then"}},
})

// corruptions are the kinds of the profile corrupt, in turn. Every other one flips a bit, because that is the damage
// which a store is least likely to notice when it starts. The other kinds change the size or the age of a file.
var corruptions = []Kind{FlipBit, Truncate, FlipBit, DeleteFile, FlipBit, RollBack}

// StoreProfiles lists the profiles that depend on what a store declares or survives. Profiles lists the others.
func StoreProfiles() []Profile {
	return mapped(storeProfiles, func(p storeProfile) Profile { return p.Profile })
}

// diskProfiles returns the profiles of the faults of the disk, class by class: the one that mixes the kinds of a class,
// and then one for each kind whose definition asks for it.
func diskProfiles() (list []storeProfile) {
	// A later kind joins no mixture, since that would change the schedules of saved seeds.
	original := func(class faultkind.Class) []Kind {
		return kindsWhere(func(k Kind) bool { return k.in(class) && k.definition().IsOriginal() })
	}
	addEachKind := func(class faultkind.Class) {
		for _, d := range faultkind.Table {
			if d.Class == class && d.Profile != "" {
				list = append(list, diskProfile(d.Name, d.Profile, Kind(d.Name)))
			}
		}
	}
	addEachKind(faultkind.Power)
	list = append(list,
		diskProfile("slow-disk", "delay the writes or the fsyncs of a node", original(faultkind.SlowCalls)...))
	addEachKind(faultkind.SlowCalls)
	list = append(list, diskProfile("disk-error",
		"fail the writes or the fsyncs of a minority of the nodes", original(faultkind.FailedCalls)...))
	addEachKind(faultkind.FailedCalls)
	list = append(list, diskProfile("corrupt",
		"damage files on a minority of the nodes with flip-bit, truncate, delete-file and roll-back", corruptions...))
	addEachKind(faultkind.Damage)
	return list
}

// diskProfile returns a profile whose faults are of the given kinds, which must be of one class.
func diskProfile(name, doc string, kinds ...Kind) storeProfile {
	profile := storeProfile{Profile: Profile{Name: name, Doc: doc}}
	if kinds[0].MayDisable() {
		profile.minNodes = 3
	}
	switch {
	case kinds[0].CutsPower():
		profile.plan = func(p *planner) { p.cutPowerMidway(kinds[0]) }
	case kinds[0].DamagesFile():
		profile.plan = func(p *planner) { p.damage(kinds) }
	default:
		profile.plan = func(p *planner) { p.disturbCalls(kinds) }
	}
	return profile
}

// profileNamed returns the profile with this name from either registry. Any other name is taken for an action.
// An action of the store hides a profile of the same name, so that a new profile changes nobody's runs.
func (s Store) profileNamed(name string) storeProfile {
	action := storeProfile{plan: func(p *planner) { p.repeatActions(name) }}
	if slices.Contains(s.Actions, name) {
		return action
	}
	for _, p := range profiles {
		if p.Name == name {
			return storeProfile{Profile: p.Profile, minNodes: p.nodes, plan: p.plan}
		}
	}
	for _, p := range storeProfiles {
		if p.Name == name {
			return p
		}
	}
	return action
}

// suits returns why the profile cannot be planned for a store, or nil.
func (p storeProfile) suits(store Store, t Topology) error {
	// A profile that asks for two nodes needs only a link, whose other end may be a service.
	tooFew := len(t.Nodes) < p.minNodes && !(p.minNodes == 2 && t.hasPeers())
	switch {
	case tooFew && len(t.Nodes) == 1:
		return fmt.Errorf("1 node; expected at least %d", p.minNodes)
	case tooFew:
		return fmt.Errorf("%d nodes; expected at least %d", len(t.Nodes), p.minNodes)
	case p.needsActions && len(store.Actions) == 0:
		return fmt.Errorf("%w actions", ErrNeedsStore)
	case p.needsMoments && len(store.Moments) == 0:
		return fmt.Errorf("%w moments in its log", ErrNeedsStore)
	case p.needsServices && len(t.Services) == 0:
		return fmt.Errorf("%w services", ErrNeedsStore)
	}
	return nil
}

// These rhythms are for episodes, each of which has several steps, or a wait for a trigger and then a fault.
var (
	shortEpisodes = rhythm{fault: [2]int{100, 150}, pause: [2]int{60, 120}, failovers: [2]int{0, 150}}
	longEpisodes  = rhythm{fault: [2]int{220, 300}, pause: [2]int{40, 80}, failovers: [2]int{150, 50}}
)

// percent returns so many hundredths of d, but at least a millisecond.
func percent(d time.Duration, hundredths int) time.Duration {
	return max(ms, (d / 100 * time.Duration(hundredths)).Truncate(ms))
}

// oneOf draws an element of a list that is not empty.
func oneOf[T any](d *dice, list ...T) T { return list[d.below(len(list))] }

// random draws a value for Step.Random.
func (p *planner) random() int64 { return int64(p.dice.below(math.MaxInt32)) }

// minorityNode draws one of the nodes that faults may disable. They do not depend on the seed, so that they are the
// same in all parts of a plan, and in all rounds of a continuous run. There must be at least three nodes.
func (p *planner) minorityNode() string {
	n := len(p.t.Nodes)
	return oneOf(p.dice, p.t.Nodes[n-(n-1)/2:]...)
}

// act adds one action.
func (p *planner) act(at time.Duration, name, node string, trigger Trigger) {
	p.add(Step{At: at, For: ms, Kind: Action, Name: name, Nodes: []string{node}, Random: p.random(), Trigger: trigger})
}

// actInTurn spreads the actions over a span of time, in a random order.
func (p *planner) actInTurn(at, length time.Duration, node string, names []string) {
	for i, name := range p.dice.shuffled(names) {
		p.act(at+(length*time.Duration(i)/time.Duration(len(names))).Truncate(ms), name, node, Trigger{})
	}
}

// repeatActions performs each action throughout the run, at random nodes. Each action draws its own pace, since some
// bugs need an action several times a second, and others need work to pile up in between.
func (p *planner) repeatActions(names ...string) {
	for _, name := range names {
		interval := oneOf(p.dice, [2]int{10, 30}, [2]int{30, 60}, [2]int{60, 150})
		for at := p.begin + p.draw(interval); at < p.end; at += p.draw(interval) {
			p.act(at, name, p.anyNode(), Trigger{})
		}
	}
}

func (p *planner) replace(at, length time.Duration) {
	// The rest of the episode is for the node to join and catch up.
	p.nodes(at, percent(length, 30), Replace, p.anyNode())
}

func (p *planner) upgrade() {
	order := p.dice.shuffled(p.t.Nodes)
	p.fill(outage, func(at, length time.Duration) {
		p.nodes(at, length, Upgrade, order[len(p.steps)%len(order)])
	})
}

// drift is like the profile clock, but the error of the clock grows instead of jumping.
func (p *planner) drift() {
	turn := p.dice.below(2)
	p.fill(steady, func(at, length time.Duration) {
		node := p.victim()
		if node == Leader && p.store.Leaderless {
			node = p.anyNode()
		}
		drift := oneOf(p.dice, -0.9, -0.5, -0.1, 0.1, 1, 3)
		p.add(Step{At: at, For: length, Kind: Clock, Nodes: []string{node}, Drift: drift})
		turn++
		if turn%2 == 0 && p.t.hasPeers() {
			p.links(at+percent(length, 10), percent(length, 85), Drop, Both, around(node))
		}
	})
}

// damage damages files, with each of the kinds in turn. The store's actions run at the node before the damage, so
// that it has snapshots which its log cannot replace. They run again afterwards, which may make the node read the
// file, or lead. That happens twice, since the node may not have rejoined at the first attempt.
func (p *planner) damage(kinds []Kind) {
	turn := p.dice.below(len(kinds))
	p.fill(longEpisodes, func(at, length time.Duration) {
		node := p.minorityNode()
		turn++
		p.actInTurn(at, percent(length, 20), node, p.store.Actions)
		p.add(Step{
			At:     at + percent(length, 30),
			For:    percent(length, 10),
			Kind:   kinds[turn%len(kinds)],
			Nodes:  []string{node},
			Random: p.random(),
		})
		p.actInTurn(at+percent(length, 70), percent(length, 25), node, p.store.Actions)
		p.actInTurn(min(at+percent(length, 120), p.end-percent(length, 5)), percent(length, 5), node, p.store.Actions)
	})
}

// disturbCalls delays or fails system calls, with each of the kinds in turn.
func (p *planner) disturbCalls(kinds []Kind) {
	turn := p.dice.below(len(kinds))
	p.fill(steady, func(at, length time.Duration) {
		turn++
		step := Step{At: at, For: length, Kind: kinds[turn%len(kinds)]}
		if step.Kind.failsDisk() {
			step.Nodes = []string{p.minorityNode()}
		} else {
			step.Nodes = []string{p.victim()}
		}
		if step.Kind.takes(faultkind.Delay) {
			step.Delay = p.dice.between(100*ms, time.Second, ms)
		}
		if step.Kind.takes(faultkind.Random) {
			step.Random = p.random()
		}
		p.add(step)
	})
}

// crashOn adds a fault that stops nodes on a trigger, whose Within it sets. The step ends within the given length.
func (p *planner) crashOn(at, length time.Duration, kind Kind, nodes []string, trigger Trigger) {
	step := Step{At: at, For: percent(length, 20), Kind: kind, Nodes: slices.Clone(nodes), Trigger: trigger}
	step.Trigger.After = min(trigger.After, percent(length, 25))
	step.Trigger.Within = length - step.For - step.Trigger.After
	if kind.takes(faultkind.Random) {
		step.Random = p.random()
	}
	p.add(step)
}

// killOn is crashOn for a kill of the node, or sometimes of all nodes. In a swarm, it may be a power failure.
func (p *planner) killOn(at, length time.Duration, node string, trigger Trigger) {
	nodes := []string{node}
	if p.dice.below(5) == 0 {
		nodes = p.t.Nodes
	}
	kind := Kill
	if len(p.powerKinds) > 0 && p.dice.below(3) == 0 {
		kind = oneOf(p.dice, p.powerKinds...)
	}
	p.crashOn(at, length, kind, nodes, trigger)
}

// cutPowerMidway cuts the power on an fsync or a write, since a careful store has nothing to tear at other times.
// Like the profile power, it alternates between all nodes and one.
func (p *planner) cutPowerMidway(kind Kind) {
	events := []Event{OnFsync, OnFsync, OnWrite} // some stores rarely sync
	p.fill(shortEpisodes, func(at, length time.Duration) {
		turn := len(p.steps)
		nodes := p.t.Nodes
		if turn%2 == 1 {
			nodes = []string{p.anyNode()}
		}
		p.crashOn(at, length, kind, nodes, Trigger{On: events[(turn+2)%len(events)], Count: 1 + p.dice.below(5)})
	})
}

// shortDelay draws a time of up to 300 ms. Each order of magnitude is likely, since the dangerous part of an action
// may take a millisecond or a hundred.
func (p *planner) shortDelay() time.Duration {
	return p.dice.between(0, oneOf(p.dice, 10*ms, 30*ms, 30*ms, 100*ms, 300*ms), ms)
}

func (p *planner) killOnAction() {
	var round []string // the actions that have not had their turn
	p.fill(shortEpisodes, func(at, length time.Duration) {
		if len(round) == 0 {
			round = p.dice.shuffled(p.store.Actions)
		}
		name, node := round[0], p.anyNode()
		round = round[1:]
		p.killOn(at, length, node, Trigger{On: OnAction, Match: name, After: p.shortDelay()})
		// On a slow machine, the trigger may not be ready for the first action.
		p.act(at+percent(length, 15), name, node, Trigger{})
		p.act(at+percent(length, 50), name, node, Trigger{})
	})
}

// killOnLog performs all actions while it waits, since it cannot know which of them leads to the moment.
func (p *planner) killOnLog(at, length time.Duration) {
	node := p.anyNode()
	moment := oneOf(p.dice, p.store.Moments...)
	p.killOn(at, length, node, Trigger{On: OnLog, Match: moment, After: oneOf(p.dice, 0, 0, 5*ms, 20*ms)})
	p.actInTurn(at+percent(length, 5), percent(length, 45), node, p.store.Actions)
}

// killOnDisk kills a node inside a system call. The call is held for the trigger's After, while the node's other
// threads go on, and may acknowledge what is not yet on the disk.
func (p *planner) killOnDisk(at, length time.Duration) {
	node := p.anyNode()
	trigger := Trigger{On: OnWrite, Count: 1 + p.dice.below(5), After: p.dice.between(5*ms, 100*ms, ms)}
	if len(p.steps) > 0 { // the first waits for a write, which is sure to come
		trigger.On = oneOf(p.dice, OnWrite, OnWrite, OnFsync, OnFsync, OnRename)
	}
	if trigger.On == OnRename {
		// Stores rename files mostly in maintenance.
		trigger.Count = 1
		p.actInTurn(at+percent(length, 10), percent(length, 40), node, p.store.Actions)
	} else if len(p.store.Files) > 0 {
		trigger.Match = oneOf(p.dice, append([]string{""}, p.store.Files...)...)
	}
	p.killOn(at, length, node, trigger)
}

// lag lets a node fall so far behind that it needs a snapshot. Its episodes are long, and fill the run.
func (p *planner) lag() {
	episodes := max(1, (p.end-p.begin)/(p.share(800)+Failovers*p.failover))
	length := ((p.end - p.begin) / episodes).Truncate(ms)
	for i := range episodes {
		p.lagOnce(p.begin+i*length, length)
	}
}

// lagOnce isolates a node, while the others may compact their logs. When the node catches up, the moments in its log
// trigger actions or a kill. Harm from those may show only after a restart, with which the episode ends.
func (p *planner) lagOnce(at, length time.Duration) {
	nodes := p.dice.shuffled(p.t.Nodes)
	behind, other := nodes[0], nodes[1%len(nodes)] // a single node can still fall behind a service
	p.links(at, percent(length, 45), Drop, Both, around(behind))
	// Most episodes go without, since a compaction also ends the watches that would have seen the node catch up.
	if p.dice.below(3) == 0 {
		p.actInTurn(at+percent(length, 25), percent(length, 15), other, p.someOf(p.store.Actions))
	}

	healing, window := at+percent(length, 42), percent(length, 30)
	moments := slices.Compact(slices.Sorted(slices.Values(p.store.Moments)))
	switch choice := p.dice.below(6); {
	case len(moments) == 0 || choice == 0: // the node catches up in peace
	case len(p.store.Actions) == 0 || choice == 1:
		trigger := Trigger{On: OnLog, Match: oneOf(p.dice, p.store.Moments...), After: p.shortDelay()}
		p.crashOn(healing, window, Kill, []string{behind}, trigger)
	default:
		for _, name := range p.someOf(p.store.Actions) {
			for _, moment := range moments {
				p.act(healing, name, behind, Trigger{On: OnLog, Match: moment, Within: window})
			}
		}
	}
	p.nodes(at+percent(length, 82), percent(length, 4), Kill, behind)
}

// someOf draws each of the names with a probability of one half.
func (p *planner) someOf(names []string) (some []string) {
	for _, name := range names {
		if p.dice.below(2) == 0 {
			some = append(some, name)
		}
	}
	return some
}
