package nemesis

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"pinyon/faultnet"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
)

// This file words a fault for the progress messages of a run, as in "partition n1 from n2 and n3" or "delay replies
// from n1 to c1 by 200ms".

// Narrate describes a fault in plain words, as a rule by the Narration of its kind. The step must name actual nodes
// and links, and not a placeholder such as the leader.
func Narrate(s faultnet.Step) string {
	switch {
	case s.Kind == faultnet.Clock && s.Drift != 0 && s.Offset != 0:
		return fmt.Sprintf("shift the clock of %s by %s and let it drift by %+.3g%%",
			phrase.And(s.Nodes), s.Offset, 100*s.Drift)
	case s.Kind == faultnet.Clock && s.Drift != 0:
		return fmt.Sprintf("let the clock of %s drift by %+.3g%%", phrase.And(s.Nodes), 100*s.Drift)
	}
	links, isPartition := narrateLinks(s)
	if isPartition {
		return "partition " + links
	}
	return strings.NewReplacer(
		"{nodes}", phrase.And(s.Nodes),
		"{links}", links,
		"{file}", narrateFile(s.File),
		"{delay}", s.Delay.String(),
		"{offset}", s.Offset.String(),
		"{rate}", strconv.FormatInt(s.BytesPerSecond, 10),
		"{percent}", fmt.Sprintf("%.3g%%", 100*s.Probability),
		"{name}", s.Name,
	).Replace(faultkind.Lookup(string(s.Kind)).Narration)
}

// narrateLinks describes the traffic that a step hits, as in "replies from n1 to c1". If the step is a partition, it
// describes the sides instead, as in "n1 from n2 and n3".
func narrateLinks(s faultnet.Step) (text string, isPartition bool) {
	if len(s.Links) == 0 {
		return "", false
	}
	// A link leads from the side that dials to the side that listens. Forward is that direction, in which requests
	// travel, and Backward is the direction of the replies.
	what := map[faultnet.Way]string{faultnet.Both: "connections", faultnet.Forward: "requests",
		faultnet.Backward: "replies"}[s.Way]
	targets := map[string][]string{}
	for _, l := range s.Links {
		if s.Way == faultnet.Backward {
			l.From, l.To = l.To, l.From
		}
		targets[l.From] = append(targets[l.From], l.To)
	}
	// Senders with the same targets form one group. mutual says that the links are affected in both directions.
	groups, mutual := phrase.GroupLinks(targets)
	dropsAll := s.Kind == faultnet.Drop && s.Way == faultnet.Both
	switch {
	case dropsAll && mutual:
		return formatGroups("%s from %s", groups), true
	case dropsAll:
		return "all traffic on connections " + formatGroups("from %s to %s", groups), false
	case mutual:
		return what + " " + formatGroups("of %s with %s", groups), false
	}
	return what + " " + formatGroups("from %s to %s", groups), false
}

// narrateFile describes a file that matches a pattern.
func narrateFile(pattern string) string {
	if pattern == "" {
		return "a file"
	}
	return "a file matching " + phrase.Printable(pattern)
}

// narrateTrigger describes the event for which a trigger waits, as in "the next fsync of a file matching *.wal".
func narrateTrigger(t faultnet.Trigger) string {
	var event string
	switch t.On {
	case faultnet.OnLog:
		event = fmt.Sprintf("log line matching %q", t.Match)
	case faultnet.OnAction:
		event = "start of " + cmp.Or(t.Match, "an action")
	case faultnet.OnWrite:
		event = "write to " + narrateFile(t.Match)
	default:
		event = fmt.Sprintf("%s of %s", t.On, narrateFile(t.Match))
	}
	if t.Count > 1 {
		return fmt.Sprintf("occurrence %d of: %s", t.Count, event)
	}
	return "the next " + event
}

// narrateFiring returns a clause that names the event on which a fault began, or "" if fired is nil.
func narrateFiring(fired *Firing) string {
	if fired == nil {
		return ""
	}
	return fmt.Sprintf(" (triggered at %s by: %s)", fired.Node, phrase.Printable(fired.Event))
}

// formatGroups formats the senders and the targets of each group with format, and joins the results by commas.
func formatGroups(format string, groups []phrase.LinkGroup) string {
	return phrase.Join(groups, ", ", func(g phrase.LinkGroup) string {
		return fmt.Sprintf(format, phrase.And(g.From), phrase.And(g.To))
	})
}
