package draft

// This file defines a candidate, and writes it as an oracle file. The same YAML serves twice: Suggest loads it
// to check the history, and prints it, with further comments, for the user.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
	"pinyon/oracles"
)

// candidate is an oracle that a history may obey.
type candidate struct {
	// The entries of the oracle.
	*sortKey                // the order; it has no hints if the oracle consists only of reads_from
	allKeys    bool         // the scope: the order also holds across the store's keys
	ties       oracles.Ties // how a read and a write with equal hints are ordered
	exactReads bool         // a read saw exactly the writes up to its position
	unique     bool         // no two writes have equal hints
	readsFrom  *readsFrom   // or nil

	// What the sampled pairs showed.
	orderedPairs  int  // how many pairs the order separates, not counting ties
	strength      int  // its rank: about how many pairs it orders, less a penalty for complexity
	isCounter     bool // writes often have consecutive numbers, and never the same number
	isLogPosition bool // it is a counter, or reads often tie with a write while writes never tie with each other
	mostWritesTie bool // most pairs of writes are tied, as they are by a leader's term
}

// yaml returns the candidate as an oracle file, with a comment on each entry.
func (c *candidate) yaml() string {
	type entry struct{ text, comment string }
	var lines []entry
	add := func(present bool, line, comment string) {
		if present {
			lines = append(lines, entry{text: line, comment: comment})
		}
	}
	add(c.allKeys, "scope: all", "the order also holds across keys")
	add(!c.allKeys, "scope: key", "each key is ordered separately")
	if conditions := c.hardRules(); conditions != nil {
		add(c.uncertainty != nil, "hard:", "a time and its error: windows that overlap stay unordered")
		add(c.uncertainty == nil, "hard:", "a vector clock: concurrent ones stay unordered")
		for _, condition := range conditions {
			add(true, "  - "+condition, "")
		}
	} else {
		add(c.read != nil, "order_by: "+c.orderBy(), "lower comes first")
		add(c.write != nil && c.read == nil, "order_by: "+c.orderBy(), "lower comes first; orders only operations that change something")
		add(c.ties == oracles.WriteBeforeRead, "ties: write_before_read", "on a tie, the write comes before the read")
		add(c.ties == oracles.ReadBeforeWrite, "ties: read_before_write", "on a tie, the read comes before the write")
		add(c.exactReads, "reads: exact", "a read saw exactly the writes up to its number")
	}
	add(c.unique, "unique: "+yamlList(c.write), "no two writes share this value")
	if match := c.readsFrom; match != nil {
		add(true, fmt.Sprintf("reads_from: {read: %s, write: %s}", yamlName(match.read.Name),
			yamlName(match.write.Name)), "a read's hint identifies the write that it saw")
	}
	width := 0 // of the longest line that has a comment, to align the comments
	for _, l := range lines {
		if l.comment != "" {
			width = max(width, utf8.RuneCountInString(l.text))
		}
	}
	text := fmt.Sprintf("oracle: %s\nversion: 1\nfields: {%s}\n", c.name(), phrase.Join(c.hints(), ", ", declaration))
	for _, l := range lines {
		if l.comment != "" { // hard rules have none, because the oracle loader would refuse it
			l.text = fmt.Sprintf("%-*s  # %s", width, l.text, l.comment)
		}
		text += l.text + "\n"
	}
	return text
}

// nameWord matches the parts of a hint's name that an oracle's name may contain.
var nameWord = lazyregexp.New(`[\w.]+`)

// name names the oracle after its hints, as in by-term-index. The prefix sets it apart from the built-in oracles.
func (c *candidate) name() string {
	const maxLength = 40 // the name appears in every verdict
	hints := phrase.Join(c.hints(), " ", func(h *hint) string { return h.Name })
	words := nameWord().FindAllString(hints, -1)
	name := "by-" + strings.Join(words, "-")
	if words == nil || len(name) > maxLength {
		return "by-hints"
	}
	return name
}

// hints returns the hints that the candidate uses, each once.
func (c *candidate) hints() (list []*hint) {
	all := slices.Concat(c.write, c.read)
	if c.uncertainty != nil {
		all = append(all, c.uncertainty)
	}
	if c.readsFrom != nil {
		all = append(all, c.readsFrom.write, c.readsFrom.read)
	}
	return algo.AppendNew(list, all...)
}

