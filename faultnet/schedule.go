package faultnet

import (
	"fmt"
	"math"
	"slices"
	"time"

	"pinyon/internal/faultkind"
)

// Leader and Every are names that only schedules know; no node or client may
// have them. Leader stands for the node that leads when a step begins. Every, in
// a link, stands for all other nodes, including those of services: "leader>*" are the links that the leader
// dials, "*>n2" those that lead to n2, "*>*" all between nodes.
const (
	Leader = "leader"
	Every  = "*"
)

// Topology says who there is: the nodes of a store, the clients, each of
// which dials one node, and any services.
type Topology struct {
	Nodes    []string
	Clients  []Client
	Services []Service
}

// Client is a client and the node that it dials.
type Client struct {
	Name string `json:"name"`
	Node string `json:"node"`
}

// Peers returns the links between nodes, in the order of AllNodes. There are none between spared nodes.
func (t Topology) Peers() []Link { return t.linksFrom(t.AllNodes(), t.AllNodes()) }

// linksFrom lists the links that exist from nodes of a to nodes of b.
func (t Topology) linksFrom(a, b []string) (links []Link) {
	for _, from := range a {
		for _, to := range b {
			if t.linked(from, to) {
				links = append(links, Link{from, to})
			}
		}
	}
	return links
}

// ClientLinks returns the links from clients to their nodes, in the order of
// Clients.
func (t Topology) ClientLinks() []Link {
	return mapped(t.Clients, func(c Client) Link { return Link{c.Name, c.Node} })
}

// check says what is wrong with t.
func (t Topology) check() error {
	if len(t.Nodes) == 0 {
		return fmt.Errorf("topology has no nodes; expected at least one")
	}
	if err := t.checkServices(); err != nil {
		return err
	}
	nodes := t.AllNodes()
	names := slices.Clone(nodes)
	for _, c := range t.Clients {
		names = append(names, c.Name)
		if !slices.Contains(nodes, c.Node) {
			return fmt.Errorf("client %q dials %q; expected one of the nodes %q", c.Name, c.Node, nodes)
		}
	}
	seen := map[string]bool{}
	for _, name := range names {
		if err := checkName(name); err != nil {
			return err
		}
		if name == Leader || name == Every {
			return fmt.Errorf("%q is reserved in schedules; expected another node or client name", name)
		}
		if seen[name] {
			return fmt.Errorf("duplicate node or client %q; expected unique names", name)
		}
		seen[name] = true
	}
	return nil
}

// Step is one fault: from At (since the start of the run) for as long as For,
// Kind holds on all of Links, or on all of Nodes, whichever it is a fault of.
// An action takes as long as the store needs for it, so its For is only an estimate.
type Step struct {
	At, For time.Duration
	Kind    Kind
	Way     Way // of a fault of links
	Links   []Link
	Nodes   []string
	Name    string // of command and action

	Delay, Jitter  time.Duration // of delay; Delay also of reorder, and of the faults that slow a disk
	BytesPerSecond int64         // of throttle
	Offset         time.Duration // of clock: added to the node's clock, either sign; 0 only with a Drift
	Probability    float64       // of loss, duplicate and reorder: see Rule
	Drift          float64       // of clock: the seconds that the node's clock gains each second; negative if it loses

	// File selects the files of a disk fault. It is a pattern as for path.Match, which is compared with the path inside
	// the node's data directory if it has a slash, and otherwise with the file's name. "" matches every file.
	File string
	// Random is a number from 0 to 2^31-1, from which the fault makes its choices, such as the bit to flip.
	Random  int64
	Trigger Trigger
}

// Label names the fault for counts and tables: its kind, or the name of its action.
func (s Step) Label() string {
	if s.Kind == Action {
		return s.Name
	}
	return string(s.Kind)
}

// Rule returns what a step on links asks of each of them.
func (s Step) Rule() Rule {
	return Rule{Kind: s.Kind, Delay: s.Delay, Jitter: s.Jitter, BytesPerSecond: s.BytesPerSecond, Probability: s.Probability}
}

// End is when the step ends. For a step with a trigger, it is the latest possible end.
func (s Step) End() time.Duration { return s.At + s.Trigger.Within + s.Trigger.After + s.For }

// NeedsLeader tells whether the step names the leader.
func (s Step) NeedsLeader() bool {
	return slices.Contains(s.Nodes, Leader) ||
		slices.ContainsFunc(s.Links, func(l Link) bool { return l.From == Leader || l.To == Leader })
}

// Resolve returns the step with the names Leader and Every replaced: by leader,
// and by all other nodes. Links from a node to itself fall away, repeated ones
// too. When leader is no node of t (nobody leads), what names it falls away; a
// step that is left without links and nodes does nothing.
func (s Step) Resolve(t Topology, leader string) Step {
	var leaders []string
	if slices.Contains(t.Nodes, leader) {
		leaders = []string{leader}
	}
	nodes, links := s.expand(t, leaders)
	s.Nodes = appendNew(nil, nodes...)
	s.Links = appendNew(nil, links...)
	return s
}

