package redact

// This file finds the secrets that a text marks by their names, as in "--password X" or "host=db password=X".

import (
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
	// attachedValue is a namedValue that does not begin with the end of a quoted flag, as in ['-p', 'shop'].
	attachedValue = `(?:'([^',][^']*)'|"([^",][^"]*)"|((?:\\.|[^\s"'])+))`
	// gap matches what separates a flag from its value, in a command line or in a list of quoted arguments.
	gap = `(?:\s+|["'], *)`
	// otherArguments matches what lies between the name of a program and one of its flags.
	otherArguments = `(?:\.exe)?[\s"'](?:(?:\\\n|.)*?[\s"'])?`
	// fieldValue matches a string of JSON or EDN, which may itself be inside such a string, or have no escapes.
	fieldValue = `(?:"((?:\\.|[^"\\])*)"|\\"((?:\\\\\\.|[^"])*?)\\"|"([^"]*)")`
)

var (
	// namedSecret matches a secret with what names it. The one group that takes part in a match is the secret.
	namedSecret = lazyregexp.New(`(?i)` + strings.Join([]string{
		`(?:^|[^\w.?&-])` + secretName + `=` + namedValue,            // --password=X, but not in the query of a URL
		`(?:^|[\s"'=])--?` + secretName + gap + separateValue,        // --password X
		`(?:^|[\s"'=])--` + secretName + `\s+(-[^\s"'-][^\s"']{2,})`, // --password -XYZ, which is too long for a flag
		`"` + secretName + `\\?" *: *` + fieldValue,                  // a field of JSON
		`:` + secretName + ` +` + fieldValue,                         // a field of EDN
		`(?:^|[\s{])` + secretName + `:([^\s"'}]+)`,                  // a field of a struct, as Go prints it
		`(?:^|\s)(?:-u|--user)[ =]['"]?[^\s:]+:` + namedValue,        // as curl takes it
		`\bauthorization: *\w+ ` + namedValue,                        // an HTTP header
		`:(\S+)@(?:tcp|unix)\(`,                                      // an address for Go's MySQL driver
	}, "|"))
	// clientPassword is like namedSecret, for the clients that take a password after one letter. In other programs, the
	// same letter may stand for a port.
	clientPassword = lazyregexp.New(`(?:^|[^\w-])(?:` + strings.Join([]string{
		`(?:mysql|mariadb)-?(?:dump|admin|import|check|binlog|slap|sh)?` + otherArguments + `-p` + attachedValue,
		`(?:mongo(?:sh|dump|restore|export|import)?|cqlsh|sshpass)` + otherArguments + `-p` + gap + `?` + separateValue,
		`(?:redis|valkey)-(?:cli|benchmark)` + otherArguments + `-a` + gap + separateValue,
	}, "|") + `)`)
	// namedHints has a part of each match of those two, in lower case.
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
func findNamed(text string) (matches []match) {
	lower := strings.ToLower(text)
	if !slices.ContainsFunc(namedHints, func(hint string) bool { return strings.Contains(lower, hint) }) {
		return nil // this test is far cheaper than the pattern
	}
	found := namedSecret().FindAllStringSubmatchIndex(text, -1)
	for _, at := range append(found, clientPassword().FindAllStringSubmatchIndex(text, -1)...) {
		group := slices.DeleteFunc(at[2:], func(offset int) bool { return offset < 0 })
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
	for _, groups := range clientPassword().FindAllStringSubmatch(strings.Join(arguments, " "), -1) {
		if value := strings.Join(groups[1:], ""); isNamedSecret("", value) {
			secrets = append(secrets, value)
		}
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
