package strictyaml

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// Form says what a node of the file is.
type Form uint8

// The forms.
const (
	Scalar Form = iota
	List
	Table
)

func (f Form) String() string { return [...]string{"a single value", "a list", "a mapping"}[f] }

// Quoting says how a scalar was written.
type Quoting uint8

// The ways to write a scalar.
const (
	Plain Quoting = iota
	SingleQuoted
	DoubleQuoted
	Block // after | or >
)

// Node is one piece of the file. Only what can mean one thing gets this far:
// no explicit tags, anchors, aliases, merge keys or repeated keys.
type Node struct {
	Form      Form
	Tag       string // of a scalar: "!!str", "!!int", "!!null", ...
	Text      string // of a scalar; True is true, and ~ is null
	Quoting   Quoting
	Comment   bool // a comment stands behind a scalar on its line
	Line, Col int
	Keys      []*Node // of a table
	Items     []*Node // of a list, or the values of a table
}

// File is a YAML text, and what messages say about it.
type File struct {
	Path string
	Data []byte
	What string // "an oracle": what a file holds one of
	Has  string // "the keys oracle, version and an order": what it has at least

	IntegerKeys bool // a key may also be an integer, such as an HTTP status
	// AllowsAnchors says that anchors, aliases and merge keys are expanded, and not refused. That suits a file without
	// rules, in which an unquoted * or & cannot be meant as an operator.
	AllowsAnchors bool

	expansion expansion
}

// Parse reads the one document that the file must hold. Errors are
// *history.Error.
func (f *File) Parse() (*Node, error) {
	var doc, more yaml.Node
	dec := yaml.NewDecoder(bytes.NewReader(f.Data))
	err := dec.Decode(&doc)
	if errors.Is(err, io.EOF) || err == nil && (len(doc.Content) == 0 || doc.Content[0].Kind == yaml.ScalarNode && doc.Content[0].ShortTag() == "!!null") {
		return nil, f.Errorf(1, 0, "the file is empty; %s needs at least %s", f.What, f.Has)
	}
	if err != nil {
		return nil, f.syntax(err)
	}
	if err := dec.Decode(&more); err == nil {
		_, noun, _ := strings.Cut(f.What, " ") // without its article
		return nil, f.Errorf(more.Line, 0, "a second document begins here; a file holds one %s", noun)
	} else if !errors.Is(err, io.EOF) {
		return nil, f.syntax(err)
	}
	f.expansion = expansion{}
	return f.convert(doc.Content[0])
}

// QuoteHint says what a leading character does to an unquoted text.
const QuoteHint = `; if this is a rule, put it in quotes: a string that begins with ! * & [ { > | % @ " ' or a backtick means something else to YAML`

// convert refuses everything in n that a reader could take for something else.
func (f *File) convert(n *yaml.Node) (*Node, error) {
	fail := func(format string, args ...any) (*Node, error) {
		return nil, f.Errorf(n.Line, n.Column, format, args...)
	}
	if err := f.countNode(); err != nil {
		return nil, err
	}
	switch {
	case n.Kind == yaml.AliasNode && f.AllowsAnchors:
		return f.expandAlias(&Node{Text: n.Value, Line: n.Line, Col: n.Column}, func() (*Node, error) { return f.convert(n.Alias) })
	case n.Kind == yaml.AliasNode:
		return fail("*%s is an alias, and aliases are not supported%s", n.Value, QuoteHint)
	case n.Anchor != "" && !f.AllowsAnchors:
		return fail("&%s is an anchor, and anchors are not supported%s", n.Anchor, QuoteHint)
	case n.Style&yaml.TaggedStyle != 0:
		return fail("%s is read as a YAML tag, and tags are not supported%s", n.Tag, QuoteHint)
	}
	out := &Node{Text: n.Value, Tag: n.ShortTag(), Line: n.Line, Col: n.Column, Comment: n.LineComment != ""}
	switch n.Kind {
	case yaml.ScalarNode:
		switch {
		case n.Style&yaml.SingleQuotedStyle != 0:
			out.Quoting = SingleQuoted
		case n.Style&yaml.DoubleQuotedStyle != 0:
			out.Quoting = DoubleQuoted
		case n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
			out.Quoting = Block
		case out.Tag == "!!bool":
			out.Text = strings.ToLower(n.Value)
		case out.Tag == "!!null" && n.Value != "":
			out.Text = "null"
		}
		return out, nil
	case yaml.SequenceNode:
		out.Form = List
		for _, c := range n.Content {
			item, err := f.convert(c)
			if err != nil {
				return nil, err
			}
			out.Items = append(out.Items, item)
		}
		return out, nil
	case yaml.MappingNode:
		out.Form = Table
		return out, f.convertTable(n, out)
	}
	return fail("not allowed in %s", f.What)
}

