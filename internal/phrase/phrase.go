package phrase

// This file formats counts, large numbers and lists for messages and reports. Each function takes plain values and
// returns English text.

import (
	"fmt"
	"strconv"
	"strings"

	"pinyon/internal/algo"
)

// Count writes a number with a noun, such as "1 run" or "2 runs". The plural of the noun must be regular.
func Count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprint(n, " ", noun)
}

// Number writes n with commas between thousands.
func Number[T ~int | ~int32 | ~int64](n T) string {
	s := strconv.FormatInt(int64(n), 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// And writes "a, b and c".
func And(names []string) string {
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}

// Each returns the text of each element, or nil for an empty list.
func Each[T any](list []T, text func(T) string) []string { return algo.Map(list, text) }

// Join writes the text of each element, with sep between them.
func Join[T any](list []T, sep string, text func(T) string) string {
	return strings.Join(Each(list, text), sep)
}

// Counted writes a number as Number does, and then the words for one or for many: "1 key has", "1,200 keys have".
func Counted[T ~int | ~int32 | ~int64](n T, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Number(n) + " " + many
}

// FirstLine returns a text up to its first line feed.
func FirstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
