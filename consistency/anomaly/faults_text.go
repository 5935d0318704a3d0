package anomaly

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// fault describes the note as a fault that ends at to.
func (n *faultNote) fault(to int64) Fault {
	f := Fault{From: n.From, To: to, Nodes: n.nodes}
	name := n.Name
	switch {
	case n.is("start"):
		name = [...]string{noFault: "nemesis active", partitionFault: "partition", killFault: "kill", pauseFault: "pause"}[n.kind]
	case strings.HasPrefix(name, "["):
		name = strings.Join(n.words, " ")
	}
	name = strings.TrimPrefix(name, "start-")
	switch who := nodeList(n.nodes); {
	case len(n.links) > 0:
		f.Text, f.Nodes = n.linksText()
	case who == "" && n.Detail.Kind() == history.KindString && plainName(n.Detail) != "":
		f.Text = name + ": " + plainName(n.Detail)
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
var linkVerbs = map[string]string{"delay": "delayed", "slow": "delayed", "throttle": "throttled", "reset": "reset", "flaky": "lossy", "loss": "lossy"}

// linksText describes a fault of links, and returns the ends that it singles out.
func (n *faultNote) linksText() (string, []string) {
	verb := "blocked"
	for _, w := range n.words {
		verb = cmp.Or(linkVerbs[w], verb)
	}
	groups, mutual := groupLinks(n.links)
	var clauses []string
	for _, g := range groups {
		format := "from %s to %s"
		if mutual && verb == "blocked" {
			format = "%s cut off from %s"
		} else if mutual {
			format = "between %s and %s"
		}
		clauses = append(clauses, fmt.Sprintf(format, nodeList(g.from), nodeList(g.to)))
	}
	var ends []string
	for _, l := range n.links {
		ends = append(ends, l.from, l.to)
	}
	ends = sortedNodes(ends)
	switch all := len(ends) > 2 && len(n.links) == len(ends)*(len(ends)-1); {
	case all && verb == "blocked":
		return nodeList(ends) + " cut off from each other", nil
	case all:
		return "connections between " + nodeList(ends) + " " + verb, nil
	case len(groups) > 3:
		return "some connections between " + nodeList(ends) + " " + verb, nil
	}
	var singled []string
	if g := groups[0]; len(groups) == 1 {
		if singled = g.from; len(g.to) < len(g.from) {
			singled = g.to
		}
	}
	if mutual && verb == "blocked" {
		return strings.Join(clauses, "; "), singled
	}
	if g := groups[0]; mutual && len(groups) == 1 && len(g.to) > 1 {
		clauses[0] = fmt.Sprintf("of %s with %s", nodeList(g.from), nodeList(g.to))
	}
	return "connections " + strings.Join(clauses, ", ") + " " + verb, singled
}

// linkGroup is all links from some ends to some others.
type linkGroup struct{ from, to []string }

// groupLinks gathers the ends that have the same targets, smallest group first. If
// the links are mutual, each pair appears in one direction only.
func groupLinks(links []faultLink) (groups []linkGroup, mutual bool) {
	has, targets := map[faultLink]bool{}, map[string][]string{}
	for _, l := range links {
		has[l], targets[l.from] = true, append(targets[l.from], l.to)
	}
	mutual = !slices.ContainsFunc(links, func(l faultLink) bool { return !has[faultLink{l.to, l.from}] })
	for _, from := range sortedNodes(slices.Collect(maps.Keys(targets))) {
		to := sortedNodes(targets[from])
		if i := slices.IndexFunc(groups, func(g linkGroup) bool { return slices.Equal(g.to, to) }); i >= 0 {
			groups[i].from = append(groups[i].from, from)
		} else {
			groups = append(groups, linkGroup{[]string{from}, to})
		}
	}
	slices.SortStableFunc(groups, func(a, b linkGroup) int { return len(a.from) - len(b.from) })
	var named []string
	for i := 0; mutual && i < len(groups); i++ {
		groups[i].to = slices.DeleteFunc(groups[i].to, func(s string) bool { return slices.Contains(named, s) })
		named = append(named, groups[i].from...)
	}
	return slices.DeleteFunc(groups, func(g linkGroup) bool { return len(g.to) == 0 }), mutual
}

// sortedNodes sorts names in place, n2 before n10, and drops duplicates.
func sortedNodes(names []string) []string {
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	return slices.Compact(names)
}

// nodeList writes "n1, n2 and n3".
func nodeList(names []string) string {
	switch n := len(names); {
	case n < 2:
		return strings.Join(names, "")
	case n > 5:
		return fmt.Sprintf("%s and %d others", strings.Join(names[:3], ", "), n-3)
	default:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
}
