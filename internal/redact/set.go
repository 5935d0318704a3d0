package redact

// This file finds secrets in text.
//
// Servers and libraries shorten what they quote, so the search is for fragments of eight bytes, not for whole secrets.
// An encoding such as base64 has no visible beginning in a text, so the set holds the fragments of the encoded secret
// too. An escape such as %2F may replace any character, so the text is searched again with its escapes undone.

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// Mask replaces a secret.
const Mask = "***"

const (
	// fragmentLength is how many bytes of a secret are enough to be hidden. They fill a uint64. A shorter secret may
	// happen to be part of an ordinary word, so it is hidden only where it is a whole word.
	fragmentLength = 8
	// maxEscapeDepth is how often a text may have been escaped, as with an error in JSON in a quoted field of a log.
	maxEscapeDepth = 4
	// A match is never distinctive with fewer bytes than minDistinctiveLength. If it looks like a word or a number, it
	// needs minPlainFragments different fragments, which is ten bytes without repetition.
	minDistinctiveLength = 6
	minPlainFragments    = 3
)

// wordOrNumber matches text such as "postgres", "/Users/a", "NOT_FOUND" and "10.0.0.1".
var wordOrNumber = lazyregexp.New(
	`^(?:[[:punct:] ]*[A-Z]?[a-z[:punct:] ]*|[A-Z[:punct:] ]*|[[:digit:][:punct:] ]*)$`)

// Set finds the secrets of a list. It never changes.
type Set struct {
	// stated are the secrets that the run was given. guessed are the values of our environment that only look like
	// secrets by their names. Those may have harmless parts, such as a date or a host, that other text shares.
	stated, guessed []string

	short     []string        // the spellings that have less than fragmentLength bytes
	fragments map[uint64]bool // those of all other spellings; the value is true for a stated secret
	whole     []string        // the spellings of the guessed secrets that are not short
	// filter has a bit for the hash of each fragment. Most text has no secret, and a bit is far cheaper than the map.
	filter      []uint64
	filterShift int // a product is shifted by this much to give the number of a bit
}

// match is a part of a text that belongs to a secret.
type match struct {
	start, end  int
	distinctive bool // it is very unlikely to be a coincidence
}

// in returns the part of the text that m is.
func (m match) in(text string) string { return text[m.start:m.end] }

// NewSet returns the set of the listed secrets.
func NewSet(secrets []string) *Set { return newSet(secrets, nil) }

func newSet(stated, guessed []string) *Set {
	s := &Set{stated: stated, guessed: guessed, fragments: map[uint64]bool{}}
	for i, secret := range slices.Concat(stated, guessed) {
		isStated := i < len(stated)
		for _, spelling := range spellingsOf(secret) {
			s.add(spelling, isStated)
			if !isStated && len(spelling) >= fragmentLength {
				s.whole = append(s.whole, spelling)
			}
		}
		for _, encoded := range encodingsOf(secret) {
			if len(encoded) < fragmentLength { // "31", which is 1 in hexadecimal, would hide too much
				continue
			}
			s.add(encoded, isStated)
			if !isStated { // in base64, the last character also depends on what follows the secret
				s.whole = append(s.whole, encoded[:len(encoded)-1])
			}
		}
	}
	// At most one bit in 256 is set.
	hashBits := 8 + bits.Len(uint(len(s.fragments)))
	s.filter = make([]uint64, 1<<hashBits/64)
	s.filterShift = 64 - hashBits
	for fragment := range s.fragments {
		bit := s.hash(fragment)
		s.filter[bit/64] |= 1 << (bit % 64)
	}
	return s
}

// spellingsOf returns what a secret may look like once the escapes of the text around it have been undone.
func spellingsOf(secret string) []string {
	secret = strings.TrimSpace(secret)
	spellings := []string{secret, strings.ReplaceAll(secret, " ", "+")} // the second as in the query of a URL
	if len(secret) < fragmentLength && secret != "" {
		spellings = append(spellings, "-p"+secret) // as on the command line of mysql, where it is no whole word
	}
	// If a part of the secret looks like an escape, that is undone together with the real ones.
	for range maxEscapeDepth {
		secret, _ = unescape(secret)
		spellings = append(spellings, secret)
	}
	return spellings
}

// encodingsOf returns a secret in hexadecimal and in base64.
func encodingsOf(secret string) []string {
	inHex := hex.EncodeToString([]byte(secret))
	encodings := []string{inHex, strings.ToUpper(inHex)}
	// Base64 encodes three bytes together, so the result depends on how many bytes precede the secret in their group.
	// The characters to which those bytes contribute are left out.
	for preceding, skipped := range []int{0, 2, 3} {
		data := append(make([]byte, preceding), secret...)
		for _, alphabet := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			encoded := alphabet.EncodeToString(data)
			encodings = append(encodings, encoded[skipped:])
		}
	}
	return encodings
}

// add makes the set find one spelling of a secret.
func (s *Set) add(spelling string, isStated bool) {
	if len(spelling) < fragmentLength && spelling != "" && !slices.Contains(s.short, spelling) {
		s.short = append(s.short, spelling)
	}
	var fragment uint64
	for i := range len(spelling) {
		fragment = fragment<<8 | uint64(spelling[i])
		// The indentation in a file of credentials gives nothing away.
		if start := i + 1 - fragmentLength; start >= 0 && strings.TrimSpace(spelling[start:i+1]) != "" {
			s.fragments[fragment] = s.fragments[fragment] || isStated
		}
	}
}

