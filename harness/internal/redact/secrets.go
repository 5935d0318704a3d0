package redact

// This file replaces known secrets in text by "***". Secrets says what the secrets of a run are.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

// shortSecretLength is the length below which a secret may happen to be part of an ordinary word, or of the name of
// the data that the user has to remove by hand. Such a secret is hidden only where it is a whole word.
const shortSecretLength = 8

var (
	// hasWordEnds matches a text that begins and ends with a word character, so that \b can delimit it.
	hasWordEnds = lazyregexp.New(`^\w(.*\w)?$`)
	// passwordInURL matches a URL's user part if it has a password, and captures what precedes the password.
	passwordInURL = lazyregexp.New(`(://[^\s:/@"']*:)[^\s/@"']+@`)
)

// Set finds secrets, whether they are plain, quoted or escaped for a URL. It never changes.
type Set struct {
	secrets []string
	forms   []string       // the ways to write the secrets, longest first
	pattern *regexp.Regexp // matches any form
}

// NewSet returns the set of the listed secrets.
func NewSet(secrets []string) *Set {
	s := &Set{secrets: secrets}
	for _, secret := range secrets {
		secret = strings.ToValidUTF8(secret, "\ufffd")
		quoted := fmt.Sprintf("%q", secret)
		s.forms = append(s.forms, secret, quoted[1:len(quoted)-1], url.QueryEscape(secret), url.User(secret).String())
		inJSON, _ := json.Marshal(secret) // a string always encodes
		s.forms = append(s.forms, string(inJSON[1:len(inJSON)-1]))
		if len(secret) < shortSecretLength && secret != "" {
			s.forms = append(s.forms, "-p"+secret) // as on the command line of mysql, where it is no whole word
		}
		// A log is read line by line, and a secret such as a private key has several. A short line among them, such
		// as a brace of JSON, gives nothing away.
		for line := range strings.Lines(secret) {
			line = strings.TrimSpace(line)
			if len(line) >= shortSecretLength || line != "" && line == strings.TrimSpace(secret) {
				s.forms = append(s.forms, line)
			}
		}
	}
	// The longest come first, since one secret may begin with another.
	slices.SortFunc(s.forms, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })
	s.forms = slices.Compact(s.forms)
	var patterns []string
	for _, form := range s.forms {
		pattern := regexp.QuoteMeta(form)
		if len(form) < shortSecretLength && hasWordEnds().MatchString(form) {
			pattern = `\b` + pattern + `\b`
		}
		patterns = append(patterns, pattern)
	}
	s.pattern = regexp.MustCompile(strings.Join(patterns, "|"))
	return s
}

// With returns a set that has more secrets.
func (s *Set) With(secrets []string) *Set {
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.secrets, secrets))))
	if slices.Equal(all, s.secrets) {
		return s
	}
	return NewSet(all)
}

// Hide replaces each secret in a text by "***".
func (s *Set) Hide(text string) string {
	// Most text has no secret, and this test is far cheaper than the pattern.
	if !slices.ContainsFunc(s.forms, func(form string) bool { return strings.Contains(text, form) }) {
		return text
	}
	return s.pattern.ReplaceAllString(text, "***")
}

// HideInLog is Hide for whole lines of a log. It also hides the password of any URL. Unlike Text, it leaves the rest
// of a URL alone: Text drops all up to the next space, which in a log of JSON may be most of an entry.
func (s *Set) HideInLog(lines string) string {
	var hidden strings.Builder
	hidden.Grow(len(lines))
	for line := range strings.Lines(lines) {
		text, complete := strings.CutSuffix(line, "\n")
		text = s.Hide(text)
		if strings.Contains(text, "@") {
			text = passwordInURL().ReplaceAllString(text, "${1}***@")
		}
		hidden.WriteString(text)
		if complete {
			hidden.WriteByte('\n')
		}
	}
	return hidden.String()
}

// SafeBreak returns a position near the end of an unfinished line that is inside no secret, however the line goes on.
func (s *Set) SafeBreak(line []byte) int {
	if len(s.forms) == 0 {
		return len(line)
	}
	position := max(0, len(line)-len(s.forms[0]))
	for _, form := range s.forms {
		from := max(0, position-len(form)+1)
		if i := bytes.Index(line[from:], []byte(form)); i >= 0 && from+i < position {
			return from + i
		}
	}
	return position
}

// Scrubber returns a function that cuts each URL in a text down to its harmless parts, as Text does. It also replaces
// the listed secrets by "***", whether they are plain, quoted or escaped for a URL.
func Scrubber(list []string) func(string) string {
	secrets := NewSet(list)
	return func(text string) string { return secrets.Hide(Text(text)) }
}
