package story

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/taxonomy"
)

// Story is what a pattern makes of a core: an Anomaly in positions of the scope.
type Story struct {
	Explorer   *cores.Explorer
	Name       string
	Code       string
	Title      string           // if the name would mislead
	Detail     string           // follows the name in the title
	Ops        []int32          // in the order of the reasons
	Cells      []int32          // of transactions: those that the reasons mention
	Culprit    int32            // -1: none stands out
	Failed     *Op              // a failed write to show before ops
	Support    *Op              // an operation outside the core to show after ops; see AddSupport
	labels     map[int32]string // of transactions
	Links      []Link
	Context    []string
	Conclusion string
	Advice     []string
	Doubt      string // advice, unless there is a better suspicion
	AnyStart   bool   // no other initial state would explain it
	Stale      *Stale
	Facts      *Facts
	Causes     []Cause
	Tried      string
	Overlap    []int32
	Bound      *Bound // its After is a position
	// What to keep of a long text: the words of about, or where it differs from reason.
	About, Reason string
}

// New begins a story about ops, which may repeat.
func New(e *cores.Explorer, name string, culprit int32, ops ...int32) *Story {
	s := &Story{Explorer: e, Name: name, Culprit: culprit, labels: map[int32]string{}}
	for _, x := range ops {
		if !slices.Contains(s.Ops, x) {
			s.Ops = append(s.Ops, x)
		}
	}
	return s
}

// Unnamed tells a core that fits no pattern.
func Unnamed(e *cores.Explorer) *Story {
	s := New(e, taxonomy.Impossible, -1, e.Shown(e.Core.Seeds)...)
	s.LinkInOrder()
	s.Conclusion = "No order that the level allows gives these results."
	if e.Core.IsWhole && e.Proof.Words != "" {
		s.Conclusion = wording.Sentence(wording.FirstLine(e.Proof.Words))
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
