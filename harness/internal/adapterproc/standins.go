package adapterproc

// This file hides secrets in the results of operations. A verdict depends on which results are equal, so a string that
// holds a secret cannot simply be masked. It gets a stand-in, such as "bad token *** #5d41402abc4b2a76", which ends in
// a hash of the whole string. The live check and the saved history both have only the stand-in, so they agree.

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/internal/redact"
)

const (
	// tagLength is the length of the hash at the end of a stand-in, in hexadecimal.
	tagLength = 16
	// maxOriginals bounds the memory of a continuous run. A client sends back only what it has received lately.
	maxOriginals = 10_000
)

// standIns replaces the strings that hold secrets in the JSON from one adapter. It is safe for concurrent use.
type standIns struct {
	// secrets are those that were known at the first operation. With later ones, a string could change its form in the
	// middle of a history.
	secrets func() *redact.Set
	key     []byte // of the hash; it is never saved, so the hash does not help to guess a password

	mutex sync.Mutex
	sent  map[string]bool // the tags of strings that Pinyon itself has sent, although they look like secrets
	// These map the tag of a stand-in to the string that it replaces. When latest is full, it becomes older.
	latest, older map[string][]byte
}

// newStandIns returns the stand-ins for a new adapter.
func newStandIns() *standIns {
	return &standIns{
		secrets: sync.OnceValue(redact.Known),
		key:     []byte(rand.Text()),
		sent:    map[string]bool{},
		latest:  map[string][]byte{},
	}
}

// Conceal returns valid JSON from the adapter, with a stand-in for each string that holds a secret.
func (s *standIns) Conceal(value []byte) []byte {
	return s.replaceStrings(value, func(literal []byte, text string) []byte {
		if !s.secrets().HasDistinctive(text) {
			return literal
		}
		tag := s.tagOf(literal)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if s.sent[tag] { // the history has the string as an input, and this result must equal it
			return literal
		}
		if len(s.latest) == maxOriginals {
			s.older = s.latest
			s.latest = map[string][]byte{}
		}
		s.latest[tag] = bytes.Clone(literal)
		standIn, _ := json.Marshal(s.secrets().Hide(text) + " #" + tag) // a string always encodes
		return standIn
	})
}

// Restore returns valid JSON for the adapter, with each stand-in replaced by its original. An operation may send back
// what an earlier one returned, such as the tag of a version.
func (s *standIns) Restore(value []byte) []byte {
	return s.replaceStrings(value, func(literal []byte, text string) []byte {
		tag := text[max(0, len(text)-tagLength):]
		s.mutex.Lock()
		defer s.mutex.Unlock()
		for _, originals := range []map[string][]byte{s.latest, s.older} {
			if original, found := originals[tag]; found {
				return original
			}
		}
		if s.secrets().HasDistinctive(text) {
			s.sent[s.tagOf(literal)] = true
		}
		return literal
	})
}

// tagOf returns the hash of a JSON string. Two spellings have the same hash if a history takes them for one value.
func (s *standIns) tagOf(literal []byte) string {
	if value, err := history.ParseValue(string(literal)); err == nil {
		literal = value.AppendText(nil)
	}
	hash := hmac.New(sha256.New, s.key)
	hash.Write(literal)
	return fmt.Sprintf("%x", hash.Sum(nil)[:tagLength/2])
}

// replaceStrings returns valid JSON in which replace has rewritten each string that may be a secret. replace gets the
// string as it is written, with its quotation marks, and as the text for which that stands.
func (s *standIns) replaceStrings(value []byte, replace func(literal []byte, text string) []byte) []byte {
	if len(value) == 0 || s.secrets().IsEmpty() {
		return value
	}
	result := make([]byte, 0, len(value))
	for {
		start := bytes.IndexByte(value, '"')
		if start < 0 {
			return append(result, value...)
		}
		literal := stringAt(value[start:])
		result = append(result, value[:start]...)
		value = value[start+len(literal):]
		isName := bytes.HasPrefix(bytes.TrimLeft(value, " \t\r\n"), []byte(":"))
		if text := textOf(literal); mayBeSecret(text, isName) {
			literal = replace(literal, text)
		}
		result = append(result, literal...)
	}
}

// mayBeSecret reports whether a string of a result may be replaced. Models and oracles compute with numbers and
// times, which some stores write as strings, and look fields up by their names.
func mayBeSecret(text string, isName bool) bool {
	isNumberOrTime := strings.Trim(text, "0123456789.+-:TZ ") == ""
	isFieldName := isName && strings.Trim(text, "abcdefghijklmnopqrstuvwxyz_-") == ""
	return !isNumberOrTime && !isFieldName
}

// stringAt returns the string with which some JSON begins, including its quotation marks.
func stringAt(value []byte) []byte {
	for i := 1; i < len(value); i++ {
		switch value[i] {
		case '\\':
			i++
		case '"':
			return value[:i+1]
		}
	}
	return value
}

// textOf returns the text for which a JSON string stands.
func textOf(literal []byte) (text string) {
	if bytes.IndexByte(literal, '\\') < 0 {
		return string(bytes.Trim(literal, `"`))
	}
	_ = json.Unmarshal(literal, &text) // the caller's JSON is valid
	return text
}
