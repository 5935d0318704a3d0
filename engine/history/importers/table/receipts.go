package table

// A queue may name each delivery by a receipt, which the acknowledgment then repeats in place of the element. This file
// finds that element.

import (
	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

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
	if err != nil || ingest.OrNull(named.v) == history.Null {
		return err
	}
	process, _ := d.get(row, "process") // errors are reported when the row is read
	key, _ := d.get(row, "key")
	out, _ := d.get(row, "out")
	if u := d.ruleOf(row, d.operationOf(row)); d.onlyReads(u.f) {
		out = u.result(out)
		receipts, isBatch := named.v.Elems()
		elements, _ := out.v.Elems()
		if !isBatch {
			receipts = []history.Value{named.v}
			elements = []history.Value{out.v}
		}
		for i := range min(len(receipts), len(elements)) {
			for _, holder := range [...]history.Value{process.v, history.Absent} {
				d.deliveries[receipt{holder, ingest.FName(receipts[i])}] = delivery{key, out.holding(elements[i])}
			}
		}
		return nil
	}
	for _, holder := range [...]history.Value{process.v, history.Absent} {
		if delivered, isKnown := d.deliveries[receipt{holder, named.text}]; isKnown {
			row.derived.set("key", delivered.key)
			row.derived.set("in", delivered.element.final())
			return nil
		}
	}
	return d.fail(named, "receipt", "no earlier row delivered an element with the receipt %s",
		ingest.OrNone(named.text))
}
