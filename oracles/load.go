package oracles

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history/strictyaml"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// document is an oracle as its file says it.
type document struct {
	name     string
	declared rule.Declarations
	allKeys  bool
	// shardHints are the hints in which two operations must agree to be compared. If there are any, allKeys is set.
	shardHints []string
	orderBy    *orderBy // nil: none
	rules      []*pairRule

	unique    []part   // nil: none
	except    []string // operations that unique is not about
	readsFrom *readsFrom
	deps      *depsNames
	staleness *staleness
	changes   string // the field of counts_changes; "": none
	// writeNumbers stands in for a missing orderBy where only the order of the writes is needed, to tell which of them
	// may be idle. It may be nil.
	writeNumbers *orderBy

	design design
	// mayHaveUnseenWrites adds idleUnseen to the designs that are tried if none is stated.
	mayHaveUnseenWrites bool
	// servesAnyLog and ordersCommits say that the oracle serves many stores with a log, or with transactions. These
	// differ in further ways, which strictAssumptions lists.
	servesAnyLog, ordersCommits bool
	// knowsMarkers is set for a built-in oracle; see withoutMarkers. A user's oracle takes every number as it is.
	knowsMarkers bool
	// hasStarts says that the history at hand has start timestamps; see withStarts.
	hasStarts bool
	// inGo says that the oracle was not read from a file, so that nobody knows its parts by their keys.
	inGo bool
}

// Load reads an oracle from YAML. The file is a table of these keys:
//
//	oracle: name            the name that stands in every reason
//	version: 1
//	fields: {f: int, g: string, h: [int], v: {string: int}}   the hints that are used; a type may
//	                        also be hex, decimal, time, or a pattern such as hex/hex
//	lists: {xs: [0, 1, 2]}  what quantifiers range over
//	scope: key | all        which pairs are ordered (default key); or {same: f}, those of one shard
//	hard: [rule, ...]       a comes before b where a rule is true
//	soft: [rule, ...]       what to try first; never decides a verdict
//	order_by: f             or [f, g], lexicographic, or {write: f, read: g},
//	                        or {write: f} to leave reads unordered
//	strength: hard | soft   of order_by (default hard)
//	ties: concurrent | write_before_read | read_before_write   of order_by
//	only: [append, put]     the operations that order_by orders, by name
//	unique: f               no two acknowledged writes have the same f; or [f, g],
//	                        or {of: f, except: [name, ...]} of other operations
//	reads_from: {read: f, write: g}   a read's f is the g of the write that it saw
//	deps: {replica: f, inst: g, deps: h, seq: i}   a dependency graph, ordered by
//	                        its strongly connected components (order.Dependencies)
//	staleness: {write: f, read: g, entries: 3, time: 100ms}   how far the entry g
//	                        that a read knew lags behind the writes' entries f
//	counts_changes: f       f grows only when a key changes; an operation that may
//	                        have changed nothing counts as a read
//	idle_writes: new | same | unseen | unknown   the number that a write gets if it changes nothing
//	serial_order: same | differs                 whether transactions are serialized as order_by sorts them
//	deletes: continue | zero | restart | unknown what a delete does to the numbers of its key
//	positions: own | shared | batches            whether each write has a number of its own
//	reads: exact | ordered | at-least | at-most  what the number of a read says about the writes that it saw
//
// A rule is a condition over the operations a and b, with quantifiers in front
// (package rule), or {name, when}. What breaks unique, reads_from or staleness is
// a finding: a violation without any order (order.Finding). An array under order_by is compared element by element, a shorter one
// before the longer ones that it begins.
//
// Everything else is an error, a *history.Error with line and column: an
// unknown or repeated key, an undeclared field, and whatever YAML would read
// differently from what was meant (tags, anchors, aliases, comments that cut a
// rule short).
func Load(path string, data []byte) (order.Oracle, error) {
	d, err := parse(path, data)
	if err != nil {
		return order.Oracle{}, err
	}
	hints := algo.SortedKeys(d.declared.Fields)
	o := order.Oracle{Name: d.name, Text: string(data), Hints: hints, ShardHints: d.shardHints}
	return d.oracle(o), nil
}

func parse(path string, data []byte) (*document, error) {
	l := &loader{File: strictyaml.File{Path: path, Data: data, What: "an oracle", Has: "the keys oracle, version and an order"}}
	root, err := l.Parse()
	if err != nil {
		return nil, err
	}
	return l.document(root)
}

// loader gives meaning to the nodes of one file.
type loader struct {
	strictyaml.File
	doc document
}

