package oracles

// This file lets a built-in oracle read positions as stores print them, such as 0/304AE70 or a time. Unlike a file, it
// declares no notation, so it takes the well-known one in which all positions of the history are written.
// A value that is no position in any notation counts as missing, and says nothing about the others.

import (
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/notation"
)

// readPrinted is readHints for an oracle without declarations. In any notation, a plain 0 comes before all positions,
// since clients record it for a key that never existed.
func (d *document) readPrinted(v *history.View) (read *history.View, ranked []string) {
	if d.orderBy == nil || len(d.orderBy.write) > 1 {
		return v, nil
	}
	names := slices.DeleteFunc(d.sortedHints(), func(name string) bool { return v.Hints[name] == nil })
	if !slices.ContainsFunc(names, func(name string) bool { return hasPrinted(v, v.Hints[name]) }) {
		return v, nil
	}
	var texts []string // of one hint after the other; "" if it is missing
	lostZeros := false // parsing drops the trailing zeros of an unquoted decimal
	for _, name := range names {
		for op := range int32(v.N) {
			if value, ok := v.Hints[name].Unusable(op); ok && value.Kind() == history.KindDecimal {
				lostZeros = true
			}
			texts = append(texts, printedText(v.Hints[name], op))
		}
	}
	written := commonNotation(texts, lostZeros)
	if written == nil {
		return v, nil
	}
	numbers, areRanks := numbersOf(texts, written)
	if areRanks && d.countsEntries() {
		return v, nil
	}
	copied := *v
	copied.Hints = maps.Clone(v.Hints)
	for k, name := range names {
		first := k * v.N
		copied.Hints[name] = v.Hints[name].WithInts(func(op int32) (int64, bool) {
			return numbers[first+int(op)], texts[first+int(op)] != ""
		})
	}
	if areRanks {
		ranked = names
	}
	return &copied, ranked
}

// hasPrinted reports whether some hint in c may be a position, but is no integer of 64 bits.
func hasPrinted(v *history.View, c *history.Column) bool {
	return !c.HasOnlyInts() && slices.ContainsFunc(v.Positions(), func(op int32) bool {
		_, isInt := c.Int(op)
		_, isList := c.List(op)
		return !isInt && !isList && printedText(c, op) != ""
	})
}

var hexNotation = notation.Parse("hex")

// printedText returns the hint of op in c, or "" if it is missing or fits no well-known notation.
func printedText(c *history.Column, op int32) string {
	text, _ := c.Text(op)
	if text == "" { // as after every timeout; trying each notation would be slow
		return ""
	}
	// Hexadecimal digits are kept, because they show that a neighbor such as 1e5 is no decimal.
	if _, isHex := hexNotation.Key(text); !isHex && notation.Guess(text) == nil {
		return ""
	}
	return text
}

// saysNone reports whether the hint of op in c is an empty string, or some program's word for null, such as None.
func saysNone(c *history.Column, op int32) bool {
	text, isString := c.Str(op)
	return isString && (text == "" || history.WordOfText(text) == history.WordNull)
}

func isNoPosition(text string) bool { return text == "" || text == "0" }

// commonNotation returns the notation of all positions among texts, or nil if there is none or it is in doubt.
// lostZeros says that decimals may have been written with more zeros at their end.
func commonNotation(texts []string, lostZeros bool) *notation.Notation {
	texts = slices.DeleteFunc(slices.Clone(texts), isNoPosition)
	isMarkedHex := func(text string) bool {
		_, ok := hexNotation.Key(text)
		return ok && strings.HasPrefix(text, "0x")
	}
	if algo.All(texts, isMarkedHex) {
		return hexNotation
	}
	written := notation.Guess(texts...)
	// A hybrid clock may print a counter after the point, so that 1.10 follows 1.9. Padding removes the doubt.
	if written != nil && written.String() == "decimal" && !arePadded(texts, lostZeros) {
		return nil
	}
	return written
}

// arePadded reports whether decimals were written with a fixed number of digits after the point. Once their trailing
// zeros are lost, only a leading zero shows that, as in 5.02, since no plain counter begins with one.
func arePadded(decimals []string, lostZeros bool) bool {
	fractions := algo.Map(decimals, func(text string) string {
		_, fraction, _ := strings.Cut(text, ".")
		return fraction
	})
	if lostZeros {
		return slices.ContainsFunc(fractions, func(digits string) bool { return len(digits) > 1 && digits[0] == '0' })
	}
	return algo.All(fractions, func(digits string) bool { return len(digits) == len(fractions[0]) })
}

// numbersOf returns an integer for each text, which is 0 if it is no position. Unless the notation counts entries and
// all values fit in 64 bits, the others are only ranks.
func numbersOf(texts []string, written *notation.Notation) (numbers []int64, areRanks bool) {
	numbers = make([]int64, len(texts))
	keys := make([]string, len(texts))
	for i, text := range texts {
		if isNoPosition(text) {
			continue
		}
		if key, _ := written.Key(text); !notation.IsZero(key) {
			keys[i] = key
		}
		if !areRanks {
			var fits bool
			numbers[i], fits = written.Int64(text)
			areRanks = !fits || !strings.HasPrefix(text, "0x") && written.String() != "gtid"
		}
	}
	if areRanks {
		numbers = algo.Map(notation.Ranks(keys), func(rank int64) int64 { return rank + 1 })
	}
	return numbers, areRanks
}

// noteUnreadHints adds the first value of each hint to r that an oracle without declarations cannot use. read is what
// readHints made of recorded.
func (d *document) noteUnreadHints(recorded, read *history.View, r *order.Rules) {
	if d.declared.Fields != nil {
		return
	}
	for _, name := range d.sortedHints() {
		column := recorded.Hints[name]
		usable := read.Hints[name]
		if usable == column && column.HasOnlyInts() {
			continue
		}
		for op := range int32(column.Len()) {
			if _, isInt := usable.Int(op); isInt {
				continue
			}
			_, isList := usable.List(op)
			_, isUnusable := column.Unusable(op)
			if isList || !isUnusable && !column.Has(op) || saysNone(column, op) {
				continue
			}
			hint := order.UnreadableHint{
				Op: op, Index: recorded.Ops[op], Name: name, Value: recordedText(column, op),
				Advice: "Record all positions in one well-known notation, or declare theirs in an oracle file",
			}
			if guess := notation.Guess(printedText(column, op)); guess != nil {
				hint.Advice += ", where this one is " + guess.String()
			}
			if !isUnusable {
				hint.Problem = "is not an integer of 64 bits"
			}
			r.Unreadable = append(r.Unreadable, hint)
			break
		}
	}
}
