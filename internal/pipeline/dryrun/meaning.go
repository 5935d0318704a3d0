package dryrun

// This file puts into words what a model has made of an operation, for a dry run. It asks only the Subject that the
// search would get, and never looks at a recorded answer. So if an answer is misread, the words show the misreading.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// meaning is report.OperationKind.Effect and Meaning.
type meaning struct{ effect, text string }

// effectUnchecked is the effect of an operation whose result might have mattered, but is not checked.
const effectUnchecked = "unchecked"

var (
	meansFailed       = meaning{"failed", "failed, so it certainly had no effect"}
	meansPending      = meaning{"pending", "pending: it may have taken effect at any time after its call, or never"}
	meansPendingRead  = meaning{"pending", "pending, and it changes nothing, so it is left out"}
	meansSucceeded    = meaning{"succeeded", "succeeded"}
	meansDone         = meaning{"succeeded", "took effect; it has no result to check"}
	meansDoneIfLegal  = meaning{"succeeded", "took effect, which must have been possible at that point"}
	meansUpdated      = meaning{"completed", "completed, and its result is checked"}
	meansCommitted    = meaning{"succeeded", "committed"}
	meansRead         = meaning{"read", "a read, whose result is checked"}
	meansFoundNothing = meaning{"found-nothing", "found nothing, which is checked"}
	meansRefused      = meaning{"refused", "refused, or found nothing to change, which is checked"}
	meansNoChange     = meaning{"no-change", "changed nothing, and its result is checked"}
	meansUnchecked    = meaning{effectUnchecked, "completed, but its result is not checked: any would do"}

	// An analysis has no steps that could say what an operation changes, or which results are tested.
	meansCompleted    = meaning{"completed", "completed, and its result goes to the analysis"}
	meansAcknowledged = meaning{"completed", "completed, with no result for the analysis"}
	meansNull         = meaning{"found-nothing", "found nothing"}
	meansNo           = meaning{"refused", "answered no"}
)

// meanings gives the meaning of each operation of a history.
type meanings struct {
	h        *history.Raw
	s        *spec.Subject   // nil if the history could not be decoded
	position []int32         // in s.View, by operation; -1 for one that the model leaves out
	analyses map[string]bool // the names of the analyses among the models
	// If there are several models, modelOfKey has that of each key of s.View. A failed operation is not in the View, so
	// it is listed under the model of another one with its name: modelOfCall has that by name and recorded key, and
	// by name alone.
	modelOfKey  map[int32]string
	modelOfCall map[[2]string]string
}

// newMeanings returns the meanings of the operations of the dry run.
func (d *dryRun) newMeanings() *meanings {
	m := &meanings{h: d.Input.Raw, s: d.Subject, analyses: map[string]bool{}}
	if m.s == nil {
		return m
	}
	m.position = slices.Repeat([]int32{-1}, m.h.Len())
	for x, i := range m.s.View.Ops {
		m.position[i] = int32(x)
	}
	model := d.Definitions.Model
	for _, rule := range append([]models.Rule{{Model: model}}, model.Rules...) {
		_, m.analyses[rule.Model.Name] = rule.Model.Analysis()
	}
	if m.s.ModelOf != nil {
		m.findModels()
	}
	return m
}

// findModels sets m.modelOfKey and m.modelOfCall.
func (m *meanings) findModels() {
	v := m.s.View
	m.modelOfKey = map[int32]string{}
	m.modelOfCall = map[[2]string]string{}
	for x, i := range v.Ops {
		if m.modelOfKey[v.Key[x]] == "" {
			m.modelOfKey[v.Key[x]] = m.s.ModelOf(v.Slice([]int32{int32(x)}))
		}
		m.modelOfCall[[2]string{m.h.F(int(i)), m.h.Key(int(i))}] = m.modelOfKey[v.Key[x]]
		m.modelOfCall[[2]string{m.h.F(int(i))}] = m.modelOfKey[v.Key[x]]
	}
}

// of returns the meaning of operation i, and its model if the history has several.
func (m *meanings) of(i int) (model string, means meaning) {
	if m.s == nil {
		return "", map[history.Outcome]meaning{history.Fail: meansFailed, history.Info: meansPending}[m.h.Outcome(i)]
	}
	x := m.position[i]
	if x < 0 {
		name := m.h.F(i)
		return cmp.Or(m.modelOfCall[[2]string{name, m.h.Key(i)}], m.modelOfCall[[2]string{name}]), meansFailed
	}
	v := m.s.View
	model = m.modelOfKey[v.Key[x]]
	isAnalysis := m.analyses[model] || m.analyses[m.s.Model]
	switch {
	case v.Info[x] && !isAnalysis && v.Idle != nil && v.Idle[x]:
		return model, meansPendingRead
	case v.Info[x]:
		return model, meansPending
	case isAnalysis:
		return model, m.inAnalysis(x)
	}
	return model, m.inModel(x)
}

// output returns the decoded output of the operation at position x, and whether it has one. The value is Absent if the
// model has a type of its own for outputs.
func (m *meanings) output(x int32) (value history.Value, known bool) {
	if m.s.Output == nil {
		return history.Absent, true
	}
	out := m.s.Output(x)
	if yes, isBool := out.(bool); isBool {
		return history.Bool(yes), true
	}
	value, _ = out.(history.Value)
	return value, out != nil
}

// inModel returns the meaning of the completed operation at position x.
func (m *meanings) inModel(x int32) meaning {
	s := m.s
	out, known := m.output(x)
	alwaysReads := s.Asks != nil && s.Asks(x)
	changedNothing := s.View.Read != nil && s.View.Read[x]
	switch {
	case !known && (alwaysReads || m.h.NoOut(int(s.View.Ops[x]))):
		return meansUnchecked
	case s.Transactional:
		return meansCommitted
	case !s.Tests(x) && changedNothing:
		return meansUnchecked
	case !s.Tests(x):
		return meansDone
	case !known:
		return meansDoneIfLegal
	case changedNothing && out == history.Null:
		return meansFoundNothing
	case alwaysReads:
		return meansRead
	case changedNothing && out == history.False:
		return meansRefused
	case changedNothing:
		return meansNoChange
	case out == history.True:
		return meansSucceeded
	}
	return meansUpdated
}

// inAnalysis returns the meaning of the completed operation at position x, which an analysis judges.
func (m *meanings) inAnalysis(x int32) meaning {
	out, known := m.output(x)
	switch {
	case !known:
		return meansAcknowledged
	case out == history.Null:
		return meansNull
	case out == history.False:
		return meansNo
	}
	return meansCompleted
}

// keyOf returns the name of the object of operation i. The model may have made another of the recorded key.
func (m *meanings) keyOf(i int) string {
	if m.s == nil || m.position[i] < 0 {
		return m.h.Key(i)
	}
	return m.s.View.KeyName[m.s.View.Key[m.position[i]]]
}

// decoded returns the key of operation i, and the model's text for the operation, or "" if the model has none.
func (m *meanings) decoded(i int) (key, text string) {
	if m.s != nil && m.position[i] >= 0 {
		// Some models also append NoResult to an operation whose answer only acknowledges it.
		text = strings.TrimSuffix(m.s.ShownText(m.position[i]), spec.NoResult)
	}
	return history.Readable(m.keyOf(i)), anomaly.Clip(history.Readable(text), maxLineKept)
}
