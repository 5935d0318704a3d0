package redact

// This file finds the secrets that a text marks by their names, as in "--password X" or "host=db password=X".

import (
	"regexp"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

const (
	// secretName matches the whole name of a flag, a variable or a field that holds a secret. Only the last word
	// counts, so that --password-file and --max-tokens do not match.
	secretName = `(?:[\w.-]*(?:passw(?:or)?d|passphrase|pwd|secret|token|credentials?|(?:api|access|secret)[-_.]?key)` +
		`|(?:[\w.-]*[-_.]|require|master|db|pg)?(?:pass|pw|auth))`
	// namedValue matches one word of a shell, and separateValue one that is not the next flag.
	namedValue    = `(?:'([^']*)'|"([^"]*)"|((?:\\.|[^\s"'])+))`
	separateValue = `(?:'([^']*)'|"([^"]*)"|([^\s"'-](?:\\.|[^\s"'])*))`
	// listedValue matches a quoted argument that is not a long flag.
	listedValue = `(?:'(-?[^'-][^']*)'|"(-?[^"-](?:\\.|[^"\\])*)"|\\"(-?[^"-][^"]*?)\\")`
	// fieldValue matches a string of JSON or EDN, which may itself be inside such a string, or have no escapes.
	fieldValue = `(?:"((?:\\.|[^"\\])*)"|\\"((?:\\\\\\.|[^"])*?)\\"|"([^"]*)")`
)

var (
	// namedSecret matches a secret with what names it.
	namedSecret = lazyregexp.New(`(?i)` + strings.Join([]string{
		`(?:^|[^\w.?&-])` + secretName + `=` + namedValue,            // --password=X, but not in the query of a URL
		`(?:^|[\s"'=])--?` + secretName + `\s+` + separateValue,      // --password X
		`(?:^|[\s"'=])--` + secretName + `\s+(-[^\s"'-][^\s"']{2,})`, // --password -XYZ, which is too long for a flag
		`["']--?` + secretName + gap + listedValue,                   // ['--password', 'X']
		`"` + secretName + `\\?" *: *` + fieldValue,                  // a field of JSON
		`:` + secretName + ` +` + fieldValue,                         // a field of EDN
		`(?:^|[\s{])` + secretName + `:([^\s"'}]+)`,                  // a field of a struct, as Go prints it
		`(?:^|\s)(?:-u|--user)[ =]['"]?[^\s:]+:` + namedValue,        // as curl takes it
		`\bauthorization: *\w+ ` + namedValue,                        // an HTTP header
		`:(\S+)@(?:tcp|unix)\(`,                                      // an address for Go's MySQL driver
	}, "|"))
	// bareListSecret matches one in a list without quotes, as Java prints it. It is searched apart, since the next item may
	// be no value, but the name of another secret.
	bareListSecret = lazyregexp.New(`(?i)(?:\[|, )--?` + secretName + `, ` + separateValue)
	// namedHints has a part of each match of those two and of clientFamilies, in lower case.
	namedHints = []string{"pass", "pw", "secret", "token", "credential", "key", "auth", "-u", "-p", "-a", "@tcp(", "@unix("}
	// vagueName matches the end of a name that may also stand for a setting or a number, as in auth=scram or token=17.
	vagueName = lazyregexp.New(`(?i)(?:\bauth|[-_.]auth|token)\W*$`)
	// namedArgument matches an argument that names a secret. Its groups are the name, and "=" with the secret, if the
	// next argument is not that.
	namedArgument = lazyregexp.New(`(?is)^(-*` + secretName + `)(=.*)?$`)
)

// isNamedSecret reports whether a value that follows a secret's name is one.
func isNamedSecret(name, value string) bool {
	isVariable := shellVariable().MatchString("=" + value)
	return value != "" && value != Mask && !isVariable && mayBeSecret(value) &&
		(isUnusual(value) || !vagueName().MatchString(name))
}

// findNamed returns the secrets that a text names as such. They may overlap.
func findNamed(text string) []match {
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(namedHints, func(hint string) bool { return strings.Contains(lower, hint) }) {
		return nil // this test is far cheaper than the pattern
	}
	return slices.Concat(findWith(namedSecret(), text), findWith(bareListSecret(), text), findClientPasswords(text))
}

// findWith returns the secrets that a pattern finds. The group that takes part in a match, if any, is the secret.
func findWith(pattern *regexp.Regexp, text string) (matches []match) {
	for _, at := range pattern.FindAllStringSubmatchIndex(text, -1) {
		group := slices.DeleteFunc(at[2:], func(offset int) bool { return offset < 0 })
		if len(group) == 0 {
			continue
		}
		m := match{start: group[0], end: group[1]}
		if isNamedSecret(text[at[0]:m.start], text[m.start:m.end]) {
			matches = append(matches, m)
		}
	}
	return matches
}

// maskNamed replaces the secrets that a text names as such by Mask.
func maskNamed(text string) string { return mask(text, findNamed(text)) }

// namedAmong lists the secrets that the arguments of a program name as such. Unlike findNamed, it knows where an
// argument with spaces or quotes ends.
func namedAmong(arguments []string) (secrets []string) {
	line := strings.Join(arguments, " ")
	for _, m := range findClientPasswords(line) {
		secrets = append(secrets, line[m.start:m.end])
	}
	for i, argument := range arguments {
		for _, m := range findNamed(argument) { // it may be a script, or a connection string
			secrets = append(secrets, argument[m.start:m.end])
		}
		parts := namedArgument().FindStringSubmatch(argument)
		if parts == nil {
			continue
		}
		value, isAttached := strings.CutPrefix(parts[2], "=")
		if !isAttached && argument[0] == '-' && i+1 < len(arguments) && !strings.HasPrefix(arguments[i+1], "-") {
			value = arguments[i+1]
		}
		if isNamedSecret(parts[1], value) {
			secrets = append(secrets, value)
		}
	}
	// To hide the 2 of "--pass 2" wherever a log has that number would spoil the log, and protect nothing.
	const shortest = 3
	return slices.DeleteFunc(slices.Compact(secrets), func(secret string) bool { return len(secret) < shortest })
}