// orderText returns the candidate's order as one line of YAML, for a message.
func (c *candidate) orderText() string {
	if conditions := c.hardRules(); conditions != nil {
		return conditions[0]
	}
	return "order_by: " + c.orderBy()
}

// orderBy returns the value of the entry order_by.
func (c *candidate) orderBy() string {
	switch {
	case c.read == nil:
		return "{write: " + yamlList(c.write) + "}"
	case c.differsForReads():
		return "{write: " + yamlList(c.write) + ", read: " + yamlList(c.read) + "}"
	}
	return yamlList(c.write)
}

// commentedYAML returns the oracle file for the user. Its comments say what evidence the guess rests on, and
// warn of what this history could not show: hints that were not used, and hints that never changed.
func (s *suggester) commentedYAML(c *candidate) string {
	// These are the pairs of concurrent operations, or a sample of them, within the candidate's scope.
	pairs := s.sameKeyPairs
	if c.allKeys {
		pairs = s.allPairs
	}
	// compile loads the candidate as an oracle. hard is the order that it gives to the history.
	_, hard := s.compile(c)
	level := quoteIfUnprintable(s.level.Name)
	if level == "timeline" { // Suggest itself chooses this level for --max-staleness, so the user may not know it
		level = "timeline, a level that allows stale reads"
	}
	text := "# This is a guess from one history. Confirm each line against the store's documentation.\n" +
		fmt.Sprintf("# The history has %s.\n# The oracle orders %s of them, and the history still passes as %s.\n",
			pairs, pairs.describeOrdered(hard), level) +
		c.yaml()
	if unused := s.unusedHints(c); unused != nil {
		text += "# Not used: " + phrase.Join(unused, ", ", yamlName) +
			". If your store's order can depend on an unused hint, add that hint, or you may get false positives.\n"
	}
	constant := algo.Filter(s.hints, func(h *hint) bool { return !h.varies && h.onWrites && h.counterNames == nil })
	if len(constant) > 0 && c.write != nil && c.hardRules() == nil {
		text += "# Never changed: " + phrase.Join(constant, ", ", func(h *hint) string { return yamlName(h.Name) }) +
			". If numbers restart in a new term or epoch, sort by that first.\n"
	}
	return text
}

// unusedHints returns the names of the recorded hints that the candidate does not use. A hint that is an object
// is listed as a whole, unless the candidate uses some of its members. Then its other members are listed.
func (s *suggester) unusedHints(c *candidate) []string {
	used := map[string]bool{}
	partlyUsed := map[string]bool{}
	for _, h := range c.hints() {
		used[h.Name] = true
		if s.parentHint[h.Name] != "" {
			partlyUsed[s.parentHint[h.Name]] = true
		}
	}
	var names []string
	for _, name := range s.view.Hints.Names() {
		object, nested := s.parentHint[name]
		if !used[name] && !partlyUsed[name] && (!nested || partlyUsed[object]) {
			names = append(names, name)
		}
	}
	return names
}

// declaration returns a hint's name and type, for the entry "fields".
func declaration(h *hint) string {
	if h.counterNames != nil {
		return yamlName(h.Name) + ": {string: int}"
	}
	if h.notation != nil {
		return yamlName(h.Name) + ": " + h.notation.String()
	}
	if h.isArray {
		return yamlName(h.Name) + ": [int]"
	}
	return yamlName(h.Name) + ": int"
}

// yamlList writes the names of hints as a YAML list, or a single name by itself.
func yamlList(hints []*hint) string {
	text := phrase.Join(hints, ", ", func(h *hint) string { return yamlName(h.Name) })
	if len(hints) > 1 {
		return "[" + text + "]"
	}
	return text
}

var (
	// plainName matches the names that need no quotes, except for those that yamlWord matches, which YAML
	// reads as a boolean or as null.
	plainName = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_-]*$`)
	yamlWord  = lazyregexp.New(`^(?i:true|false|null|yes|no|on|off|y|n)$`)
)

// yamlName quotes a name that YAML could read as anything but that string. A quoted Go string is also valid
// YAML.
func yamlName(name string) string {
	if plainName().MatchString(name) && !yamlWord().MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

// fitsYAMLKey reports whether a hint's name can be a key in a YAML mapping. YAML limits such a key to 1,024
// characters.
func fitsYAMLKey(name string) bool {
	return name != "" && utf8.ValidString(name) && len(yamlName(name)) < 1000
}

// quoteIfUnprintable quotes text if it has a character, such as a newline or a tab, that would break a line or a
// column.
func quoteIfUnprintable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}
