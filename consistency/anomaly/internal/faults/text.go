package faults

// This file describes a fault in words.

import (
	"cmp"
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
	"pinyon/internal/reading"
)

// fault describes the note as a fault that ends at to.
func (n *faultNote) fault(to int64) Fault {
	f := Fault{From: n.From, To: to, Nodes: n.nodes}
	f.takesDown = n.kind == killFault || n.text != "" && faultkind.Lookup(n.Name).Class.Restarts()
	name := n.Name
	switch {
	case n.is("start"):
		name = [...]string{noFault: "nemesis active", partitionFault: "partition", killFault: "kill", pauseFault: "pause"}[n.kind]
	case strings.HasPrefix(name, "["):
		name = strings.Join(n.words, " ")
	}
	name = strings.TrimPrefix(name, "start-")
	switch who := nodeList(n.nodes); {
	case n.text != "":
		f.Text = n.text
	case len(n.links) > 0:
		f.Text, f.Nodes = n.linksText()
	case who == "" && n.Detail.Kind() == history.KindString && reading.Spelling(n.Detail) != "":
		f.Text = name + ": " + reading.Spelling(n.Detail)
	case who == "":
		f.Text = cmp.Or(name, "fault")
	case n.kind == partitionFault && !n.has("network"):
		f.Text = who + " cut off"
	case n.is("restart"):
		f.Text = who + " restarted"
	case n.is("power"):
		f.Text = "power failure on " + who
	case n.kind == killFault:
		f.Text = who + " killed"
	case n.kind == pauseFault:
		f.Text = who + " paused"
	case n.kind == clockFault:
		f.Text = "clock shifted on " + who
	default:
		f.Text = name + " on " + who
	}
	const most = 120
	if r := []rune(f.Text); len(r) > most {
		f.Text = string(r[:most]) + "..."
	}
	return f
}

// linkVerbs say what a fault does to connections that it does not block.
var linkVerbs = map[string]string{"delay": "delayed", "slow": "delayed", "throttle": "throttled", "reset": "reset",
	"flaky": "lossy", "loss": "lost", "duplicate": "duplicated", "reorder": "reordered"}

// partlyDelayed stands for the fault slow-connection, which delays only one connection of each link.
const partlyDelayed = "partly delayed"

// connectionsText says what happened to some connections. verb is "blocked", partlyDelayed, or one of linkVerbs.
func connectionsText(connections, verb string) string {
	switch verb {
	case "lost", "duplicated", "reordered": // these faults hit single packets
		return "packets " + verb + " on " + connections
	case partlyDelayed:
		return "some " + strings.TrimPrefix(connections, "some ") + " delayed"
	}
	return connections + " " + verb
}

// linksText describes a fault of links, and returns the ends that it singles out.
func (n *faultNote) linksText() (string, []string) {
	verb := "blocked"
	for _, w := range n.words {
		verb = cmp.Or(linkVerbs[w], verb)
	}
	if n.Name == "slow-connection" {
		verb = partlyDelayed
	}
	var ends []string
	targets := map[string][]string{}
	for _, l := range n.links {
		ends, targets[l.from] = append(ends, l.from, l.to), append(targets[l.from], l.to)
	}
	groups, mutual := phrase.GroupLinks(targets)
	var clauses []string
	for _, g := range groups {
		format := "from %s to %s"
		if mutual && verb == "blocked" {
			format = "%s cut off from %s"
		} else if mutual {
			format = "between %s and %s"
		}
		clauses = append(clauses, fmt.Sprintf(format, nodeList(g.From), nodeList(g.To)))
	}
	ends = phrase.SortedNodes(ends)
	switch all := len(ends) > 2 && len(n.links) == len(ends)*(len(ends)-1); {
	case all && verb == "blocked":
		return nodeList(ends) + " cut off from each other", nil
	case all:
		return connectionsText("connections between "+nodeList(ends), verb), nil
	case len(groups) > 3:
		return connectionsText("some connections between "+nodeList(ends), verb), nil
	}
	var singled []string
	if g := groups[0]; len(groups) == 1 {
		if singled = g.From; len(g.To) < len(g.From) {
			singled = g.To
		}
	}
	if mutual && verb == "blocked" {
		return strings.Join(clauses, "; "), singled
	}
	if g := groups[0]; mutual && len(groups) == 1 && len(g.To) > 1 {
		clauses[0] = fmt.Sprintf("of %s with %s", nodeList(g.From), nodeList(g.To))
	}
	return connectionsText("connections "+strings.Join(clauses, ", "), verb), singled
}

// nodeList writes "n1, n2 and n3".
func nodeList(names []string) string {
	if n := len(names); n > 5 {
		return fmt.Sprintf("%s and %d others", strings.Join(names[:3], ", "), n-3)
	}
	return phrase.And(names)
}
