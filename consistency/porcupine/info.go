package porcupine

// This file presents the details of a verbose check, which checkVerbose collects in a LinearizationInfo:
// as Porcupine's partial linearizations, as an explanation in text, and as an HTML report. For the last two
// it joins the partitions into one history with one verdict, and hands that to the packages report and page,
// which write the same for any of Pinyon's checks.

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"sort"
	"strings"
	"time"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/remark"
)

// LinearizationInfo holds the details of a check. Print it for an explanation, or pass it to [Visualize].
type LinearizationInfo struct {
	model   Model
	parts   []partition
	timeout time.Duration // 0: none
	// verdict has a spec.Part for each partition that is not empty. It refers to operations by their
	// index in newHistory(parts), which lists the partitions one after another.
	verdict     spec.Verdict
	orders      [][][]int // the result of PartialLinearizations: by partition, zero or one orders
	annotations []Annotation
}

// newInfo collects the results that a verbose check has left in parts.
func newInfo(m Model, parts []partition, timeout time.Duration) LinearizationInfo {
	m.protection = protectionForReports(parts)
	li := LinearizationInfo{model: m, parts: parts, timeout: max(0, timeout), orders: make([][][]int, len(parts))}
	v := &li.verdict
	opsSoFar := 0
	for i, p := range parts {
		if len(p.ops) == 0 {
			continue
		}
		if order := p.longestOrder(); len(order) > 0 {
			li.orders[i] = [][]int{algo.Map(order, func(op int32) int { return int(op) })}
		}
		part := p.result
		if part.Kind == spec.Violation && part.Explain == nil {
			part.Explain = &spec.Explanation{Prefix: slices.Clone(p.longest), Op: p.stuckOperation(), Before: -1}
		}
		part.Key = partitionKey(i, len(parts))
		part.Translate(func(op int32) int32 { return op + int32(opsSoFar) }) // to indexes in the joined history
		v.Parts = append(v.Parts, part)
		v.Kind = spec.Worse(v.Kind, part.Kind)
		opsSoFar += len(p.ops)
	}
	v.Remarks = m.remarksOn(v.Kind, parts)
	// In Porcupine, every operation has completed (OK) and has an output that is checked (Constrained).
	v.Counts = spec.Counts{OK: opsSoFar, Constrained: opsSoFar, Keys: len(v.Parts)}
	v.Split = true // the keys were checked separately
	return li
}

// longestOrder returns the longest legal order of p's operations that any search has found.
func (p *partition) longestOrder() []int32 {
	if p.result.Kind == spec.Consistent {
		return p.result.Witness
	}
	// The engine's explanation has a legal order too, its Prefix. But if it orders only the few operations of a
	// minimal counterexample (CoreOnly), it leaves out operations that would have to precede them.
	explanation := p.result.Explain
	if explanation != nil && len(explanation.Prefix) > len(p.longest) && !report.CoreOnly(&p.result) {
		return explanation.Prefix
	}
	return p.longest
}

// stuckOperation returns the first to return of the operations that p.longest lacks, or -1 if there is none.
func (p *partition) stuckOperation() int32 {
	place := order.Places(p.longest, len(p.ops))
	stuck := int32(-1)
	for x := range int32(len(p.ops)) {
		if place[x] < 0 && (stuck < 0 || p.ops[x].Return < p.ops[stuck].Return) {
			stuck = x
		}
	}
	return stuck
}

// PartialLinearizations returns at most one legal order for each partition, as
// indexes of its operations: a complete one if the partition is linearizable, and
// otherwise the longest that was found. That is as long as Porcupine's longest,
// unless the timeout expires or the search for it takes over two million further steps. With
// [Model.Order] or [Model.PendingExpires], an illegal partition may have a shorter order, or none.
func (li *LinearizationInfo) PartialLinearizations() [][][]int { return li.orders }

// PartialLinearizationsOperations is PartialLinearizations with the operations
// in place of their indexes.
func (li *LinearizationInfo) PartialLinearizationsOperations() [][][]Operation {
	result := make([][][]Operation, len(li.parts))
	for i, p := range li.parts {
		result[i] = [][]Operation{} // not nil, even without an order
		for _, order := range li.orders[i] {
			result[i] = append(result[i], algo.Map(order, func(x int) Operation { return p.ops[x] }))
		}
	}
	return result
}

// An Annotation is a note for [Visualize] about a moment or an interval, on the clock of the history. It
// is shown in the lane named Tag, or else in that of the client.
type Annotation struct {
	ClientId        int
	Tag             string
	Start           int64
	End             int64 // optional
	Description     string
	Details         string
	TextColor       string // a CSS color, such as "#333" or "red"; optional
	BackgroundColor string // likewise

	_ struct{} // forces keyed literals, so that fields can be added
}

// AddAnnotations adds notes for [Visualize] to show.
func (li *LinearizationInfo) AddAnnotations(annotations []Annotation) {
	li.annotations = append(li.annotations, annotations...)
}

