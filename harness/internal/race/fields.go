package race

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// This file names the parts of the reads that the noise leaves out.

// A field is a part of what a read shows.
type field struct {
	read   int    // an index into API.Reads
	path   string // in the syntax of jq, such as [].count
	aspect aspect
}

// aspect says what about a path is meant.
type aspect int

const (
	itsValue    aspect = iota
	itsPresence        // its value, and whether it is there
	itsKeys            // those of an object that is keyed by ids
	itsStatus          // of the whole read
)

func compareFields(a, b field) int {
	return cmp.Or(cmp.Compare(a.read, b.read), cmp.Compare(a.path, b.path), cmp.Compare(a.aspect, b.aspect))
}

// sortedFields returns the distinct fields of a list, in order.
func sortedFields(fields []field) []field {
	return slices.Compact(slices.SortedFunc(slices.Values(fields), compareFields))
}

// commonFields returns the fields of a that are in b too.
func commonFields(a, b []field) []field {
	return algo.Filter(a, func(f field) bool { return slices.Contains(b, f) })
}

// nameOf words a field for the report.
func (api API) nameOf(f field) string {
	if f.aspect == itsStatus {
		return "the status of " + api.Reads[f.read]
	}
	return api.Reads[f.read] + f.path
}

// ignoredFields lists what is left out of the reads.
func (e *evidence) ignoredFields() (fields []field) {
	for from, n := range e.noise {
		if read := slices.Index(e.api.Reads, from.operation); read >= 0 {
			n.visitIgnored(field{read: read}, func(f field, _ *noise) { fields = append(fields, f) })
		}
	}
	return sortedFields(fields)
}

// visitIgnored calls visit for each field at or below f that n leaves out.
func (n *noise) visitIgnored(f field, visit func(field, *noise)) {
	switch {
	case n == nil:
		return
	case n.isDropped:
		visit(field{f.read, f.path, itsPresence}, n)
		return
	case n.isMasked:
		visit(f, n)
	}
	if n.fixedKeys != nil {
		visit(field{f.read, f.path, itsKeys}, n)
	}
	for _, key := range algo.SortedKeys(n.fields) {
		n.fields[key].visitIgnored(field{read: f.read, path: f.path + selector(key)}, visit)
	}
	n.items.visitIgnored(field{read: f.read, path: f.path + "[]"}, visit)
}

// looksLikeIDOrTime guesses whether a field with the noise n differs from round to round by its nature. The guess only
// saves the test for crowding, and decides no verdict.
func looksLikeIDOrTime(f field, n *noise) bool {
	return f.aspect == itsKeys || f.aspect == itsValue && !n.hasData || nameOfIDOrTime().MatchString(f.path)
}

// nameOfIDOrTime matches a path that ends in a name such as id, owner_id, createdAt or url.
var nameOfIDOrTime = lazyregexp.New(`((?i:[^a-z](id|uuid|guid|url|href|etag|at|on|time|timestamp|date))|` +
	`[a-z](Id|ID|Url|URL|At|Time|Date))s?\W*$`)

// isIDOrTime reports whether a string, a number or a boolean is a time, or looks like an id or a link.
func isIDOrTime(value any) bool {
	const shortestID = 8
	_, isMoment := value.(moment)
	text, _ := value.(string)
	isLongWord := len(text) >= shortestID && !strings.Contains(text, " ")
	return isMoment || text == PresentTime || strings.HasPrefix(text, "{$") ||
		isLongWord && strings.ContainsAny(text, "0123456789")
}

var identifier = lazyregexp.New(`^[A-Za-z_]\w*$`)

// selector returns the step in a path of jq that leads to a field.
func selector(key string) string {
	if key == anyKey || identifier().MatchString(key) {
		return "." + key
	}
	return "[" + encode(key) + "]"
}
