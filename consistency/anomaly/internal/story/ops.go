package story

// This file names operations in sentences.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// Op is an operation as a sentence cites it. Unlike a position, it may be of any history, such as the one that includes
// the failed operations.
type Op struct {
	At                 scope.HistoryIndex
	ID                 int64
	File               string // if the history was merged from several
	Line               int32  // of its call
	Process, Node, Key string
	Text               string // "get = 3"

	Subject  *spec.Subject
	Position int32 // in the View of Subject
}

// Describe returns the Op at position x of s.
func Describe(s *spec.Subject, x int32) Op {
	v := s.View
	op := Op{
		At: scope.HistoryIndex(v.Ops[x]), ID: s.ID(x), Subject: s, Position: x,
		Process: v.ProcessName[v.Process[x]], Node: v.NodeName[v.Node[x]], Key: v.KeyName[v.Key[x]],
		Text: history.Readable(scope.TextOf(s, x, false)),
	}
	if origin, ok := s.Origin(x); ok {
		op.Line = origin.Line
	}
	if s.File != nil {
		op.File = s.File(op.ID)
	}
	return op
}

// Places says where to find each operation: by its line, or by its id if lines do
// not tell them apart.
func Places(ops []Op) []string {
	places, _ := PlacesAndForm(ops)
	return places
}

// PlaceAmong says where to find the operation at position x of s, in a form that tells it from the others.
func PlaceAmong(s *spec.Subject, x int32, others ...int32) string {
	all := algo.AppendNew([]int32{x}, others...)
	return Places(algo.Map(all, func(y int32) Op { return Describe(s, y) }))[0]
}

// PlacesAndForm is Places, and also reports whether the operations are named by their ids.
func PlacesAndForm(ops []Op) (places []string, areIDs bool) {
	byID, byLine := make([]string, len(ops)), make([]string, len(ops))
	seen := map[string]bool{"line 0": true}
	for i, op := range ops {
		byID[i], byLine[i] = fmt.Sprintf("op %d", op.ID), fmt.Sprintf("line %d", op.Line)
		if name := filepath.Base(op.File); op.File != "" && op.Line > 0 {
			if !strings.Contains(name, op.Node) {
				name = filepath.Join(filepath.Base(filepath.Dir(op.File)), name)
			}
			byLine[i] = fmt.Sprintf("%s:%d", name, op.Line)
		}
		seen[byLine[i]] = true
	}
	if len(seen) <= len(ops) {
		return byID, true
	}
	return byLine, false
}

// Ref names x so that no other operation of the story is meant.
func (s *Story) Ref(x int32) string {
	e, v := s.Explorer, s.Explorer.View
	text := func(x int32) string {
		return wording.Quote(s.Excerpt(FullText(e, x)).ShortenTo(wording.MaxQuoted * 3 / 2))
	}
	name := text(x)
	others := opset.Last(s.Ops, cores.MaxOps)
	if len(e.Core.Ops) <= cores.MaxOps/2 { // it will be drawn whole
		others = opset.Union(others, e.Core.Ops)
	}
	alike := algo.Filter(others, func(y int32) bool { return y != x && v.Key[y] == v.Key[x] && text(y) == name })
	if slices.ContainsFunc(s.Ops, func(y int32) bool { return v.Key[y] != v.Key[x] }) {
		name += " on " + wording.Clip(v.KeyName[v.Key[x]], wording.MaxQuoted)
	}
	switch {
	case len(alike) == 0:
		return name
	case algo.All(alike, func(y int32) bool { return v.Process[y] != v.Process[x] }):
		return name + " by " + e.Client(x)
	}
	return name + " (" + PlaceAmong(e.Subject, x, others...) + ")"
}

// NodeWas returns the words that precede the lag in a title, such as "n2 was ", or "" if the culprit has no node.
func (s *Story) NodeWas() string {
	v := s.Explorer.View
	if node := v.NodeName[v.Node[s.Culprit]]; node != "" {
		return wording.Clip(node, wording.MaxQuoted) + " was "
	}
	return ""
}

// ValueText is wording.ValueText, keeping the part of v that matters.
func (s *Story) ValueText(v history.Value) string {
	if v == history.Absent {
		return wording.ValueText(v)
	}
	const verb = "= " // as if it were the result of an operation
	t := s.Excerpt(verb + v.Text())
	return strings.TrimPrefix(t.ShortenTo(len(verb)+wording.MaxQuoted*3/2), verb)
}

// RefAgain names x in a sentence that has already named both x and other. That is "the get" if only one of the two is
// a get, and otherwise the same as Ref.
func (s *Story) RefAgain(x, other int32) string {
	if verb, _, distinct := wording.DistinctVerbs(FullText(s.Explorer, x), FullText(s.Explorer, other)); distinct {
		return "the " + verb
	}
	return s.Ref(x)
}

// Excerpt prepares a text for shortening. It compares the text with the other operations of the story and with the
// model's reason for the refusal (s.Reason), to learn which part matters.
func (s *Story) Excerpt(text string) wording.Excerpt {
	const short = 20
	text = history.Readable(text)
	if len(text) <= short {
		return wording.PlainExcerpt(text)
	}
	others := []string{s.Reason}
	for _, x := range opset.Last(s.Ops, cores.MaxOps) {
		others = append(others, FullText(s.Explorer, x))
	}
	others = slices.DeleteFunc(others, func(o string) bool { return o == text })
	t := wording.Excerpt{Whole: text, Compact: wording.WithoutEmpty(text, others)}
	for i, o := range others {
		// Compact the other texts too, so that wording.FirstDifference compares like with like.
		others[i] = wording.WithoutEmpty(o, append(others[:i:i], text))
		if others[i] == t.Compact { // the two texts differ only in empty fields, so these must stay
			t.Compact = text
			others[i] = o
		}
	}
	t.Focus = wording.FindWord(t.Compact, s.About)
	if t.Focus < 0 {
		t.Focus = wording.FirstDifference(t.Compact, others)
	}
	return t
}

// FullText returns the text of x for a sentence. It starts from the model's text, "call = result". It restores a
// result that the model has cut off, and drops an input that the result repeats.
func FullText(e *cores.Explorer, x int32) string {
	inFlight := opset.Has(e.Core.InFlight, x)
	text := scope.TextOf(e.Subject, x, inFlight)
	if call, _, ok := strings.Cut(text, " = "); ok && e.HasValues() && !e.Subject.Transactional && !inFlight {
		in, out := e.Values(x)
		switch {
		// The pattern is short and ends the text, so the last 32 bytes suffice.
		case abridgedPattern().MatchString(text[max(0, len(text)-32):]):
			text = call + " = " + out.Label()
		case sameSteps(in, out):
			text = strings.Replace(text, " "+in.Label()+" = ", " = ", 1)
		}
	}
	return history.Readable(text)
}

// abridgedPattern matches the end of a list that a model has cut off.
var abridgedPattern = lazyregexp.New(`\.\.\. \d+ more[]}]$`)

// sameSteps reports whether in and out list the same steps of the form [verb key value]. A null value in the input
// matches any, since the result fills in the values of reads.
func sameSteps(in, out history.Value) bool {
	asked, _ := in.Elems()
	answered, _ := out.Elems()
	return len(asked) > 0 && slices.EqualFunc(asked, answered, func(a, b history.Value) bool {
		p, _ := a.Elems()
		q, _ := b.Elems()
		return len(p) == 3 && len(q) == 3 && p[0] == q[0] && p[1] == q[1] && (p[2] == q[2] || p[2] == history.Null)
	})
}
