package importers

// One status may mean different things for different operations: 0 is a success for a write, and a refusal for a
// tryLock. This file applies the words that a mapping gives for one operation, such as refused.trylock=0. It also finds
// the element that an acknowledgment names by a receipt.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
)

// wordsByOperation are the names that may have words of their own for one operation.
var wordsByOperation = []string{"ok", "fail", "info", "accepted", "refused", "missing"}

// settledStatus starts a status whose meaning is settled. The outcome follows it. No cell starts with a space.
const settledStatus = " settled as "

// ownStatus is a status of one operation.
type ownStatus struct{ operation, status string }

// assignOwnWords takes an assignment such as refused.trylock=0, which has been split into its three parts.
func (m *Mapping) assignOwnWords(meaning, operation, value string) error {
	if m.ownWords == nil {
		m.ownWords = map[ownStatus]string{}
		m.ownOperations = map[string]bool{}
	}
	m.ownOperations[opName(logtext.Unescape(operation))] = false
	for _, word := range logtext.SplitEscaped(value, '|') {
		at := ownStatus{operation: opName(logtext.Unescape(operation)), status: logtext.Unescape(word)}
		if other := m.ownWords[at]; other != "" {
			return fmt.Errorf("%q already means %s", at.status, other)
		}
		m.ownWords[at] = meaning
		if at.status != anyOtherStatus && strings.HasSuffix(at.status, anyOtherStatus) {
			m.statusStarts = append(m.statusStarts, at)
		}
	}
	m.derives = true
	return nil
}

// ownMeaning returns the name under which the mapping lists a status for this operation alone, or "".
func (d *deriver) ownMeaning(row *tableRow, operation, status string) string {
	if _, hasWords := d.m.ownOperations[operation]; !hasWords {
		return ""
	}
	d.m.ownOperations[operation] = true
	if status == "" && !d.m.noClock {
		// A row without a status is pending if it has no return time either.
		if _, hasReturn, _ := d.time(row, d.timeName()); !hasReturn { // an error is reported when the row is read
			return ""
		}
	}
	meaning := d.m.ownWords[ownStatus{operation: operation, status: status}]
	isListed := func(name string) bool { return slices.Contains(d.m.words[name], status) }
	if meaning != "" || status == "" || slices.ContainsFunc(wordsByOperation, isListed) {
		return meaning
	}
	for _, start := range d.m.statusStarts {
		if start.operation == operation && strings.HasPrefix(status, strings.TrimSuffix(start.status, anyOtherStatus)) {
			return d.m.ownWords[start]
		}
	}
	return d.m.ownWords[ownStatus{operation: operation, status: anyOtherStatus}]
}

// warnOfUnusedOwnWords warns of assignments such as fail.putt=0, whose operation no row has.
func (r *tableReader) warnOfUnusedOwnWords() {
	unused := map[string]bool{}
	for at, meaning := range r.m.ownWords {
		if !r.m.ownOperations[at.operation] {
			unused[meaning+"."+at.operation] = true
		}
	}
	for _, name := range algo.SortedKeys(unused) {
		r.rep.warnUnmatched("no row has the operation of %s=, so those statuses are not applied", name)
	}
}

// settle gives a row the outcome and the output that follow from the meaning of its status.
func (d *deriver) settle(row *tableRow, status cell, meaning string) {
	status.text = settledStatus + "ok"
	status.isResult = true
	f := d.operationOf(row)
	name := d.operationNamed(f).Name
	out, _ := d.get(row, "out") // an error is reported when the row is read
	switch {
	case meaning == "ok", meaning == "fail", meaning == "info":
		status.text = settledStatus + meaning
	case d.opts.Model == "namespace" && (meaning != "accepted" || name != "lookup"):
		answers := map[string]history.Value{"missing": history.String("ENOENT"), "refused": history.String("EEXIST")}
		if name == "unlink" {
			answers["refused"] = history.String("ENOTEMPTY")
		}
		out = status.holding(answers[meaning])
	case meaning == "accepted" && (orNull(out.v) != history.Null || returnsOldValue(name)):
	case meaning == "accepted" && d.operationNamed(f).kind.Finds(): // true, or a count of rows, would be taken for the value
		d.warnOnce("accepted read", d.rep.warnEitherWay, "the read on line %d has no value, although its status is "+
			"mapped with accepted.%s=; log the value, or if an empty cell means that it found nothing, use ok.%[2]s= "+
			"and nil= instead", row.line, row.name)
	case meaning == "accepted" && (name == "delete" || d.txns != nil):
		out = status.holding(history.Int(1)) // true would not say that the key existed
	case meaning == "accepted":
		out = status.holding(history.True)
	case meaning == "missing" && d.onlyReads(f):
		d.doubtValueOfMiss(out.v, row.line)
		out = status.holding(history.Null)
	case meaning == "missing" && d.opts.Model == "kv" && name != "delete":
		// Whatever the operation would have done, it changed nothing and found the key absent.
		row.derived.set("f", status.holding(history.String("get")))
		row.derived.set("in", status.holding(history.Absent))
		out = status.holding(history.Null)
	default:
		out = status.holding(history.False)
	}
	row.derived.set("outcome", status)
	row.derived.set("out", out)
}

// settledOutcome returns the outcome that settle has put in place of a status, or "".
func settledOutcome(status string) string {
	if outcome, isSettled := strings.CutPrefix(status, settledStatus); isSettled {
		return outcome
	}
	return ""
}

// receipt names a delivery. Some receipts are valid only for the process that got them, and others for all.
type receipt struct {
	process history.Value
	text    string
}

// delivery is an element, and the key of the queue that delivered it.
type delivery struct{ key, element cell }

// applyReceipt notes the receipts of a row that delivers elements. In any other row, it replaces the receipt with the
// element that was last delivered under it.
func (d *deriver) applyReceipt(row *tableRow) error {
	named, err := d.get(row, "receipt")
	if err != nil || orNull(named.v) == history.Null {
		return err
	}
	process, _ := d.get(row, "process") // errors are reported when the row is read
	key, _ := d.get(row, "key")
	out, _ := d.get(row, "out")
	if d.onlyReads(d.operationOf(row)) {
		receipts, isBatch := named.v.Elems()
		elements, _ := out.v.Elems()
		if !isBatch {
			receipts = []history.Value{named.v}
			elements = []history.Value{out.v}
		}
		for i := range min(len(receipts), len(elements)) {
			for _, holder := range [...]history.Value{process.v, history.Absent} {
				d.deliveries[receipt{holder, fName(receipts[i])}] = delivery{key, out.holding(elements[i])}
			}
		}
		return nil
	}
	for _, holder := range [...]history.Value{process.v, history.Absent} {
		if delivered, isKnown := d.deliveries[receipt{holder, named.text}]; isKnown {
			row.derived.set("key", delivered.key)
			row.derived.set("in", delivered.element)
			return nil
		}
	}
	return d.fail(named, "receipt", "no earlier row delivered an element with the receipt %s", orNone(named.text))
}