func (f *File) convertTable(n *yaml.Node, out *Node) error {
	seen := map[string]int{}
	var mergeKey, merged *Node
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, err := f.convert(n.Content[i])
		if err != nil {
			return err
		}
		switch {
		case key.Tag == "!!merge" && !f.AllowsAnchors:
			return f.At(key, "merge keys (<<) are not supported")
		case key.Form != Scalar:
			return f.At(key, "a key must be a name, got %s%s", key.Form, QuoteHint)
		case key.Tag != "!!str" && key.Tag != "!!merge" && !(f.IntegerKeys && key.Tag == "!!int"):
			return f.At(key, "a key must be a name; YAML reads %s as %s", key.Text, TagName(key.Tag))
		case seen[key.Text] > 0:
			return f.At(key, "duplicate key %s; first defined on line %d", key.Text, seen[key.Text])
		}
		seen[key.Text] = key.Line
		value, err := f.convert(n.Content[i+1])
		if err != nil {
			return err
		}
		if key.Tag == "!!merge" {
			mergeKey = key
			merged = value
			continue
		}
		out.Keys, out.Items = append(out.Keys, key), append(out.Items, value)
	}
	if mergeKey != nil {
		return f.merge(out, mergeKey, merged)
	}
	return nil
}

// TagName says for people what YAML took a scalar for.
func TagName(tag string) string {
	return cmp.Or(tagNames[tag], tag)
}

var tagNames = map[string]string{"!!int": "an integer", "!!float": "a decimal", "!!bool": "a boolean",
	"!!null": "nothing (null)", "!!timestamp": "a date", "!!merge": "a merge key"}

var (
	yamlLine   = lazyregexp.New(`^line (\d+): `)
	fromParser = lazyregexp.New(`^did not find expected (key|'-'|',' or|node content|<)`)
	nestedRule = lazyregexp.New(`:\s+(all|some|any|at\s+(?:least|most))\s[^"']*:(\s|$)`)
	secondPair = lazyregexp.New(`^[^"'#]*:\s[^"'#]*:(\s|$)`)
	tabIndent  = lazyregexp.New(`^ *(\t)\s*\S`)
	aliasMark  = lazyregexp.New(`(^|[\s\[,:-])\*`)
)

// syntax puts an error of the YAML parser into words that help. The parser
// leaves out the line where it is the first, and always the column.
func (f *File) syntax(err error) error {
	msg := strings.TrimPrefix(err.Error(), "yaml: ")
	line := 1
	if m := yamlLine().FindStringSubmatch(msg); m != nil {
		line, _ = strconv.Atoi(m[1])
		msg = msg[len(m[0]):]
		if fromParser().MatchString(msg) {
			line++ // these count lines from 0
		}
	}
	switch {
	case strings.Contains(msg, "mapping values are not allowed"):
		if l, col := f.find(nestedRule(), line); l > 0 {
			return f.Errorf(l, col, `": " in an unquoted string starts a value, so this rule is not valid YAML; put it in quotes: when: "all s in xs: ..."`)
		}
		if l, _ := f.find(secondPair(), line); l > 0 {
			line = l
		}
		return f.Errorf(line, 0, `": " in an unquoted string starts a value; put it in quotes`)
	case strings.Contains(msg, "cannot start any token"), strings.Contains(msg, "a tab character"):
		if l, col := f.find(tabIndent(), line); l > 0 {
			return f.Errorf(l, col, "the line is indented with a tab, which YAML does not allow; use spaces")
		}
	case strings.Contains(msg, "unknown anchor"):
		if l, _ := f.find(aliasMark(), 0); l > 0 {
			line = l
		}
		return f.Errorf(line, 0, "%s%s", msg, QuoteHint)
	}
	return f.Errorf(line, 0, "not valid YAML: %s%s", msg, QuoteHint)
}

// find returns where the first group of re matches in a line, trying the lines at and next
// to near first (0: all lines), or 0.
func (f *File) find(re *regexp.Regexp, near int) (line, col int) {
	lines := strings.Split(string(f.Data), "\n")
	try := []int{near, near + 1, near - 1}
	if near == 0 {
		try = algo.Map(algo.Identity(len(lines)), func(i int32) int { return int(i) + 1 })
	}
	for _, l := range try {
		if l < 1 || l > len(lines) {
			continue
		}
		if at := re.FindStringSubmatchIndex(lines[l-1]); at != nil {
			return l, 1 + len([]rune(lines[l-1][:at[2]]))
		}
	}
	return 0, 0
}
