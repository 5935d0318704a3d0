package notation

// This file reads the hints of a history by their notations. Each function that makes a column leaves out the values
// that it cannot read, and the column's Text stays what was recorded.

import "pinyon/engine/history"

// KeyOf returns the key of the hint that operation op has in c. ok is false if it has none in this notation.
func (n *Notation) KeyOf(c *history.Column, op int32) (key string, ok bool) {
	return n.Key(n.textOf(c, op))
}

// textOf returns the text of the hint that operation op has in c, or "" if it has none that this notation can read.
// Only int, decimal and gtid can read a number. Its digits are not hexadecimal, and 1.10 is the same number as 1.1.
func (n *Notation) textOf(c *history.Column, op int32) (text string) {
	if n.pattern == "int" || n.pattern == "decimal" || n.pattern == "gtid" {
		text, _ = c.Text(op)
	} else {
		text, _ = c.Str(op)
	}
	return text
}

// Int64Of is Int64 for the hint that operation op has in c.
func (n *Notation) Int64Of(c *history.Column, op int32) (int64, bool) {
	if n.pattern == "int" {
		return c.Int(op)
	}
	return n.Int64(n.textOf(c, op))
}

// FirstWide returns the first operation whose hint in c is in this notation, but is no integer of 64 bits, or -1.
func (n *Notation) FirstWide(c *history.Column) int32 {
	for op := range int32(c.Len()) {
		if _, fits := n.Int64Of(c, op); fits || !c.Has(op) {
			continue
		}
		if _, ok := n.KeyOf(c, op); ok {
			return op
		}
	}
	return -1
}

// Integers returns c with the integers of 64 bits that its hints write.
func (n *Notation) Integers(c *history.Column) *history.Column {
	if n.pattern == "int" {
		return c
	}
	return c.WithInts(func(op int32) (int64, bool) { return n.Int64Of(c, op) })
}

// Keys returns c with the keys of its hints as its strings.
func (n *Notation) Keys(c *history.Column) *history.Column {
	return c.WithStrings(func(op int32) (string, bool) { return n.KeyOf(c, op) })
}

// Rank replaces each of the named columns in hints by one that has the ranks of its positions as its integers. They
// are ranked together, so that a hint can be compared with another. Only a position above zero gets a rank above 0.
func Rank(hints history.Columns, names []string, notationOf func(name string) *Notation) {
	var keys []string
	for _, name := range names {
		column := hints[name]
		n := notationOf(name)
		for op := range int32(column.Len()) {
			key, _ := n.KeyOf(column, op)
			keys = append(keys, key)
		}
	}
	ranks := Ranks(keys)
	rankOfZero := int64(-1)
	for i, key := range keys {
		if key != "" && (IsZero(key) || key[0] < zero) {
			rankOfZero = max(rankOfZero, ranks[i])
		}
	}
	for _, name := range names {
		if column := hints[name]; column != nil {
			hints[name] = column.WithInts(func(op int32) (int64, bool) { return ranks[op] - rankOfZero, ranks[op] >= 0 })
			ranks = ranks[column.Len():]
		}
	}
}