// hash returns the number of a fragment's bit in the filter. It is Knuth's multiplicative hash.
func (s *Set) hash(fragment uint64) uint64 {
	return fragment * 0x9e3779b97f4a7c15 >> (s.filterShift & 63)
}

// with returns a set that has more secrets.
func (s *Set) with(stated, guessed []string) *Set {
	stated = slices.Compact(algo.Sorted(slices.Concat(s.stated, stated)))
	guessed = slices.Compact(algo.Sorted(slices.Concat(s.guessed, guessed)))
	if slices.Equal(stated, s.stated) && slices.Equal(guessed, s.guessed) {
		return s
	}
	return newSet(stated, guessed)
}

// IsEmpty reports whether the set has no secret.
func (s *Set) IsEmpty() bool { return len(s.stated)+len(s.guessed) == 0 }

// Hide replaces each secret in a text, and each fragment of one, by Mask.
func (s *Set) Hide(text string) string { return mask(text, s.find(text)) }

// HasDistinctive reports whether a text has a match that is very unlikely to be a coincidence.
func (s *Set) HasDistinctive(text string) bool { return len(s.findDistinctive(text)) > 0 }

// findDistinctive returns the matches in a text that are very unlikely to be a coincidence.
func (s *Set) findDistinctive(text string) []match {
	return slices.DeleteFunc(s.find(text), func(m match) bool { return !m.distinctive })
}

// find returns the matches in a text, which may overlap and are in no order.
func (s *Set) find(text string) []match {
	if s.IsEmpty() {
		return nil
	}
	return findUnescaped(text, func(text string) []match { return append(s.findFragments(text), s.findShort(text)...) })
}

// findFragments returns a match for each run of overlapping fragments in a text.
func (s *Set) findFragments(text string) (matches []match) {
	var fragment uint64
	for i := range len(text) {
		fragment = fragment<<8 | uint64(text[i])
		bit := s.hash(fragment)
		if s.filter[bit/64]&(1<<(bit%64)) == 0 || i+1 < fragmentLength {
			continue
		}
		if _, isKnown := s.fragments[fragment]; !isKnown {
			continue
		}
		start := i + 1 - fragmentLength
		if last := len(matches) - 1; last >= 0 && start < matches[last].end {
			matches[last].end = i + 1
		} else {
			matches = append(matches, match{start: start, end: i + 1})
		}
	}
	for i, m := range matches {
		matches[i].distinctive = s.isDistinctive(text[m.start:m.end])
	}
	return matches
}

// findShort returns a match for each short secret that is a whole word of a text.
func (s *Set) findShort(text string) (matches []match) {
	for _, secret := range s.short {
		for from := 0; ; {
			i := strings.Index(text[from:], secret)
			if i < 0 {
				break
			}
			start := from + i
			end := start + len(secret)
			if !isInsideWord(text, start) && !isInsideWord(text, end) {
				matches = append(matches, match{start: start, end: end, distinctive: isUnusual(secret)})
			}
			from = start + 1
		}
	}
	return matches
}

// isInsideWord reports whether there is a letter, a digit or an underscore on both sides of a position.
func isInsideWord(text string, position int) bool {
	return position > 0 && position < len(text) && isWordByte(text[position-1]) && isWordByte(text[position])
}

func isWordByte(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '_'
}

// isDistinctive reports whether a run of fragments is very unlikely to occur by chance. It must have a part of a stated
// secret, or the whole of a guessed one.
func (s *Set) isDistinctive(matched string) bool {
	var fragment uint64
	for i := range len(matched) {
		fragment = fragment<<8 | uint64(matched[i])
		if s.fragments[fragment] {
			return isUnusual(matched)
		}
	}
	return slices.ContainsFunc(s.whole, func(whole string) bool {
		return strings.Contains(matched, whole) && isUnusual(whole)
	})
}

// isUnusual reports whether a text is too long or too odd to be an ordinary word or number.
func isUnusual(text string) bool {
	if len(text) < minDistinctiveLength {
		return false
	}
	different := map[string]bool{}
	for i := 0; i+fragmentLength <= len(text) && len(different) < minPlainFragments; i++ {
		different[text[i:i+fragmentLength]] = true
	}
	return len(different) >= minPlainFragments || !wordOrNumber().MatchString(text)
}

// isOdd reports whether a text is unusual in more than its length.
func isOdd(text string) bool { return isUnusual(text) && !wordOrNumber().MatchString(text) }

// merged returns the matches in a text in order, widened to whole characters, and with those that touch made one.
func merged(text string, matches []match) (result []match) {
	algo.SortFunc(matches, func(a, b match) int { return cmp.Compare(a.start, b.start) })
	for _, m := range matches {
		for m.start > 0 && !utf8.RuneStart(text[m.start]) {
			m.start--
		}
		for m.end < len(text) && !utf8.RuneStart(text[m.end]) {
			m.end++
		}
		if last := len(result) - 1; last >= 0 && m.start <= result[last].end {
			result[last].end = max(result[last].end, m.end)
		} else {
			result = append(result, m)
		}
	}
	return result
}

// mask replaces the matches in a text by Mask.
func mask(text string, matches []match) string {
	if len(matches) == 0 {
		return text
	}
	var result strings.Builder
	copied := 0
	for _, m := range merged(text, matches) {
		result.WriteString(text[copied:m.start])
		result.WriteString(Mask)
		copied = m.end
	}
	result.WriteString(text[copied:])
	return result.String()
}
