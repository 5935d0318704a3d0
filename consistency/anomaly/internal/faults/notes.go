package faults

// This file reads the kind, the nodes and the links of a fault from a note of any tool.

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/reading"
)

// faultKind groups the faults that one kind of note ends.
type faultKind uint8

const (
	noFault faultKind = iota
	otherFault
	partitionFault
	killFault
	pauseFault
	clockFault
)

// faultWords are the words by which a note's name shows its kind. Notes have no
// schema: every tool and every test names its own.
var faultWords = func() map[string]faultKind {
	words := map[string]faultKind{}
	for kind, list := range map[faultKind]string{
		otherFault:     "fault nemesis drop stall reset refuse delay throttle slow flaky packet loss corrupt bitflip truncate torn disk outage",
		partitionFault: "partition partitioned partitioner isolate isolated netsplit cut blackhole network disconnect reconnect",
		killFault:      "kill killed sigkill crash crashed restart restarted power",
		pauseFault:     "pause paused sigstop freeze suspend resume resumed unpause sigcont",
		clockFault:     "clock clocks skew bump strobe",
	} {
		for _, w := range strings.Fields(list) {
			words[w] = kind
		}
	}
	return words
}()

// routineWords mark a note with a duration as something other than a fault.
var routineWords = strings.Fields("leader leadership primary election elected term view epoch phase warmup setup teardown load workload run test snapshot compaction checkpoint comment")

// faultNote is a note, or the two that Jepsen writes for one action. Its To is
// when the note itself ends, never history.Never.
type faultNote struct {
	history.Note
	words  []string // of the name, in lower case; at least one
	kind   faultKind
	lasts  bool        // it has a duration of its own
	paired bool        // it was two notes
	stated bool        // its author called it a fault; see history.FaultPrefix
	nodes  []string    // what it hits: nodes,
	links  []faultLink // or links
	text   string      // the description of one of the harness's own faults (see own.go), or ""
}

// faultLink is one direction of the network between two ends.
type faultLink struct{ from, to string }

func (n *faultNote) is(word string) bool { return len(n.words) == 1 && n.words[0] == word }

func (n *faultNote) has(words ...string) bool {
	return slices.ContainsFunc(n.words, func(w string) bool { return slices.Contains(words, w) })
}

// ends reports whether the note takes faults back.
func (n *faultNote) ends() bool {
	return n.has("heal", "healed", "recover", "recovered", "resume", "resumed", "unpause", "sigcont", "reconnect", "done") ||
		!n.lasts && (n.kind != noFault && n.has("stop", "end", "restore") || n.kind == clockFault && n.has("reset"))
}

// faultNotes reads the notes in the order of their times.
func faultNotes(h *history.About) (list []faultNote) {
	notes := slices.Clone(h.Notes)
	algo.SortStableFunc(notes, func(a, b history.Note) int { return cmp.Compare(a.From, b.From) })
	called := false // the last of list may be a call that waits for its completion
	for _, note := range notes {
		if ownAction(note) != "" {
			continue
		}
		n, instant := readFaultNote(note, h.Header.Nodes), note.From == note.To
		if called && instant {
			if call := &list[len(list)-1]; call.Name == n.Name && (len(call.nodes) == 0 || slices.Equal(call.nodes, n.nodes)) {
				n.From, n.paired = call.From, true
				*call, called = n, false
				continue
			}
		}
		list, called = append(list, n), instant
	}
	return list
}