// expand returns the nodes and links of the step, perhaps with repeats, if Leader stands for each of leaders.
func (s Step) expand(t Topology, leaders []string) (nodes []string, links []Link) {
	stands := func(name string) []string {
		switch name {
		case Leader:
			return leaders
		case Every:
			return t.AllNodes()
		}
		return []string{name}
	}
	for _, name := range s.Nodes {
		nodes = append(nodes, stands(name)...)
	}
	for _, l := range s.Links {
		links = append(links, t.linksFrom(stands(l.From), stands(l.To))...)
	}
	return nodes, links
}

func appendNew[T comparable](list []T, elements ...T) []T {
	for _, x := range elements {
		if !slices.Contains(list, x) {
			list = append(list, x)
		}
	}
	return list
}

// Schedule is what happens to a topology during a run, and where it came from.
// Its steps are in the order of At. Steps may overlap, but no two on the same
// node, or on the same way of the same link: so the end of a step is always the
// end of its fault. Actions are exempt, and may overlap any step.
type Schedule struct {
	Version  int    // 1
	Profile  string // a name of Profiles, or any other for a schedule made by hand
	Seed     uint64
	Topology Topology
	Duration time.Duration // of the run
	Steps    []Step
}

// version is that of the schedules that this package writes and reads.
const version = 1

// Check says what is wrong with s, step by step.
func (s Schedule) Check() error {
	if err := s.checkHeader(); err != nil {
		return fmt.Errorf("faultnet: schedule: %w", err)
	}
	taken := occupancy{t: s.Topology, ends: map[place]taking{}}
	for i, step := range s.Steps {
		err := s.checkStep(step)
		if err == nil {
			err = taken.add(step, fmt.Sprintf("step %d", i))
		}
		if err == nil && i > 0 && step.At < s.Steps[i-1].At {
			err = fmt.Errorf("starts at %v, before the previous step; expected steps sorted by time", step.At)
		}
		if err != nil {
			return fmt.Errorf("faultnet: schedule: step %d: %w", i, err)
		}
	}
	return nil
}

// checkHeader checks all but the steps.
func (s Schedule) checkHeader() error {
	switch {
	case s.Version != version:
		return fmt.Errorf("version %d; expected %d", s.Version, version)
	case s.Duration <= 0:
		return fmt.Errorf("duration %v; expected a positive duration", s.Duration)
	}
	return s.Topology.check()
}

// checkStep checks one step by itself.
func (s Schedule) checkStep(step Step) error {
	switch {
	case !step.Kind.OnLinks() && !step.Kind.OnNodes() && step.Kind != Command:
		return fmt.Errorf("kind %q; expected one of %s", step.Kind, joinKinds(Kinds()))
	case step.At < 0:
		return fmt.Errorf("at %v; expected 0 or later", step.At)
	case step.For <= 0:
		return fmt.Errorf("for %v; expected more than 0", step.For)
	case step.At > s.Duration || step.For > s.Duration-step.At:
		return fmt.Errorf("at %v for %v; expected an end within the run's %v", step.At, step.For, s.Duration)
	}
	if err := s.checkTrigger(step); err != nil {
		return fmt.Errorf("%s: trigger: %w", step.Kind, err)
	}
	if err := checkDetails(step); err != nil {
		return fmt.Errorf("%s: %w", step.Kind, err)
	}
	switch {
	case step.Kind == Command && len(step.Links)+len(step.Nodes) > 0:
		return fmt.Errorf("command: %d links, %d nodes; expected neither", len(step.Links), len(step.Nodes))
	case step.Kind == Command:
		return nil
	case step.Kind.OnNodes():
		return s.checkNodes(step)
	}
	return s.checkLinks(step)
}

// checkTrigger checks the trigger of a step whose At and For are within the run.
func (s Schedule) checkTrigger(step Step) error {
	t := step.Trigger
	if err := t.check(); err != nil {
		return err
	}
	spare := s.Duration - step.At - step.For
	switch {
	case step.Triggered() && step.Kind == Command:
		return fmt.Errorf("on %q; expected triggers with built-in faults and actions only", t.On)
	case t.Within > spare || t.After > spare-t.Within: // their sum could overflow
		return fmt.Errorf("within %v, after %v; expected the latest end of the fault to be within the run's %v",
			t.Within, t.After, s.Duration)
	}
	return nil
}

// The range of Step.Drift. A clock that lost a second each second would stand still.
const minDrift, maxDrift = -0.9, 1000

