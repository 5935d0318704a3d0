package statements

// This file has histories in a form that depends on neither the model nor the oracle, and writes them as files.

import (
	"fmt"
	"slices"
	"strings"
)

// The clients and the keys of the histories that are written by hand.
const (
	ann, bob, cy, lastClient = 0, 1, 2, 3
	x, y                     = 0, 1
)

const (
	absent     = 0  // the value of a key that has none
	noPosition = -1 // the position of an operation without hints
)

// An operation is one call. The calls of a history follow one another in real time, unless overlapsAll is set.
type operation struct {
	process, key int
	f            string // read, write, swap, cas or delete
	found        int    // the value that a read or a swap returned, or that a cas expected
	stored       int
	isRefused    bool // of a cas
	isPending    bool
	overlapsAll  bool // it overlaps all operations but the last two

	position int // of a write, its own; of a read, that of the last write that its replica had applied
	source   int // of a read, the position of the write that it saw
	shard    int

	// fault changes the hints to those that a faulty store reports. It may be nil.
	fault func(*operation)
}

func write(process, key, value, position int) operation {
	return operation{process: process, key: key, f: "write", stored: value, position: position}
}

func read(process, key, value, position int) operation {
	return operation{process: process, key: key, f: "read", found: value, position: position, source: position}
}

func swap(process, key, found, stored, position int) operation {
	return operation{process: process, key: key, f: "swap", found: found, stored: stored, position: position}
}

func cas(process, key, found, stored, position int) operation {
	return operation{process: process, key: key, f: "cas", found: found, stored: stored, position: position}
}

func remove(process, key, position int) operation {
	return operation{process: process, key: key, f: "delete", position: position}
}

func timedOut(process, key, value int) operation {
	return operation{process: process, key: key, f: "write", stored: value, position: noPosition, isPending: true}
}

// reports returns o with the fault that it reports another position.
func (o operation) reports(position int) operation {
	o.fault = func(o *operation) { o.position = position }
	return o
}

// names returns o with the fault that it names another write as its source.
func (o operation) names(source int) operation {
	o.fault = func(o *operation) { o.source = source }
	return o
}

func (o operation) from(source int) operation {
	o.source = source
	return o
}

func (o operation) inShard(shard int) operation {
	o.shard = shard
	return o
}

func (o operation) overlapping() operation {
	o.overlapsAll = true
	return o
}

func (o operation) isRead() bool { return o.f == "read" || o.isRefused }

func withFaults(ops []operation) []operation {
	ops = slices.Clone(ops)
	for i := range ops {
		if ops[i].fault != nil {
			ops[i].fault(&ops[i])
		}
	}
	return ops
}

// withEnding appends a write and a read of it. Then no history is vacuous, and the level eventual has a settled read.
func withEnding(ops []operation) []operation {
	next := 1
	for _, o := range ops {
		next = max(next, o.position+1)
	}
	return slices.Concat(ops, []operation{write(lastClient, x, 9, next), read(lastClient, x, 9, next)})
}

// A hinter returns the hints of ops[i] as the fields of a JSON object.
type hinter func(ops []operation, i int) string

// text returns a history file, in which a call starts every 10 ms. hints may be nil.
func text(ops []operation, form form, hints hinter) string {
	const interval, duration = 10_000_000, 2_000_000
	var b strings.Builder
	b.WriteString(`{"pinyon":"history","version":1}` + "\n")
	for i, o := range ops {
		start := (i + 1) * interval
		end := start + duration
		if o.overlapsAll {
			start = 0
			end = (len(ops)-2)*interval + 2*duration
		}
		fmt.Fprintf(&b, `{"process":%d,%s,"invoke":%d`, o.process, form.call(o), start)
		if o.isPending {
			b.WriteString(`,"outcome":"info"`)
		} else {
			fmt.Fprintf(&b, `,"return":%d,"outcome":"ok"`, end)
		}
		if hints != nil && o.position != noPosition {
			fmt.Fprintf(&b, `,"hints":{%s}`, hints(ops, i))
		}
		b.WriteString("}\n")
	}
	return b.String()
}

func jsonValue(value int) string {
	if value == absent {
		return "null"
	}
	return fmt.Sprint(value)
}

// singleCall returns the fields of o for a model whose keys are separate objects.
func singleCall(o operation) string {
	call := fmt.Sprintf(`"f":%q,"key":"k%d"`, o.f, o.key)
	result := jsonValue(o.found)
	switch o.f {
	case "write", "swap":
		call += `,"in":` + jsonValue(o.stored)
	case "cas":
		call += fmt.Sprintf(`,"in":[%s,%d]`, jsonValue(o.found), o.stored)
		result = fmt.Sprint(!o.isRefused)
	}
	if o.isPending || o.f == "write" || o.f == "delete" {
		return call
	}
	return call + `,"out":` + result
}

// transactionCall returns the fields of o as a transaction. A refused cas has no such form.
func transactionCall(o operation) string {
	step := func(verb string, value int) string {
		return fmt.Sprintf(`[%q,"k%d",%s]`, verb, o.key, jsonValue(value))
	}
	name := "txn"
	in := step("r", absent) + "," + step("w", o.stored)
	out := step("r", o.found) + "," + step("w", o.stored)
	switch o.f {
	case "write":
		return `"f":"write","in":[` + step("w", o.stored) + "]"
	case "delete":
		return `"f":"txn","in":[` + step("delete", absent) + "]"
	case "read":
		name = "read"
		in = step("r", absent)
		out = step("r", o.found)
	}
	if o.isPending {
		return fmt.Sprintf(`"f":%q,"in":[%s]`, name, in)
	}
	return fmt.Sprintf(`"f":%q,"in":[%s],"out":[%s]`, name, in, out)
}
