package question

// This file finds a part of a history that has lost the hints which the rest has, such as the calls at one node.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// fewUnhinted is how many calls of one part may lack their hints in any case. A few without hints are common.
const fewUnhinted = 10

const ordersAPart = "oracle %s orders only a part of the history"

// A partition divides the operations into parts, each of which should have hints.
type partition struct {
	parts  int
	partOf func(op int32) int
	// describe follows "calls" in a message, to say that they are those of the part of op.
	describe func(op int32) string
}

func partitionsOf(v *history.View) []partition {
	by := func(words string, codes []int32, names []string) partition {
		return partition{
			parts:    len(names),
			partOf:   func(op int32) int { return int(codes[op]) },
			describe: func(op int32) string { return words + phrase.Printable(names[codes[op]]) },
		}
	}
	byName := by("of ", v.F, v.FName)
	byNode := by("at node ", v.Node, v.NodeName)
	byBoth := partition{
		parts:    byName.parts * byNode.parts,
		partOf:   func(op int32) int { return byName.partOf(op)*byNode.parts + byNode.partOf(op) },
		describe: func(op int32) string { return byName.describe(op) + " " + byNode.describe(op) },
	}
	all := []partition{byName, byNode, byBoth, by("of process ", v.Process, v.ProcessName), by("on key ", v.Key, v.KeyName)}
	if byBoth.parts > max(v.N, 1<<10) { // its parts would be too small to have more than a few calls
		all = slices.Delete(all, 2, 3)
	}
	return all
}

// aboutLostHints returns a reservation if most calls in some part of ops lack the hints that other calls with their
// names have, or if a node has none. It does not count a refusal or an absent key, for which a store may give none.
func (u oracleUse) aboutLostHints(ops []int32) []Reservation {
	v := u.view
	columns := algo.Map(u.Hints, func(name string) *history.Column { return v.Hints[name] })
	hasHint := func(op int32) bool {
		return slices.ContainsFunc(columns, func(c *history.Column) bool { return c.Has(op) })
	}
	isHintedName := make([]bool, len(v.FName))
	var unhinted []int32
	for _, op := range ops {
		if v.Info[op] || len(columns) == 0 {
			continue
		}
		if hasHint(op) {
			isHintedName[v.F[op]] = true
			continue
		}
		e := v.Effect(op)
		// The effect of a null that may also mean "unknown", as in Jepsen, does not say what it found.
		foundNothing := e.Finds == history.Null || v.Read != nil && v.Read[op] && v.Out != nil && v.Out.At(int(op)) == history.Null
		if !e.Refused && !foundNothing && e.Removal != history.Removes {
			unhinted = append(unhinted, op)
		}
	}
	unhinted = slices.DeleteFunc(unhinted, func(op int32) bool { return !isHintedName[v.F[op]] })
	if len(unhinted) == 0 {
		return nil
	}
	hinted := algo.Filter(ops, func(op int32) bool { return !v.Info[op] && hasHint(op) })
	for _, p := range partitionsOf(v) {
		if why := p.describeLoss(hinted, unhinted); why != "" {
			return []Reservation{u.reservation(remark.HintsSparse, ordersAPart, why)}
		}
	}
	return u.aboutBareNodes(hinted, unhinted)
}

// aboutBareNodes returns a reservation for each node that gave no hint at all, however few its calls were. Each is About
// its node, so that a check of a growing history can drop it if the node gave hints at another time.
func (u oracleUse) aboutBareNodes(hinted, unhinted []int32) (list []Reservation) {
	v := u.view
	calls := make([]int, len(v.NodeName))
	for _, op := range unhinted {
		calls[v.Node[op]]++
	}
	for _, op := range hinted {
		calls[v.Node[op]] = 0
	}
	for node, name := range v.NodeName {
		if calls[node] > 0 {
			why := fmt.Sprintf("%s at node %s completed without its hints, and none with them",
				phrase.Count(calls[node], "call"), phrase.Printable(name))
			list = append(list, u.reservation(remark.HintsSparse.About("node "+name), ordersAPart, why))
		}
	}
	return list
}

// describeLoss says which part has too many of the unhinted operations, or returns "".
func (p partition) describeLoss(hinted, unhinted []int32) string {
	count := func(ops []int32) []int {
		counts := make([]int, p.parts)
		for _, op := range ops {
			counts[p.partOf(op)]++
		}
		return counts
	}
	hintedIn := count(hinted)
	unhintedIn := count(unhinted)
	for _, op := range unhinted {
		with := hintedIn[p.partOf(op)]
		without := unhintedIn[p.partOf(op)]
		if without <= max(with, fewUnhinted) {
			continue
		}
		others := "none"
		if with > 0 {
			others = fmt.Sprint("only ", with)
		}
		return fmt.Sprintf("%s %s completed without its hints, and %s with them",
			phrase.Count(without, "call"), p.describe(op), others)
	}
	return ""
}
