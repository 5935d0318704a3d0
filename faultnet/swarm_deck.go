package faultnet

// This file chooses the faults of a seed under the profile swarm.
//
// If each profile were drawn independently, a store that declares more would get more kinds of kill, and kills would
// crowd out the rest. A kill also wipes the state in memory that another fault has corrupted. So seeds are dealt
// themes from a fixed deck, which is shuffled anew for each block of seeds. What a store declares decides only which
// profile stands for a theme, and even a short sweep has every theme in its proportion.

import (
	"slices"

	"pinyon/internal/faultkind"
)

// family lists profiles that serve one purpose. A seed draws one of those that the store allows.
type family []candidate

// familyOf returns a family of profiles that need the same kinds of fault.
func familyOf(needs []Kind, names ...string) family {
	return mapped(names, func(name string) candidate { return candidate{name: name, needs: needs} })
}

var (
	aimedKills = slices.Concat(
		familyOf([]Kind{Kill}, "kill-on-action", "kill-on-log"),
		familyOf([]Kind{Kill, Power}, "kill-on-disk"))
	plainKills = slices.Concat(familyOf([]Kind{Kill}, "kill", "kill-all"), familyOf([]Kind{Power}, "power"))
	partitions = familyOf([]Kind{Drop},
		"halves", "isolate-one", "isolate-leader", "majority-ring", "bridge", "hammer", "hammer-leader")
	pauses          = familyOf([]Kind{Pause}, "pause")
	lags            = familyOf([]Kind{Kill, Drop}, "lag")
	strandings      = familyOf([]Kind{Drop, Stall}, "strand-leader")
	returns         = familyOf([]Kind{Drop, Stall}, "return-leader")
	interruptions   = familyOf([]Kind{Drop, Pause}, "interrupt-action")
	slowConnections = familyOf([]Kind{SlowConnection}, "slow-connection")
)

// theme is what a seed sets out to test.
type theme struct {
	seeds int // how many of each block have this theme
	// The main fault is from the first of these families that the store allows. With none, the seed is about actions.
	main   []family
	pause  bool // the profile pause comes on top
	kills  bool // the seed may have faults that kill a node
	steers bool // the main fault steers the leadership, which further faults or actions would upset
}

// themes make up a block of 25 seeds. Of those, 16 may have kills, at least 5 have pauses, and at least 9 partitions.
var themes = []theme{
	{seeds: 10, main: []family{aimedKills, plainKills}, kills: true},
	{seeds: 1, main: []family{aimedKills, partitions}, kills: true, pause: true},
	{seeds: 2, main: []family{lags, aimedKills, plainKills}, kills: true},
	{seeds: 1, main: []family{plainKills}, kills: true},
	{seeds: 1, main: []family{partitions}, kills: true, pause: true},
	{seeds: 1, kills: true},
	{seeds: 2, main: []family{strandings, partitions}, steers: true},
	{seeds: 3, main: []family{returns, partitions}, steers: true},
	{seeds: 1, main: []family{interruptions, partitions}},
	{seeds: 1, main: []family{slowConnections, partitions}, pause: true},
	{seeds: 1, main: []family{partitions}, pause: true},
	{seeds: 1, pause: true},
}

// themeOf deals a seed its theme. The first block begins with the seed 1, as sweeps do.
func themeOf(seed uint64) theme {
	var deck []theme
	for _, t := range themes {
		deck = append(deck, slices.Repeat([]theme{t}, t.seeds)...)
	}
	size := uint64(len(deck))
	shuffle(newDice((seed-1)/size, "the themes of a swarm"), deck)
	return deck[(seed-1)%size]
}

// themeCandidates returns the profiles that can be the main fault of a theme. Some are listed more than once.
func themeCandidates() (all []candidate) {
	for _, t := range themes {
		all = append(all, slices.Concat(t.main...)...)
	}
	return all
}

// dealFaults returns the profiles and actions of r.Seed. There may be none, if the store allows very little.
func (r Request) dealFaults() []string {
	t := themeOf(r.Seed)
	p := r.planner("the faults of a theme")
	names := r.drawFromFirst(p.dice, t.main...)
	if t.steers && len(names) > 0 {
		return names
	}
	aboutActions := len(names) == 0
	// A single node has no links to break, and can only be paused if it is not to be killed.
	if t.pause || aboutActions && !t.kills {
		names = append(names, r.drawFromFirst(p.dice, pauses)...)
	}
	if !aboutActions || len(r.Store.Actions) == 0 {
		names = r.addSideFaults(p.dice, names, t.kills)
	}
	switch {
	case aboutActions && len(r.Store.Actions) > 0:
		return append(names, appendNew(p.someOf(r.Store.Actions), oneOf(p.dice, r.Store.Actions...))...)
	case p.dice.below(2) == 0:
		return append(names, p.someOf(r.Store.Actions)...)
	}
	return names
}

// drawFromFirst returns one profile of the first family that has any which the store allows, or else nothing.
func (r Request) drawFromFirst(d *dice, families ...family) []string {
	for _, f := range families {
		allowed := slices.DeleteFunc(slices.Clone(f), func(c candidate) bool { return !r.allows(c) })
		if len(allowed) > 0 {
			return []string{oneOf(d, allowed...).name}
		}
	}
	return nil
}

// addSideFaults may add a profile from each of the swarmGroups that names does not have yet. The aimed faults of the
// MomentGroup come only as themes.
func (r Request) addSideFaults(d *dice, names []string, mayKill bool) []string {
	isChosen := func(c candidate) bool { return slices.Contains(names, c.name) }
	for _, group := range swarmGroups[faultkind.NetworkGroup:] {
		if len(names) == maxSwarmProfiles || slices.ContainsFunc(group, isChosen) {
			continue
		}
		var drawn []string
		for _, c := range group {
			kills := slices.ContainsFunc(c.needs, Kind.StopsNode)
			if r.allows(c) && (mayKill || !kills) && d.below(100) < c.percent {
				drawn = append(drawn, c.name)
			}
		}
		if len(drawn) > 0 {
			names = append(names, oneOf(d, drawn...))
		}
	}
	return names
}