// String explains the verdict. Porcupine has no such method.
func (li LinearizationInfo) String() string {
	var b strings.Builder
	h, _ := newHistory(li.parts)
	in, err := li.reportInput(h)
	if err == nil {
		for _, line := range in.WarningLines() {
			fmt.Fprintln(&b, line)
		}
		err = report.Text(&b, in, report.Options{})
	}
	if err != nil {
		return err.Error()
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// nameOperations names the operations of the illegal partitions as DescribeOperation does, so that a cause can say
// which operation has the bug. h must come from newHistory(li.parts).
func (li *LinearizationInfo) nameOperations(h *engineHistory) {
	describe := li.model.DescribeOperation
	first := 0
	for _, p := range li.parts {
		if describe != nil && p.result.Kind == spec.Violation {
			for i, name := range describedNames(describe, p.ops) {
				h.Ops[first+i].F = cmp.Or(name, h.Ops[first+i].F)
			}
		}
		first += len(p.ops)
	}
}

// describedNames returns the name of each operation, or "" for one without. It returns nil if there are so many
// different names that they must be data.
func describedNames(describe func(input, output any) string, ops []Operation) (names []string) {
	const mostNames = 32
	isKnown := map[string]bool{}
	for _, op := range ops {
		text := describeSafely(func() string { return describe(op.Input, op.Output) }, op.Input, op.Output)
		name := govalue.DescribedVerb(text, op.Input)
		isKnown[name] = true
		if len(isKnown) > mostNames {
			return nil
		}
		names = append(names, name)
	}
	return names
}

// reportInput returns what the packages report and page need. h must come from newHistory(li.parts).
func (li *LinearizationInfo) reportInput(h *engineHistory) (*report.Input, error) {
	li.model.applyLimit(h, li.parts...)
	li.nameOperations(h)
	s, err := newSubject(li.model, h)
	if err != nil {
		return nil, err
	}
	v := li.verdict
	v.Model = s.Model
	v.Level = linearizable.Name
	if len(v.Parts) == 0 {
		v.Kind = spec.Vacuous
	}
	// Path is what the report calls the history. CheckedLevel is the definition of the level that Level names.
	in := &report.Input{Path: "history", Level: v.Level, CheckedLevel: linearizable, Subject: s, Verdict: &v}
	if li.model.Order != nil {
		v.Oracles = []string{oracleName}
		in.Oracles = v.Oracles
		in.CheckedOracles = []order.Oracle{newOracle(&li.model, allOperations(li.parts))}
	}
	in.Reword = inOwnTerms
	in.Budget.Time = li.timeout   // also limits the time for explanations
	in.Recording.About = &h.About // has the names of the processes, and the notes that Visualize adds
	return in, nil
}

// pageExplanationWork limits the search for causes in Visualize to some tens of milliseconds.
const pageExplanationWork = 12_000

// Visualize writes the result of a check as one HTML page that needs no network. The texts come from the
// Describe functions of model. For a violation, the page shows the longest legal order, and the cause
// if a brief search finds one. Printing info searches for longer.
func Visualize(model Model, info LinearizationInfo, output io.Writer) error {
	info.model.DescribeOperation = model.DescribeOperation
	info.model.DescribeState = model.DescribeState
	model = model.withDescriptions()
	// endpoints are all calls and returns, sorted by time.
	h, endpoints := newHistory(info.parts)
	ops := allOperations(info.parts)
	for index, op := range ops {
		h.Ops[index].Hints = detailHints(model, op)
	}
	// rankOf converts a time on the user's clock to one of h, whose times are ranks of calls and returns.
	rankOf := func(t int64) int64 {
		return int64(sort.Search(len(endpoints), func(i int) bool { return endpoints[i].time >= t }))
	}
	if info.model.limits(info.parts...) { // reportInput then gives h the user's times
		rankOf = sinceFirstCall(ops)
	}
	timedOut, isGuess := info.timeouts(h)
	options := page.Options{TimedOut: timedOut}
	for _, a := range info.annotations {
		lane := cmp.Or(a.Tag, fmt.Sprint("client ", a.ClientId))
		end := max(a.Start, a.End)
		// Each annotation appears twice: on the timeline of annotations, and as a note among the operations.
		options.Annotations = append(options.Annotations, page.Annotation{
			Lane: lane, Start: a.Start, End: end, Text: a.Description, Details: a.Details,
			TextColor: a.TextColor, BackgroundColor: a.BackgroundColor,
		})
		h.Notes = append(h.Notes, history.Note{Name: lane + ": " + a.Description, From: rankOf(a.Start), To: rankOf(end)})
	}
	in, err := info.reportInput(h)
	if err != nil {
		return err
	}
	if isGuess && len(timedOut) > 0 {
		remark.ModelReading.Note(in, "operations that returned very late, after all calls, are drawn as pending "+
			"because they look like timeouts; that guess does not affect the verdict")
	}
	in.Verdict.Counts.OK -= len(options.TimedOut)
	in.Verdict.Counts.Info += len(options.TimedOut)
	in.Budget.ExplanationWork = pageExplanationWork
	return page.Write(output, in, options)
}

// detailHints returns the timestamps and the metadata of op as hints: named values that are attached to
// an operation. The HTML report lists an operation's hints in its details.
func detailHints(m Model, op Operation) []history.Hint {
	hints := []history.Hint{
		{Name: "call", Value: history.Int(op.Call)},
		{Name: "return", Value: history.Int(op.Return)},
	}
	if op.Metadata != nil {
		metadata := m.DescribeOperationMetadata(op.Metadata)
		hints = append(hints, history.Hint{Name: "metadata", Value: history.String(metadata)})
	}
	return hints
}

// VisualizePath is Visualize to a file.
func VisualizePath(model Model, info LinearizationInfo, path string) error {
	var b bytes.Buffer
	if err := Visualize(model, info, &b); err != nil {
		return err
	}
	return os.WriteFile(path, b.Bytes(), 0o666)
}
