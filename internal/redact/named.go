package redact

// This file finds the secrets that a command marks by their names, as in "--password X" or "host=db password=X". It
// keeps the rest of the command where it can, and so also serves for Pinyon's own messages.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

const (
	// secretName matches the whole name of a flag, a variable or a field that holds a secret. Only the last word
	// counts, so that --password-file and --max-tokens do not match.
	secretName = `(?:[\w.-]*(?:passw(?:or)?d|passphrase|passcode|pwd|secret|token|jwt|credentials?|authorization|cookie` +
		`|signature|(?:` + secretKeys + `)[-_. ]?key)` +
		`|(?:[\w.-]*[-_.]|require|master|db|pg)?(?:pass|pw|auth))`
	// secretKeys are the words that make a key a secret, and not the key of an operation.
	secretKeys = "api|access|account|auth|encryption|private|secret|signing"
	// escapedGap matches a character as a quoted string spells it. What follows is a new word, although a letter precedes it.
	escapedGap = `\\[nt]|\\u[[:xdigit:]]{4}`
	// wordStart matches what precedes a flag or the name of a program.
	wordStart = `(?:^|[^\w-]|` + escapedGap + `)`
)

var (
	// secretStarts match what announces a secret. The empty group marks where the value begins.
	// The patterns are searched apart, since their matches may overlap.
	secretStarts = []func() *regexp.Regexp{
		// password=X, but not in the query of a URL
		lazyregexp.New(`(?i)(?:^|[^\w.?&-]|` + escapedGap + `)` + secretName + `=()\S`),
		// --password X
		lazyregexp.New(`(?i)(?:\B|` + escapedGap + `)--?` + secretName + `(?: +|[^\w.=*-])()`),
		// -u ann:X, as curl takes it, but not -u http://h
		lazyregexp.New(wordStart + `(?:-s?u|--user)(?:\W|` + escapedGap + `)*[^\s:=]+:()/?[^\s/]`),
		// Authorization: Token X, whose first word is only the scheme
		lazyregexp.New(`(?i)\bauthorization[\\"']*(?::| *=>) *[\\"'\[]*\w+ [\\"']*()[^\s\\"']`),
		// 'password': 'X', Authorization: Bearer X, and their kin in other languages, but not the path in /etc/secret: X
		lazyregexp.New(`(?i)(?:^|[^\w./-]|` + escapedGap + `)` + secretName +
			`(?:\\*["']? *(?::|=>) *(?:b?\\*["'])?(?:(?:bearer|basic) )?()[^\s\\"']|\\*"? ()\\*["'])`),
	}
	// shellWord matches a plain or quoted word at the start of a text, if a space or the end follows it, perhaps after
	// the punctuation that closes a quotation. The group that takes part is the word. Its length is limited, so that
	// many names in a text without spaces do not each search all of it.
	shellWord = lazyregexp.New(`^(?:'([^']*)'|"([^"\\]*)"|([^\s"'\\,][^\s"'\\]{0,255}))["']{0,2}[,:;.)\]}]*(?:\s|$)`)
	// endsAsInShell matches a name that is joined to its value as in a shell: "--pw ", "pw=", "-u ann:" or "-p".
	endsAsInShell = lazyregexp.New(`(?:[\w=:]|[^:] )$`)
	// onlyPunctuation matches a word such as the dash before an item of a list.
	onlyPunctuation = lazyregexp.New(`^[^\w*"']+(?:\s|$)`)
	// firstWord matches a text up to the end of its first word, which is the group. Python marks bytes with b'.
	firstWord = lazyregexp.New(`^(?:\\[nt]|b'|[\s"',\\])*((?:\\[^nt"']|[^\s"',\\])*)`)
	// namedHints has a part of each match of secretStarts, clientFamilies and nameInFreeText, in lower case. The
	// names of keys are left out, since most errors that say "key" have no secret.
	namedHints = []string{"pass", "pw", "secret", "token", "credential", "auth", "cookie", "signature",
		"bearer", "identified", "jwt", "-u", "-su", "-p", "-a"}
	// vagueName matches the end of a name that may also stand for a setting or a number, as in auth=scram or token=17.
	vagueName = lazyregexp.New(`(?i)(?:\bauth|[-_.]auth|token)\W*$`)
	// proseName matches the end of a name that may also be a word of a sentence, as in "no pass: ...".
	proseName = lazyregexp.New(`(?i)(?:\bpass|auth|token)"?: $`)
	// placeholder matches a word that begins with Mask or with the name of a variable, and then ends or goes on with
	// another field.
	placeholder = lazyregexp.New(`^(?:\*\*\*|\$\{?[A-Z_]+\}?)(?:$|[&;:.=@|<)\]}])`)
	// switchName matches the end of a flag that takes no value, as in --no-password.
	switchName = lazyregexp.New(`-no-\w+\W*$`)
	// namedArgument matches an argument that names a secret. Its groups are the name, and "=" with the secret, if the
	// next argument is not that.
	namedArgument = lazyregexp.New(`(?is)^(-*` + secretName + `)(=.*)?$`)
)

// isNamedSecret reports whether a value that follows a secret's name is one.
func isNamedSecret(name, value string) bool {
	if proseName().MatchString(name) && !isOdd(value) {
		return false
	}
	return value != "" && !isPlaceholder(value) && !switchName().MatchString(name) &&
		(isUnusual(value) || !vagueName().MatchString(name))
}

