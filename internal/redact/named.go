package redact

// This file finds the secrets that a text marks by their names, as in "--password X" or "host=db password=X".

import (
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

const (
	// secretName matches the whole name of a flag, a variable or a parameter that holds a secret. Only the last word
	// counts, so that --password-file and --max-tokens do not match.
	secretName = `(?:[\w.-]*(?:passw(?:or)?d|passphrase|pwd|secret|token|credentials?|(?:api|access|secret)[-_.]?key)` +
		`|(?:[\w.-]*[-_.]|require|master)?(?:pass|pw|auth))`
	// namedValue matches one word of a shell.
	namedValue = `('[^']*'|"[^"]*"|(?:\\.|[^\s"'])+)`
)

var (
	// namedSecret matches a secret with what names it. The one group that takes part in a match is the secret.
	namedSecret = lazyregexp.New(`(?i)` + strings.Join([]string{
		`(?:^|[^\w.?&-])` + secretName + `=` + namedValue,     // --password=X, but not in the query of a URL
		`(?:^|[\s"'=])--?` + secretName + `\s+` + namedValue,  // --password X
		`(?:^|\s)(?:-u|--user)[ =]['"]?[^\s:]+:` + namedValue, // as curl takes it
		`\bauthorization: *\w+ ` + namedValue,                 // an HTTP header
		`:(\S+)@(?:tcp|unix)\(`,                               // an address for Go's MySQL driver
	}, "|"))
	// namedHints has a part of each match of namedSecret, in lower case.
	namedHints = []string{"pass", "pw", "secret", "token", "credential", "key=", "key ", "auth", "-u", "@tcp(", "@unix("}
	// fencingToken matches the end of a match such as "token=17", which is the number of a lease.
	fencingToken = lazyregexp.New(`(?i)token[= ]\d{1,9}\W*$`)
)

// findNamed returns the secrets that a text names as such.
func findNamed(text string) (matches []match) {
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(namedHints, func(hint string) bool { return strings.Contains(lower, hint) }) {
		return nil // this test is far cheaper than the pattern
	}
	for _, at := range namedSecret().FindAllStringSubmatchIndex(text, -1) {
		groups := slices.DeleteFunc(at[2:], func(offset int) bool { return offset < 0 })
		m := match{start: groups[0], end: groups[1]}
		value := strings.Trim(text[m.start:m.end], `"'`)
		isNextFlag := strings.HasPrefix(value, "--")
		isVariable := shellVariable().MatchString("=" + value)
		isHidden := value == "" || value == Mask
		if !isNextFlag && !isVariable && !isHidden && mayBeSecret(value) && !fencingToken().MatchString(text[at[0]:m.end]) {
			matches = append(matches, m)
		}
	}
	return matches
}

// maskNamed replaces the secrets that a text names as such by Mask.
func maskNamed(text string) string { return mask(text, findNamed(text)) }