// checkDetails checks the fields that only some kinds of fault take.
func checkDetails(step Step) error {
	switch {
	case (step.Name != "") != step.Kind.takes(faultkind.Name):
		return fmt.Errorf("name %q; expected a name, with command and action only", step.Name)
	case step.Drift != 0 && !step.Kind.takes(faultkind.Offset):
		return fmt.Errorf("drift %v; expected it with clock only", step.Drift)
	case !(step.Drift >= minDrift && step.Drift <= maxDrift):
		return fmt.Errorf("drift %v; expected a number from %v to %v", step.Drift, minDrift, maxDrift)
	case step.Random < 0 || step.Random > math.MaxInt32:
		return fmt.Errorf("random %d; expected a number from 0 to %d", step.Random, math.MaxInt32)
	case step.Kind.OnNodes() && step.Kind.takes(faultkind.Delay) && step.Delay <= 0:
		return fmt.Errorf("delay %v; expected more than 0", step.Delay)
	case step.Kind == Replace && len(step.Nodes) > 1:
		return fmt.Errorf("%d nodes; expected one at a time", len(step.Nodes))
	case step.File != "" && !step.Kind.takes(faultkind.File):
		takesFile := func(k Kind) bool { return k.takes(faultkind.File) }
		return fmt.Errorf("file %q; expected it only with %s", step.File, joinKinds(kindsWhere(takesFile)))
	}
	return checkFilePattern("file", step.File)
}

func (s Schedule) checkNodes(step Step) error {
	allowed := Rule{Kind: step.Kind}
	if step.Kind.takes(faultkind.Delay) {
		allowed.Delay = step.Delay
	}
	switch {
	case len(step.Links) > 0 || len(step.Nodes) == 0:
		return fmt.Errorf("%s: %d links, %d nodes; expected nodes only", step.Kind, len(step.Links), len(step.Nodes))
	case step.Way != Both || step.Rule() != allowed:
		return fmt.Errorf("%s: way, delay, jitter, bytes_per_second or probability; expected them with link faults only", step.Kind)
	case (step.Offset != 0 || step.Drift != 0) != step.Kind.takes(faultkind.Offset):
		return fmt.Errorf("%s: offset %v; expected a nonzero offset, with clock only", step.Kind, step.Offset)
	}
	for i, name := range step.Nodes {
		if name != Leader && !slices.Contains(s.Topology.AllNodes(), name) {
			return fmt.Errorf("%s: unknown node %q; expected %s or one of %q", step.Kind, name, Leader,
				s.Topology.targets())
		}
		switch service := s.Topology.ServiceOf(name); {
		case service.Spared:
			return fmt.Errorf("%s: %s belongs to the service %s, which takes no faults; expected %s or one of %q",
				step.Kind, name, service.Name, Leader, s.Topology.targets())
		case service.Name != "" && (step.Kind == Action || step.Kind == Replace || step.Kind == Upgrade):
			return fmt.Errorf("%s: %s belongs to the service %s; expected %s or one of the store's nodes %q",
				step.Kind, name, service.Name, Leader, s.Topology.Nodes)
		}
		if slices.Contains(step.Nodes[:i], name) {
			return fmt.Errorf("%s: duplicate node %q; expected each once", step.Kind, name)
		}
	}
	return nil
}

func (s Schedule) checkLinks(step Step) error {
	switch {
	case len(step.Nodes) > 0 || len(step.Links) == 0:
		return fmt.Errorf("%s: %d nodes, %d links; expected links only", step.Kind, len(step.Nodes), len(step.Links))
	case step.Offset != 0:
		return fmt.Errorf("%s: offset %v; expected it with clock only", step.Kind, step.Offset)
	case step.Way > Backward:
		return fmt.Errorf("%s: %v; expected both, forward or backward", step.Kind, step.Way)
	}
	if err := step.Rule().check(); err != nil {
		return err
	}
	for i, l := range step.Links {
		if err := l.check(); err != nil {
			return err
		}
		if !s.Topology.has(l) {
			return fmt.Errorf("%s: unknown link %q; expected one between the nodes %q (also %s and %s), or from a client to its node", step.Kind, l, s.Topology.AllNodes(), Leader, Every)
		}
		if l.From != l.To && !s.Topology.linked(l.From, l.To) {
			return fmt.Errorf("%s: both ends of the link %q belong to services that take no faults; expected at most one",
				step.Kind, l)
		}
		if slices.Contains(step.Links[:i], l) {
			return fmt.Errorf("%s: duplicate link %q; expected each once", step.Kind, l)
		}
	}
	return nil
}

// has tells whether l can stand in a step.
func (t Topology) has(l Link) bool {
	node := func(name string) bool {
		return name == Leader || name == Every || slices.Contains(t.AllNodes(), name)
	}
	return node(l.From) && node(l.To) || slices.Contains(t.Clients, Client{l.From, l.To})
}
