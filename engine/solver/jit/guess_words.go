package jit

// This file compares the recorded result of a listing with other texts, word by word. Only the model knows what a result
// means, so this merely steers the search of guess.go.

import (
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pinyon/internal/algo"
)

// result is the text of a result.
type result struct {
	words   []string
	places  map[string][]int // by word
	phrases []int64          // see phrasesOf
	sum     float64          // of its numbers
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
}

func parseResult(text string) *result {
	r := &result{words: wordsOf(text), places: map[string][]int{}}
	for i, word := range r.words {
		r.places[word] = append(r.places[word], i)
	}
	r.phrases = phrasesOf(r.words)
	r.sum = sumOf(r.words)
	return r
}

func sumOf(words []string) (sum float64) {
	for _, word := range words {
		if unicode.IsDigit(rune(word[0])) {
			number, _ := strconv.ParseInt(word, 10, 64)
			sum += float64(number)
		}
	}
	return sum
}

// distance says how much a result is off.
type distance struct {
	fits    bool
	isKnown bool // the model has said why the result does not fit, and the next fields are set
	words   int  // how many words and phrases only one of the two has
	sum     float64
}

func (d distance) isLess(other distance) bool {
	return d.fits || d.isKnown && (d.words < other.words || d.words == other.words && d.sum < other.sum)
}

// distanceTo compares r with the model's reason to refuse it, which usually has the result that the model expects.
func (r *result) distanceTo(why string) distance {
	words := wordsOf(why)
	d := distance{isKnown: why != "", sum: math.Abs(sumOf(words) - r.sum)}
	phrases := phrasesOf(words)
	d.words = len(phrases) + len(r.phrases)
	for mine := r.phrases; len(mine) > 0 && len(phrases) > 0; {
		switch {
		case mine[0] < phrases[0]:
			mine = mine[1:]
		case mine[0] > phrases[0]:
			phrases = phrases[1:]
		default:
			d.words -= 2
			mine = mine[1:]
			phrases = phrases[1:]
		}
	}
	return d
}

// phrasesOf returns sorted hashes of each word, alone and with the words before it. Without those, a wrong 0 in one item
// would make up for a wrong 1 in another.
func phrasesOf(words []string) (hashes []int64) {
	const bitsPerWord = 8 // so the hash of a phrase has forgotten a word after eight more
	var phrase int64
	for _, word := range words {
		hash := fnv.New64a()
		hash.Write([]byte(word))
		phrase = phrase<<bitsPerWord + int64(hash.Sum64())
		hashes = append(hashes, int64(hash.Sum64()), ^phrase)
	}
	algo.Sort64(hashes)
	return hashes
}

// evidenceFor returns how many words suggest that r shows a key with some value. A listing usually has the end of a key's
// name, such as an id, and near that some of its value.
func (r *result) evidenceFor(key string, value func() string) (evidence int) {
	const minWords, maxPlaces = 8, 4 // a shorter result, or a more common word, says nothing about one key
	name := wordsOf(key)
	if len(name) == 0 || len(r.words) < minWords {
		return 0
	}
	places := r.places[name[len(name)-1]]
	if places == nil || len(places) > maxPlaces {
		return 0
	}
	wanted := wordsOf(value())
	for _, place := range places {
		near := r.words[max(0, place-len(wanted)):min(len(r.words), place+1+len(wanted))]
		evidence = max(evidence, 1+algo.Count(wanted, func(word string) bool { return slices.Contains(near, word) }))
	}
	return evidence
}
