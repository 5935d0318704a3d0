package guided

// This file finds values in Go data of unknown meaning. It numbers the integers and strings that
// updates write, and then looks for them in outputs and states, for clues.go and choices.go.
// govalue.Scanner walks the data by reflection, and calls a function for each integer and string.
//
// A model may join values into one string, as an append to a text does. So strings are also
// searched inside: if the inputs have "a", "ab" and 12, the output "ab,a,12" shows "ab", "a" and
// 12. Each match costs a binary search among the known strings.

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// dictionary numbers the integers and strings that updates write, and finds them again in outputs and
// states. Zero and the empty string are left out, since they fill unused fields.
type dictionary struct {
	// ints and strings map each value to its number. They share one numbering.
	ints    map[int64]int32
	strings map[string]int32
	// byWords says that the values are not whole strings, but the words in them.
	byWords bool
	// sorted has the known strings in ascending order.
	sorted []string
	// numbers has the number of each string of sorted.
	numbers []int32
	// longestPrefix has, for each string of sorted, the index of the longest other string that it
	// begins with, or -1.
	longestPrefix []int32
	// isFirstByte says, by byte, that some known string begins with it.
	isFirstByte [256]bool
	// found collects the numbers of the values during one scan.
	found []int32
	// lastLongText is the last long string that findInOutput has met, and bytesPerValue is the distance of its values.
	lastLongText  string
	bytesPerValue int
}

// count returns how many values are known.
func (d *dictionary) count() int { return len(d.ints) + len(d.strings) }

// learn numbers the values in some Go data, and returns their numbers.
func (d *dictionary) learn(data any) []int32 {
	d.found = nil
	// Maps are walked in a fixed order, so that the numbering is the same in every run. There is no limit on size.
	s := govalue.Scanner{Sorted: true, Limit: math.MaxInt32}
	s.Int = func(n int64) { addValue(d, d.ints, n) }
	s.String = func(text string) { addValue(d, d.strings, text) }
	if d.byWords {
		addWord := s.String
		s.String = func(text string) { splitWords(text, s.Int, addWord) }
	}
	s.Scan(data)
	return d.found
}

// addValue appends the number of a value to d.found, and gives it a number first if it is new.
// numbers is d.ints or d.strings.
func addValue[T comparable](d *dictionary, numbers map[T]int32, value T) {
	if value == *new(T) {
		return
	}
	n, known := numbers[value]
	if !known {
		n = int32(d.count())
		numbers[value] = n
	}
	d.found = append(d.found, n)
}

// buildIndex prepares for find. It is called once, after all values are learned.
func (d *dictionary) buildIndex() {
	if d.byWords {
		return // words are looked up in the maps
	}
	d.sorted = algo.SortedKeys(d.strings)
	for i, text := range d.sorted {
		d.isFirstByte[text[0]] = true
		d.numbers = append(d.numbers, d.strings[text])
		d.longestPrefix = append(d.longestPrefix, d.findPrefix(int32(i-1), text))
	}
}

// findPrefix returns the index in sorted of the longest known string that text begins with, or -1.
// at is the index of the last string that sorts before text. Every known prefix of text is a prefix
// of that string too.
func (d *dictionary) findPrefix(at int32, text string) int32 {
	for at >= 0 && !strings.HasPrefix(text, d.sorted[at]) {
		at = d.longestPrefix[at]
	}
	return at
}

// find returns the numbers of the known values in x, and a hash of all of x. The values of a map come
// in any order. ok is false if x has more than limit parts, such as fields and elements.
func (d *dictionary) find(x any, limit int) (values []int32, hash uint64, ok bool) {
	d.found = d.found[:0]
	s := govalue.Scanner{Int: d.findInt, String: d.findInside, Limit: limit}
	hash, ok = s.Scan(x)
	if !ok {
		return nil, 0, false
	}
	return slices.Clone(d.found), hash, true
}

// findInOutput returns the known values in an output, in a fixed order. The result is valid until the dictionary is
// next used. If a long text begins like the last one, as the reads of a growing log do, most of that part is skipped:
// its values have their first readers already, and finding them again would take quadratic time.
func (d *dictionary) findInOutput(out any) []int32 {
	const (
		longText     = 2048 // bytes
		valuesToKeep = 128  // at the end of the common part, for reads that overlap in time
	)
	d.found = d.found[:0]
	s := govalue.Scanner{Int: d.findInt, Sorted: true, Limit: math.MaxInt32}
	s.String = func(text string) {
		first := len(d.found)
		skip := min(len(text), len(d.lastLongText)) - valuesToKeep*d.bytesPerValue
		if skip <= 0 || text[:skip] != d.lastLongText[:skip] {
			skip = 0
		}
		d.findInside(text[skip:])
		if len(text) > longText {
			d.lastLongText = text
			d.bytesPerValue = (len(text) - skip) / max(1, len(d.found)-first)
		}
		if skip > 0 { // the first match may be the tail of another value
			d.found = slices.Delete(d.found, first, min(first+1, len(d.found)))
		}
	}
	if _, ok := s.Scan(out); !ok {
		return nil
	}
	return d.found
}

func (d *dictionary) findInt(n int64) {
	if value, known := d.ints[n]; known {
		d.found = append(d.found, value)
	}
}

func (d *dictionary) findWord(word string) {
	if value, known := d.strings[word]; known {
		d.found = append(d.found, value)
	}
}

// findInside appends the known values within text to d.found. It goes from the left, and takes the
// longest known string at each point. Where none begins, it reads a run of digits as an integer, or
// skips a byte. With byWords, only whole words match.
func (d *dictionary) findInside(text string) {
	if d.byWords {
		splitWords(text, d.findInt, d.findWord)
		return
	}
	for text != "" {
		if d.isFirstByte[text[0]] {
			at, equal := slices.BinarySearch(d.sorted, text)
			if !equal {
				at = int(d.findPrefix(int32(at-1), text))
			}
			if at >= 0 {
				d.found = append(d.found, d.numbers[at])
				text = text[len(d.sorted[at]):]
				continue
			}
		}
		digits := 0
		for digits < len(text) && '0' <= text[digits] && text[digits] <= '9' {
			digits++
		}
		if digits > 0 {
			n, _ := strconv.ParseInt(text[:digits], 10, 64)
			d.findInt(n)
		}
		text = text[max(1, digits):]
	}
}

// splitWords calls onInt for each word of text that is a decimal number, and onWord for each other word.
func splitWords(text string, onInt func(int64), onWord func(string)) {
	for text != "" {
		length := 0
		isNumber := true
		for length < len(text) && isWordByte(text[length]) {
			isNumber = isNumber && text[length] <= '9'
			length++
		}
		const mostDigits = 18 // so many always fit an int64
		switch {
		case length == 0:
		case isNumber && length <= mostDigits:
			n, _ := strconv.ParseInt(text[:length], 10, 64)
			onInt(n)
		default:
			onWord(text[:length])
		}
		text = text[max(1, length):]
	}
}

// isWordByte reports whether b is a digit, a letter, or part of a character beyond ASCII.
func isWordByte(b byte) bool {
	return '0' <= b && b <= '9' || 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || b >= utf8.RuneSelf
}

// hasSeparator reports whether text is anything but a single word.
func hasSeparator(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r < utf8.RuneSelf && !isWordByte(byte(r)) })
}
