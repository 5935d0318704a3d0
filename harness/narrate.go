package harness

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/faultnet"
)

// narrate describes a resolved fault in plain words.
func narrate(s faultnet.Step) string {
	switch {
	case s.Kind == faultnet.Clock:
		return fmt.Sprintf("shift the clock of %s by %s", and(s.Nodes), s.Offset)
	case s.Kind == faultnet.Power:
		return "power off " + and(s.Nodes)
	case len(s.Links) == 0:
		return fmt.Sprintf("%s %s", s.Kind, and(s.Nodes))
	}
	what, links := "connections", slices.Clone(s.Links)
	switch s.Way {
	case faultnet.Forward:
		what = "requests"
	case faultnet.Backward:
		what = "replies"
		for i, l := range links {
			links[i] = faultnet.Link{From: l.To, To: l.From}
		}
	}
	groups, mutual := groupLinks(links)
	format := "from %s to %s"
	if mutual && s.Kind == faultnet.Drop && s.Way == faultnet.Both {
		return "partition " + formatGroups("%s from %s", groups)
	} else if mutual {
		format = "of %s with %s"
	}
	what += " " + formatGroups(format, groups)
	switch {
	case s.Kind == faultnet.Delay:
		return fmt.Sprintf("delay %s by %s", what, s.Delay)
	case s.Kind == faultnet.Throttle:
		return fmt.Sprintf("throttle %s to %d bytes/s", what, s.BytesPerSecond)
	case s.Kind == faultnet.Drop && s.Way == faultnet.Both:
		return "drop all traffic on " + what
	}
	return fmt.Sprintf("%s %s", s.Kind, what)
}

// linkGroup stands for every link from one set of names to another.
type linkGroup struct{ from, to []string }

// groupLinks groups dialers with the same destinations. If the reverse of every
// link is there too, the links are mutual and each pair is listed once.
func groupLinks(links []faultnet.Link) (groups []linkGroup, mutual bool) {
	to, mutual := map[string][]string{}, true
	for _, l := range slices.SortedFunc(slices.Values(links), faultnet.Link.Compare) {
		to[l.From] = append(to[l.From], l.To)
		mutual = mutual && slices.Contains(links, faultnet.Link{From: l.To, To: l.From})
	}
	for _, from := range slices.Sorted(keysOf(to)) {
		if i := slices.IndexFunc(groups, func(g linkGroup) bool { return slices.Equal(g.to, to[from]) }); i >= 0 {
			groups[i].from = append(groups[i].from, from)
		} else {
			groups = append(groups, linkGroup{[]string{from}, to[from]})
		}
	}
	if !mutual {
		return groups, false
	}
	slices.SortStableFunc(groups, func(a, b linkGroup) int { return len(a.from) - len(b.from) })
	var listed []string
	for i, g := range groups {
		groups[i].to = slices.DeleteFunc(g.to, func(id string) bool { return slices.Contains(listed, id) })
		listed = append(listed, g.from...)
	}
	return slices.DeleteFunc(groups, func(g linkGroup) bool { return len(g.to) == 0 }), true
}

func formatGroups(format string, groups []linkGroup) string {
	var parts []string
	for _, g := range groups {
		parts = append(parts, fmt.Sprintf(format, and(g.from), and(g.to)))
	}
	return strings.Join(parts, ", ")
}

// and lists names as "n1, n2 and n3".
func and(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
