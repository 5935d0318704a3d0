package notation

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/internal/algo"
)

// Notation is a way to write positions.
type Notation struct {
	pattern    string
	numbers    []numberReader // nil for a part that is skipped
	words      []string       // of the parts that are not skipped
	separators []byte         // separators[k] stands between numbers[k] and numbers[k+1]
	// repeats says that the last separator and number may come again, any number of times.
	repeats bool
}

// Words are the kinds of number that a pattern can name.
var Words = []string{"int", "hex", "decimal", "time", "gtid"}

// separators are the characters that a pattern may have between two words.
const separators = "-/:._,;+@#|="

// skip is the word for a part that says nothing about order, such as the name of a server. The part reaches up to the
// separator that follows it in the pattern, or else to the end.
const skip = "skip"

// Parse returns the notation of a pattern, or nil if it is malformed. A pattern is one of the Words, or several with
// one separator between each two. If several are followed by "...", a position may have more numbers like the last.
// Some of the words may be "skip". The word "gtid" must stand alone.
func Parse(pattern string) *Notation {
	n := &Notation{pattern: pattern}
	rest, repeats := strings.CutSuffix(pattern, "...")
	n.repeats = repeats
	for {
		end := strings.IndexAny(rest, separators)
		if end < 0 {
			end = len(rest)
		}
		read := readerOf[rest[:end]]
		if read != nil {
			n.words = append(n.words, rest[:end])
		} else if rest[:end] != skip {
			return nil
		}
		n.numbers = append(n.numbers, read)
		if end == len(rest) {
			break
		}
		n.separators = append(n.separators, rest[end])
		rest = rest[end+1:]
	}
	joinsGTID := len(n.numbers) > 1 && slices.Contains(n.words, "gtid")
	if n.words == nil || joinsGTID || repeats && (len(n.numbers) == 1 || n.numbers[len(n.numbers)-1] == nil) {
		return nil
	}
	return n
}

// Int is the notation of a decimal integer of any size.
var Int = Parse("int")

// String returns the pattern.
func (n *Notation) String() string { return n.pattern }

// ComparesWith reports whether both notations hold the same kinds of number, whatever stands between those.
func (n *Notation) ComparesWith(other *Notation) bool {
	return slices.Equal(n.words, other.words) && n.repeats == other.repeats
}

// IsInteger reports whether a position is one integer. A time is its nanoseconds since 1970.
func (n *Notation) IsInteger() bool { return len(n.numbers) == 1 && n.pattern != "decimal" }

// Example returns a position in this notation, for messages.
func (n *Notation) Example() string {
	return strings.NewReplacer("int", "17", "hex", "16B3748", "decimal", "17.25", "time", "2026-01-31T12:00:00.25Z",
		"gtid", "0-1-17", skip, "name", "...", "").Replace(n.pattern)
}

// Key returns the key of the position that text writes. ok is false if text is not in this notation. A position
// comes before the longer ones that begin with it.
func (n *Notation) Key(text string) (key string, ok bool) {
	encoded := make([]byte, 0, 64)
	for k := 0; ; k++ {
		number, rest, ok := n.readPart(min(k, len(n.numbers)-1), text)
		if !ok {
			return "", false
		}
		if number != "" {
			encoded = appendKey(encoded, number)
		}
		isComplete := k+1 >= len(n.numbers)
		if isComplete && rest == "" {
			return string(encoded), true
		}
		if isComplete && !n.repeats || rest == "" || rest[0] != n.separators[min(k, len(n.separators)-1)] {
			return "", false
		}
		text = rest[1:]
	}
}

// readPart is the numberReader of part k. A part that is skipped has the number "".
func (n *Notation) readPart(k int, text string) (number, rest string, ok bool) {
	if read := n.numbers[k]; read != nil {
		return read(text)
	}
	end := len(text)
	if k < len(n.separators) {
		end = max(0, strings.IndexByte(text, n.separators[k]))
	}
	return "", text[end:], end > 0
}

// Int64 returns the integer that text writes, if the notation IsInteger and the integer fits in 64 bits.
func (n *Notation) Int64(text string) (int64, bool) {
	number, rest, ok := n.readPart(0, text)
	if !ok || rest != "" || !n.IsInteger() {
		return 0, false
	}
	value, err := strconv.ParseInt(number, 10, 64)
	return value, err == nil
}

// wellKnown are the notations that Guess tries, in order.
var wellKnown = algo.Map([]string{"int", "hex", "decimal", "time", "int-int", "int:int...", "hex/hex", "gtid"}, Parse)

// versionstampDigits is the length of a versionstamp of FoundationDB or Deno KV.
const versionstampDigits = 20

// Guess returns the first well-known notation that all texts are in, or nil. Most hexadecimal strings are hashes or
// random IDs, which have no order, so it takes them for numbers only if they are as long as a versionstamp.
func Guess(texts ...string) *Notation {
	for _, n := range wellKnown {
		misfits := func(text string) bool {
			_, ok := n.Key(text)
			return !ok || n.pattern == "hex" && len(text) != versionstampDigits
		}
		if len(texts) > 0 && !slices.ContainsFunc(texts, misfits) {
			return n
		}
	}
	return nil
}

// Ranks returns, for each of keys, how many different keys are less. The key "" stands for a missing position, and
// gets -1.
func Ranks(keys []string) []int64 {
	sorted := algo.Identity(len(keys))
	algo.Sort32Func(sorted, func(a, b int32) int { return strings.Compare(keys[a], keys[b]) })
	ranks := make([]int64, len(keys))
	rank := int64(-1)
	previous := ""
	for _, at := range sorted {
		if keys[at] != previous {
			previous = keys[at]
			rank++
		}
		ranks[at] = rank
	}
	return ranks
}