func (l *loader) document(root *strictyaml.Node) (*document, error) {
	if root.Form != strictyaml.Table {
		return nil, l.At(root, "an oracle must be a mapping (keys: %s), got %s",
			strings.Join(documentKeys.Names(), ", "), root.Form)
	}
	if err := l.KnownKeys(root, "an oracle", documentKeys.Names()...); err != nil {
		return nil, err
	}
	// Fields come first: everything after them uses their types.
	for _, step := range []func(*strictyaml.Node) error{
		l.header, l.fields, l.lists, l.scope, l.ordering, l.rules,
		l.unique, l.readsFrom, l.deps, l.staleness, l.countsChanges, l.design,
	} {
		if err := step(root); err != nil {
			return nil, err
		}
	}
	d := &l.doc
	if d.orderBy == nil && len(d.rules) == 0 && d.unique == nil && d.readsFrom == nil && d.deps == nil && d.staleness == nil {
		return nil, l.At(root, "the oracle has no rules: add hard, soft, order_by, deps, unique, reads_from or staleness")
	}
	return &l.doc, nil
}

// choice returns which of some words the key holds; the first is the default.
func (l *loader) choice(root *strictyaml.Node, key string, words ...string) (int, error) {
	n := root.Get(key)
	if n == nil {
		return 0, nil
	}
	s, err := l.Word(n, key)
	if err != nil {
		return 0, err
	}
	i := slices.Index(words, s)
	if i < 0 {
		return 0, l.At(n, "%s must be one of %s, not %s%s", key, strings.Join(words, ", "), s, rule.DidYouMean(s, words))
	}
	return i, nil
}

func (l *loader) header(root *strictyaml.Node) (err error) {
	l.doc.name, err = rule.ReadHeader(&l.File, root, "oracle")
	return err
}

func (l *loader) fields(root *strictyaml.Node) (err error) {
	l.doc.declared, err = rule.ReadDeclarations(&l.File, root.Get("fields"))
	return err
}

func (l *loader) lists(root *strictyaml.Node) error {
	n := root.Get("lists")
	if n == nil {
		return nil
	}
	if n.Form != strictyaml.Table {
		return l.At(n, "lists must map names to lists, e.g. {replicas: [0, 1, 2]}, got %s", n.Form)
	}
	l.doc.declared.Lists = map[string][]int64{}
	for i, k := range n.Keys {
		v := n.Items[i]
		if v.Form != strictyaml.List || len(v.Items) == 0 {
			return l.At(v, "list %s must contain integers, e.g. [0, 1, 2]", k.Text)
		}
		for _, e := range v.Items {
			num, err := strconv.ParseInt(e.Text, 10, 64)
			if e.Form != strictyaml.Scalar || e.Tag != "!!int" || err != nil {
				return l.At(e, "list %s must contain only integers", k.Text)
			}
			l.doc.declared.Lists[k.Text] = append(l.doc.declared.Lists[k.Text], num)
		}
	}
	return nil
}

// rules reads the lists hard and soft.
func (l *loader) rules(root *strictyaml.Node) error {
	names := map[string]int{}
	for _, key := range []string{"hard", "soft"} {
		n := root.Get(key)
		if n == nil {
			continue
		}
		if n.Form != strictyaml.List || len(n.Items) == 0 {
			return l.At(n, "%s must be a list of rules, each on its own line after a -", key)
		}
		for i, item := range n.Items {
			p, err := l.rule(item)
			if err != nil {
				return err
			}
			if p.name != "" && names[p.name] > 0 {
				return l.At(item, "duplicate rule name %s; first used on line %d", p.name, names[p.name])
			}
			names[p.name] = item.Line
			p.soft, p.place = key == "soft", key+" "+strconv.Itoa(i+1)
			l.doc.rules = append(l.doc.rules, p)
		}
	}
	return nil
}

// rule reads one rule, a text or {name, when}.
func (l *loader) rule(n *strictyaml.Node) (*pairRule, error) {
	if n.Form == strictyaml.Scalar {
		return l.condition(n)
	}
	if n.Form == strictyaml.List {
		return nil, l.At(n, "a rule must be a string or {name, when}, got a list%s", strictyaml.QuoteHint)
	}
	for _, k := range n.Keys {
		if k.Text != "name" && k.Text != "when" {
			hint := rule.DidYouMean(k.Text, []string{"name", "when"})
			hint = cmp.Or(hint, `; if it is a condition, quote it (YAML reads an unquoted ": " as a key and value)`)
			return nil, l.At(k, "a rule must be a string or {name, when}, got key %s%s", k.Text, hint)
		}
	}
	when := n.Get("when")
	if when == nil {
		return nil, l.At(n, "missing key when (the rule's condition)")
	}
	p, err := l.condition(when)
	if err != nil {
		return nil, err
	}
	if name := n.Get("name"); name != nil {
		if p.name, err = l.Word(name, "the rule's name"); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// condition compiles the text of a rule.
func (l *loader) condition(n *strictyaml.Node) (*pairRule, error) {
	r, err := l.doc.declared.ReadRule(&l.File, n, "a rule")
	return &pairRule{rule: r}, err
}
