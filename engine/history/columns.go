package history

import (
	"fmt"
	"slices"
	"sort"
	"strconv"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Column holds one hint of all operations of a View, by type. A null hint counts as missing. Unusable returns a
// value that fits none of the types. If that is a decimal or an integer beyond 64 bits, Text returns it too. A nil
// Column has no hint for any operation.
type Column struct {
	Name string
	n    int     // the number of operations
	kind []Kind  // by operation, as in a cell; nil while the hint is rare
	num  []int64 // likewise
	// rare has the hints while few operations have one, in their order. With a row for every operation, a history whose
	// operations name their hints differently would take memory in the square of its length.
	rare    []cell
	strings []string
	lists   [][]int64
	objects []map[string]int64

	unusable []Value
	recorded *Column // the column from which WithInts or WithStrings made this one, or nil
}

// kindUnusable marks an operation whose hint was recorded, but fits none of the types of a Column. No Value has this
// kind.
const kindUnusable = ^Kind(0)

// cell is the hint of one operation.
type cell struct {
	op   int32
	kind Kind  // KindAbsent, KindInt, KindString, KindArray, KindObject or kindUnusable
	num  int64 // the integer, or the index into one of the slices of the Column
}

// rareShare says when a hint is rare: at most one operation in so many has it.
const rareShare = 64

func newColumn(name string, n int) *Column { return &Column{Name: name, n: n} }

// put stores the hint of an operation. Hints must be stored in the order of their operations.
func (c *Column) put(i int, kind Kind, num int64) {
	if c.kind == nil && len(c.rare) < c.n/rareShare {
		c.rare = append(c.rare, cell{op: int32(i), kind: kind, num: num})
		return
	}
	if c.kind == nil {
		c.kind = make([]Kind, c.n)
		c.num = make([]int64, c.n)
		for _, earlier := range c.rare {
			c.put(int(earlier.op), earlier.kind, earlier.num)
		}
		c.rare = nil
	}
	c.kind[i] = kind
	c.num[i] = num
}

// get returns the hint of operation i, as in a cell.
func (c *Column) get(i int32) (kind Kind, num int64) {
	switch {
	case c == nil:
		return KindAbsent, 0
	case c.kind != nil:
		return c.kind[i], c.num[i]
	}
	at := sort.Search(len(c.rare), func(at int) bool { return c.rare[at].op >= i })
	if at == len(c.rare) || c.rare[at].op != i {
		return KindAbsent, 0
	}
	return c.rare[at].kind, c.rare[at].num
}

// set stores v for operation i.
func (c *Column) set(i int, v Value) {
	// The mark of a final read is naturally written as a Boolean, so false says that there is no mark.
	if c.setUsable(i, v) || v == Absent || v == Null || c.Name == "final" && v == False {
		return
	}
	c.put(i, kindUnusable, int64(len(c.unusable)))
	c.unusable = append(c.unusable, v)
}

// setUsable stores v for operation i if v fits one of the column's types, and reports whether it does.
func (c *Column) setUsable(i int, v Value) bool {
	var num int64
	k := v.Kind()
	switch k {
	case KindInt:
		num, _ = v.Int64()
	case KindBool:
		// The mark of a final read is naturally written as true. Other Booleans say nothing about order.
		if c.Name != "final" || v != True {
			return false
		}
		k = KindInt
		num = 1
	case KindString, KindKeyword:
		s, _ := v.Str()
		k = KindString
		num = int64(len(c.strings))
		c.strings = append(c.strings, s)
	case KindArray:
		elems, _ := v.Elems()
		list := make([]int64, len(elems))
		for j, e := range elems {
			n, ok := e.Int64()
			if !ok {
				return false
			}
			list[j] = n
		}
		num = int64(len(c.lists))
		c.lists = append(c.lists, list)
	case KindMap:
		ms, _ := v.Members()
		if len(ms) != 1 || ms[0].Key != String("$timestamp") {
			return false
		}
		seconds, increment := mongoTimestamp(ms[0].Value)
		return seconds != Absent && increment != Absent && c.setUsable(i, Array(seconds, increment))
	case KindObject:
		ms, _ := v.Members()
		obj := make(map[string]int64, len(ms))
		for _, m := range ms {
			n, ok := m.Value.Int64()
			if !ok {
				return false
			}
			name, _ := m.Key.Str()
			obj[name] = n
		}
		num = int64(len(c.objects))
		c.objects = append(c.objects, obj)
	default:
		return false
	}
	c.put(i, k, num)
	return true
}

// mongoTimestamp returns the two parts of the value of a "$timestamp", each of which is Absent if it is missing.
// MongoDB's Extended JSON writes {"t": seconds, "i": increment}. Its driver for Node.js writes a string with one number
// of 64 bits, whose upper half is the seconds. Some drivers give that number a sign.
func mongoTimestamp(v Value) (seconds, increment Value) {
	digits, _ := v.Str()
	bits, err := strconv.ParseUint(digits, 10, 64)
	if err != nil {
		signed, err := strconv.ParseInt(digits, 10, 64)
		if err != nil {
			return v.Get("t"), v.Get("i")
		}
		bits = uint64(signed)
	}
	return Int(int64(bits >> 32)), Int(int64(uint32(bits)))
}

// Int returns the integer that operation i holds. It may be a string of digits, as
// JavaScript and protobuf write it.
func (c *Column) Int(i int32) (int64, bool) {
	if c != nil && c.kind != nil && c.kind[i] == KindInt {
		return c.num[i], true
	}
	return c.rareOrQuotedInt(i)
}

func (c *Column) rareOrQuotedInt(i int32) (int64, bool) {
	switch kind, num := c.get(i); kind {
	case KindInt:
		return num, true
	case KindString:
		if n, err := strconv.ParseInt(c.strings[num], 10, 64); err == nil {
			return n, true
		}
	}
	return 0, false
}

// Str returns the string that operation i holds.
func (c *Column) Str(i int32) (string, bool) {
	kind, num := c.get(i)
	if kind != KindString {
		return "", false
	}
	return c.strings[num], true
}

// List returns the array that operation i holds; it must not be changed.
func (c *Column) List(i int32) ([]int64, bool) {
	kind, num := c.get(i)
	if kind != KindArray {
		return nil, false
	}
	return c.lists[num], true
}

// At returns element k of the array that operation i holds.
func (c *Column) At(i int32, k int64) (int64, bool) {
	list, ok := c.List(i)
	if !ok || k < 0 || k >= int64(len(list)) {
		return 0, false
	}
	return list[k], true
}

// Object returns the object that operation i holds; it must not be changed.
func (c *Column) Object(i int32) (map[string]int64, bool) {
	kind, num := c.get(i)
	if kind != KindObject {
		return nil, false
	}
	return c.objects[num], true
}

// Field returns the member name of the object that operation i holds.
func (c *Column) Field(i int32, name string) (int64, bool) {
	members, _ := c.Object(i)
	n, ok := members[name]
	return n, ok
}

// Text returns what operation i holds as people read it.
func (c *Column) Text(i int32) (string, bool) {
	if !c.Has(i) {
		return "", false
	}
	if c.recorded != nil {
		return c.recorded.Text(i)
	}
	kind, num := c.get(i)
	switch kind {
	case kindUnusable:
		return c.unusable[num].Text(), true
	case KindInt:
		return strconv.FormatInt(num, 10), true
	case KindString:
		return c.strings[num], true
	case KindArray:
		return fmt.Sprint(c.lists[num]), true
	}
	object := c.objects[num]
	member := func(name string) string { return fmt.Sprintf("%s:%d", name, object[name]) }
	return "{" + phrase.Join(algo.SortedKeys(object), " ", member) + "}", true
}

// Has reports whether operation i holds anything that an oracle can use.
func (c *Column) Has(i int32) bool {
	kind, num := c.get(i)
	if kind == kindUnusable {
		return c.unusable[num].Kind() == KindBigInt || c.unusable[num].Kind() == KindDecimal
	}
	return kind != KindAbsent
}

// HasOnlyInts reports whether every hint in c is known to be an integer, which takes no pass over the operations.
func (c *Column) HasOnlyInts() bool {
	return c != nil && len(c.strings)+len(c.lists)+len(c.objects)+len(c.unusable) == 0
}

// Unusable returns the value that was recorded for operation i, if none of Int, Str, List and Object does. Examples are
// a decimal, a Boolean, an integer beyond 64 bits, and a list that contains one of these.
func (c *Column) Unusable(i int32) (Value, bool) {
	kind, num := c.get(i)
	if kind != kindUnusable {
		return Absent, false
	}
	return c.unusable[num], true
}

// slice returns the column of the operations keep.
func (c *Column) slice(keep []int32) *Column {
	d := *c
	d.n = len(keep)
	d.kind, d.num = pick(c.kind, keep), pick(c.num, keep)
	d.rare = nil
	for j := 0; j < len(keep) && c.rare != nil; j++ {
		if kind, num := c.get(keep[j]); kind != KindAbsent {
			d.put(j, kind, num)
		}
	}
	if c.recorded != nil {
		d.recorded = c.recorded.slice(keep)
	}
	return &d
}

// Columns are the hints of a View by name.
type Columns map[string]*Column

// manyHints is the number of names above which a slice of a View has only the hints that its operations may have.
const manyHints = 64

// slice returns the hints of the operations keep. If each key has hints of its own, a column of every name for every
// key would take memory in the square of the number of keys.
func (c Columns) slice(keep []int32) Columns {
	sliced := make(Columns, min(len(c), manyHints))
	for name, column := range c {
		if len(c) <= manyHints || column.kind != nil || slices.ContainsFunc(keep, column.isRecorded) {
			sliced[name] = column.slice(keep)
		}
	}
	return sliced
}

// isRecorded reports whether operation i has the hint, usable or not.
func (c *Column) isRecorded(i int32) bool {
	kind, _ := c.get(i)
	return kind != KindAbsent
}

// Names returns the names of the hints, sorted.
func (c Columns) Names() []string { return algo.SortedKeys(c) }

// HasAny reports whether operation i has some hint.
func (c Columns) HasAny(i int32) bool {
	for _, column := range c {
		if column.Has(i) {
			return true
		}
	}
	return false
}
