package laws

// This file has the law that neither an alias nor the spelling of an operation's name changes a verdict, in any format.

import (
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/opname"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
	"pinyon/models"
)

// spellings are ways to write a name such as put-if-absent.
var spellings = []func(name string) string{
	func(name string) string { return name },
	func(name string) string { return strings.ToUpper(strings.ReplaceAll(name, "-", "_")) },
	func(name string) string { return strings.ToUpper(name[:1]) + strings.ReplaceAll(name[1:], "-", "") },
}

// operationsOf returns the operations of a built-in model or analysis.
func operationsOf(model string) []models.OpDoc {
	if analysis, err := models.LookupAnalysis(model); err == nil {
		return analysis.Entry().Ops
	}
	entry, _ := models.Lookup(model)
	return entry.Ops
}

// withOtherNames returns h with the nth name of each of its operations, in the given spelling. It also reports whether
// some operation has that many names.
func withOtherNames(h *simulated.History, n int, spell func(string) string) (renamed *simulated.History, hasNth bool) {
	ops := operationsOf(h.Store.Model)
	other := *h
	other.Ops = slices.Clone(h.Ops)
	for i, op := range other.Ops {
		at := opname.Find(op.F, len(ops), func(i int) (string, []string) { return ops[i].F, ops[i].Aliases })
		if at < 0 {
			continue
		}
		names := append([]string{ops[at].F}, ops[at].Aliases...)
		if n < len(names) {
			hasNth = true
			other.Ops[i].F = spell(names[n])
		}
	}
	return &other, hasNth
}

// asOldEDN saves a history as Knossos completes it: the call of a read has the value that the read returned.
var asOldEDN = &change{name: "save as EDN with answers in the calls", apply: func(h *simulated.History) (recording, bool) {
	ops := operationsOf(h.Store.Model)
	completed := *h
	completed.Ops = slices.Clone(h.Ops)
	for i, op := range completed.Ops {
		at := opname.Find(op.F, len(ops), func(i int) (string, []string) { return ops[i].F, ops[i].Aliases })
		if at >= 0 && opname.KindOf(ops[at].F) == opname.Read && ops[at].In == "" && op.Outcome == history.OK {
			completed.Ops[i].In = op.Out
		}
	}
	return asEDN(&completed)
}}

func TestNoAliasChangesAVerdict(t *testing.T) {
	effort.Slow(t)
	asNative := &change{name: "native", apply: func(h *simulated.History) (recording, bool) { return native(h), true }}
	for _, store := range simulated.All() {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			x := &trial{T: t, store: store, count: map[string]int{}, seed: *firstSeed + 1}
			for _, format := range append([]*change{asNative, asOldEDN}, otherFormats...) {
				for _, h := range x.passingAndFailing() {
					x.compareNames(h, format)
				}
			}
		})
	}
}

// compareNames fails the test if h has another outcome in a format once its operations have other names.
func (x *trial) compareNames(h *simulated.History, format *change) {
	original, _ := format.apply(h)
	want := x.outcomeOf(original)
	for n := 0; ; n++ {
		for _, spell := range spellings {
			renamed, hasNth := withOtherNames(h, n, spell)
			if !hasNth {
				return
			}
			saved, _ := format.apply(renamed)
			if got := x.outcomeOf(saved); got.kind != want.kind || (got.err == nil) != (want.err == nil) {
				x.Errorf("%s: %v becomes %v, in: %s", format.name, want, got, oneLine(renamed))
				return
			}
		}
	}
}
