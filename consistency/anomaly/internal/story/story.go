package story

// This file has the Story, and the ways to begin one.

import (
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// Story is what a pattern makes of a core: an Anomaly in positions of the scope.
type Story struct {
	Explorer    *cores.Explorer
	Name        string           // usually a constant of package taxonomy
	Code        string           // of an anomaly of transactions: "G2-item"
	Title       string           // replaces the name in the title, if that would mislead
	Detail      string           // follows the name in the title: "2 versions behind"
	Ops         []int32          // the operations to draw, in the order of the reasons
	Cells       []int32          // those that the reasons mention; nil unless the story is about transactions
	Culprit     int32            // the operation whose result is impossible, or -1 if none stands out
	Failed      *Op              // a failed write whose effect was seen, to show before Ops
	Support     *Op              // an operation outside the core to show after Ops; see AddSupport
	labels      map[int32]string // of transactions
	Links       []Link
	Context     []string // the sentences that lead up to the Conclusion
	Conclusion  string
	NextTest    taxonomy.Advice // how to settle the cause; it comes before the other advice
	Advice      []string
	Doubt       taxonomy.Advice // the last advice, unless there is a better suspicion
	DoubtsModel bool            // the Conclusion says that the model may be wrong
	AnyStart    bool            // no other initial state would explain it, so none is suggested
	IsOnlyLag   bool            // all results of the key are explained if reads may be late
	Stale       *Stale
	Facts       *Facts
	Causes      []Cause
	Tried       string  // a sentence that lists the causes which were tested
	Overlap     []int32 // two calls that seem to have raced, or nil
	Bound       *Bound  // its After is a position
	Cases       *Cases  // nil unless a replay has found the other cases of the anomaly
	// IsAboutAllCases says that Ops are only examples of the Cases, so that no small core was looked for.
	IsAboutAllCases bool
	// When a long text is shortened, it keeps the words of About, or else the place where it differs from Reason, which
	// is usually the model's reason to refuse the culprit.
	About, Reason string
}

// New begins a story about ops, which may repeat.
func New(e *cores.Explorer, name string, culprit int32, ops ...int32) *Story {
	return &Story{Explorer: e, Name: name, Ops: algo.AppendNew(nil, ops...), Culprit: culprit, labels: map[int32]string{}}
}

// Unnamed tells a core that fits no pattern.
func Unnamed(e *cores.Explorer) *Story {
	s := New(e, taxonomy.Impossible, -1, e.Shown(e.Core.Seeds)...)
	s.LinkInOrder()
	s.Conclusion = "No order that the level allows gives these results."
	if e.Core.IsWhole && e.Proof.Words != "" {
		s.Conclusion = wording.Sentence(phrase.FirstLine(e.Proof.Words))
	}
	return s
}

// TellWords shows operations with a sentence that is given.
func TellWords(e *cores.Explorer, name string, ops []int32, words string) *Story {
	s := New(e, name, -1, opset.Last(ops, cores.MaxOps)...)
	for _, x := range opset.Last(e.Returns(e.Core.Seeds), 1) {
		s.Culprit = x
	}
	s.LinkInOrder()
	s.Conclusion, s.About = words, words
	return s
}