// isPlaceholder reports whether a word only stands for a secret: it is hidden already, or is a variable, a switch or
// the path of a file.
func isPlaceholder(word string) bool { return placeholder().MatchString(word) || !mayBeSecret(word) }

// A namedValue is the place of a secret that a text names as such.
type namedValue struct {
	start, end int
	// isOpenEnded says that the text does not show where the secret ends, as in a list of arguments or after a stray
	// quote. Then end is only that of its first word.
	isOpenEnded bool
}

// mayNameSecret is a test that is far cheaper than the patterns.
func mayNameSecret(text string) bool {
	lower := strings.ToLower(text)
	has := func(hint string) bool { return strings.Contains(lower, hint) }
	return slices.ContainsFunc(namedHints, has) || has("key") && slices.ContainsFunc(strings.Split(secretKeys, "|"), has)
}

// findAnnounced returns the secrets that follow secretStarts, and the passwords of clients. They may overlap.
func findAnnounced(text string) (values []namedValue) {
	for _, pattern := range secretStarts {
		values = append(values, findAfter(pattern(), text, 0)...)
	}
	return append(values, findClientPasswords(text)...)
}

// groupOf returns the place of the one group that took part in a match.
func groupOf(match []int) (start, end int) {
	i := 2 + slices.IndexFunc(match[2:], func(offset int) bool { return offset >= 0 })
	return match[i], match[i+1]
}

// findAfter returns the secrets that follow the matches of a pattern in text[from:].
func findAfter(pattern *regexp.Regexp, text string, from int) (values []namedValue) {
	searched := 0
	for _, at := range pattern.FindAllStringSubmatchIndex(text[from:], -1) {
		valueStart, _ := groupOf(at)
		start, end := from+at[0], from+valueStart
		if end <= searched { // the name is a part of the previous value
			continue
		}
		value, isSecret := valueAfter(text, start, end)
		if !isSecret {
			continue
		}
		values = append(values, value)
		searched = value.end
	}
	return values
}

// valueAfter returns what follows the name text[start:end], and whether that is a secret.
func valueAfter(text string, start, end int) (value namedValue, isSecret bool) {
	name, rest := text[start:end], text[end:]
	if !endsAsInShell().MatchString(name) || !shellWord().MatchString(rest) || onlyPunctuation().MatchString(rest) {
		from, to := firstWordOf(rest)
		endsSentence := strings.Trim(rest[from:], " \r\n:;.)]}") == ""
		return namedValue{start: end + from, end: end + to, isOpenEnded: true},
			!endsSentence && isNamedSecret(name, cmp.Or(rest[from:to], rest[from:]))
	}
	from, to := groupOf(shellWord().FindStringSubmatchIndex(rest))
	if strings.HasSuffix(name, " ") && isFlag(rest[:to]) {
		return namedValue{}, false
	}
	// If a quote opens just before the name, or within it, a space may belong to the secret.
	isQuoted := strings.ContainsAny(text[max(0, start-1):end], `"'`)
	return namedValue{start: end + from, end: end + to, isOpenEnded: isQuoted}, isNamedSecret(name, rest[from:to])
}

// firstWordOf returns the place of the first word of a text. It looks only at the start of the text, so that many names
// in a text without spaces do not each search all of it.
func firstWordOf(text string) (start, end int) {
	const longest = 512
	return groupOf(firstWord().FindStringSubmatchIndex(text[:min(len(text), longest)]))
}

// isFlag reports whether the word after a flag is the next flag. "-XYZ" is too long for one, and may be a password.
func isFlag(word string) bool {
	return strings.HasPrefix(word, "--") || word[0] == '-' && len(word) <= len("-vv")
}

// maskNamed replaces the secrets that a text names as such by Mask. One without a clear end takes the rest of the text
// with it, since no pattern could know every notation.
func maskNamed(text string) string {
	if !mayNameSecret(text) {
		return text
	}
	return mask(text, algo.Map(findAnnounced(text), func(value namedValue) match {
		if value.isOpenEnded {
			value.end = max(value.end, len(strings.TrimRight(text, "\r\n")))
		}
		return match{start: value.start, end: value.end}
	}))
}

// secretsAt returns the secrets at some places of a text. The first word of an open-ended one is only a guess, so it
// counts only if it is no ordinary word, or stands in double quotes as in JSON.
func secretsAt(text string, values []namedValue) (secrets []string) {
	for _, value := range values {
		isInQuotes := strings.HasSuffix(text[:value.start], `"`) && strings.HasPrefix(text[value.end:], `"`)
		if word := text[value.start:value.end]; !value.isOpenEnded || isInQuotes || isUnusual(word) {
			secrets = append(secrets, word)
		}
	}
	return secrets
}

// namedAmong lists the secrets that the arguments of a program name as such. Unlike maskNamed, it knows where an
// argument with spaces or quotes ends.
func namedAmong(arguments []string) (secrets []string) {
	line := strings.Join(arguments, " ")
	secrets = secretsAt(line, findClientPasswords(line))
	for i, argument := range arguments {
		if mayNameSecret(argument) { // it may be a script, or a connection string
			secrets = append(secrets, secretsAt(argument, findAnnounced(argument))...)
		}
		for _, password := range findPasswords(argument) {
			if !isPlaceholder(password.in(argument)) {
				secrets = append(secrets, password.in(argument))
			}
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