func readFaultNote(note history.Note, known []string) faultNote {
	n := faultNote{Note: note, lasts: note.To > note.From && note.To != history.Never}
	if !n.lasts {
		n.To = n.From
	}
	n.Name, n.stated = strings.CutPrefix(n.Name, history.FaultPrefix)
	n.words = strings.FieldsFunc(strings.ToLower(n.Name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if len(n.words) == 0 {
		n.words = []string{""}
	}
	if len(n.words) == 2 && strings.HasPrefix(n.Name, "[") { // Jepsen's [:role :action]
		n.words = n.words[1:]
	}
	if n.text, n.nodes = ownFault(note); n.text != "" {
		n.kind = otherFault
		return n
	}
	for _, w := range n.words {
		n.kind = max(n.kind, faultWords[w])
	}
	detail := n.Detail.Text()
	// Pinyon's own notes have these names. The words are too common to show a fault in any longer name.
	if n.is("duplicate") || n.is("reorder") {
		n.kind = otherFault
	}
	switch vague := n.kind == otherFault || n.is("start"); {
	case n.is("reset") && strings.Contains(detail, "clock"), n.is("reset") && !n.lasts:
		n.kind = clockFault
	case vague && strings.Contains(detail, `"killed"`):
		n.kind = killFault
	case vague && strings.Contains(detail, `"paused"`):
		n.kind = pauseFault
	case vague && (strings.Contains(detail, `"isolated"`) || strings.HasPrefix(detail, `"Cut off`)):
		n.kind = partitionFault
	}
	if n.kind == partitionFault || n.kind == otherFault {
		n.links = faultLinks(n.Detail)
	}
	if n.links == nil {
		n.nodes = faultNodes(n.Detail, known)
	}
	return n
}

var (
	linkPattern   = lazyregexp.New(`^[^\s>]*[^\s>-]>[^\s>]+$`)
	grudgePattern = lazyregexp.New(`([\w.-]+)"? #[{\[]([^}\]]*)`)
	namePattern   = lazyregexp.New(`[\w.-]+`)
	nodePattern   = lazyregexp.New(`^([A-Za-z][\w.-]*\d[\w.:-]*|\d+(\.\d+){3}(:\d+)?)$`)
)

// faultLinks finds the links in a detail: "n1>n2 n2>n1", the sides of a partition,
// or Jepsen's grudge, which maps each node to those that it does not hear.
func faultLinks(v history.Value) (links []faultLink) {
	cross := func(from, to []string) {
		for _, a := range from {
			for _, b := range to {
				links = append(links, faultLink{a, b})
			}
		}
	}
	text, _ := v.Str()
	for _, w := range strings.Fields(text) {
		if from, to, _ := strings.Cut(w, ">"); linkPattern().MatchString(w) {
			links = append(links, faultLink{from, to})
		}
	}
	for _, m := range grudgePattern().FindAllStringSubmatch(text, -1) {
		cross(namePattern().FindAllString(m[2], -1), m[1:2])
	}
	members, _ := v.Members()
	for _, m := range members {
		if name := reading.Spelling(m.Key); m.Value.Kind() == history.KindSet && name != "nodes" || nodePattern().MatchString(name) {
			cross(plainNames(m.Value), []string{name})
		} else {
			links = append(links, faultLinks(m.Value)...)
		}
	}
	elems, _ := v.Elems()
	var earlier []string
	for _, e := range elems {
		side := plainNames(e)
		cross(earlier, side)
		cross(side, earlier)
		earlier = append(earlier, side...)
		links = append(links, faultLinks(e)...)
	}
	return links
}

// faultNodes finds the nodes in a detail: "[n1 n2]", a name, a list, a field such
// as "node", or the keys of a map.
func faultNodes(v history.Value, known []string) (nodes []string) {
	isNode := func(s string) bool { return slices.Contains(known, s) || nodePattern().MatchString(s) }
	if s, ok := v.Str(); ok && strings.HasPrefix(s, "[") {
		return strings.Fields(strings.Trim(s, "[]"))
	} else if isNode(s) {
		return []string{s}
	}
	members, _ := v.Members()
	for _, m := range members {
		switch name := reading.Spelling(m.Key); {
		case slices.Contains([]string{"node", "nodes", "victim", "target", "targets"}, name):
			if list := plainNames(m.Value); list != nil {
				return list
			}
			return []string{reading.Spelling(m.Value)}
		case isNode(name):
			nodes = append(nodes, name)
		}
	}
	return append(nodes, slices.DeleteFunc(plainNames(v), func(s string) bool { return !isNode(s) })...)
}

// plainNames returns the elements of a list of names or numbers; nil for other values.
func plainNames(v history.Value) (names []string) {
	elems, _ := v.Elems()
	for _, e := range elems {
		if _, ok := e.Str(); !ok && e.Kind() != history.KindInt {
			return nil
		}
		names = append(names, reading.Spelling(e))
	}
	return names
}
