package redact

// This file has the one rule for what stands before an "@", as in pg://ann:X@db, ann:X@tcp(db) and ann/X@orcl. A
// password may have any character, so it lasts until the last "@" of its word. Some words, such as
// http://host:80/ann@example.com, only look like that, and lose a part too.

import (
	"strings"

	"pinyon/internal/lazyregexp"
)

// beforeUser are the characters after which an address without a scheme may begin. A slash is not among them, so that
// neither a path nor the name of a Go module is taken for a user.
const beforeUser = `\s"'=,;(\[{<|` + "`"

var (
	// userInURL matches the user part of a URL, from the end of the scheme to the "@". The group is the user.
	userInURL = lazyregexp.New(`://([^\s"/?:]*)(?::[^\s"]*)?@`)
	// userWithoutScheme matches a user and a password, up to the "@". The group that takes part is the password, which
	// follows a colon or, as Oracle writes it, a slash. Oracle's may stand in quotes.
	userWithoutScheme = lazyregexp.New(`(?:^|[` + beforeUser + `])` +
		`(?:[^/:` + beforeUser + `]*:([^\s"]+)|[\w$#-]+/([^\s"/]+|\\*"[^"]+"))@`)
)

// A userPart is what stands before an "@".
type userPart struct {
	whole    match // the user and the password; only the password if no scheme shows where the user begins
	password match // empty if there is none
}

// findUserParts returns the user parts in a text.
func findUserParts(text string) (parts []userPart) {
	if !strings.Contains(text, "@") { // far cheaper than the pattern
		return nil
	}
	for _, at := range userInURL().FindAllStringSubmatchIndex(text, -1) {
		startOfUser, endOfUser := groupOf(at)
		end := at[1] - len("@")
		parts = append(parts, userPart{
			whole:    match{start: startOfUser, end: end},
			password: match{start: min(endOfUser+len(":"), end), end: end},
		})
	}
	// A scheme would pass for a user, so its colon becomes a space. That moves no other character.
	withoutSchemes := strings.ReplaceAll(text, "://", " //")
	for _, at := range userWithoutScheme().FindAllStringSubmatchIndex(withoutSchemes, -1) {
		start, end := groupOf(at)
		password := match{start: start, end: end}
		parts = append(parts, userPart{whole: password, password: password})
	}
	return parts
}

// findPasswords returns the password of each user part in a text, unless it only names a variable.
func findPasswords(text string) (matches []match) {
	for _, part := range findUserParts(text) {
		if password := part.password.in(text); password != "" && !shellVariable().MatchString(password) {
			matches = append(matches, part.password)
		}
	}
	return matches
}

// Node returns the name of a node without secrets, since a node may be named by its address. It hides as little as it
// can, because a verdict may rest on which nodes are the same. So a user stays, unless it looks like a token.
func Node(name string) string {
	if !MayBeAddress(name) {
		return name
	}
	return maskNamed(mask(name, findUnescaped(name, findInAddress)))
}

// findInAddress returns the secrets of a text that is one address. Unlike in a sentence, no space or quotation mark can
// end a URL there, and parameters need no scheme before them.
func findInAddress(address string) []match {
	if strings.Contains(address, "://") {
		address = strings.NewReplacer(" ", "_", `"`, "_", "'", "_").Replace(address)
	}
	secrets := findPasswords(address)
	for _, at := range credentialInURL().FindAllStringSubmatchIndex(address, -1) {
		if start, end := groupOf(at); !shellVariable().MatchString(address[start:end]) {
			secrets = append(secrets, match{start: start, end: end})
		}
	}
	for _, part := range findUserParts(address) {
		user, _, _ := strings.Cut(part.whole.in(address), ":")
		if looksLikeKey(user) { // as in https://TOKEN:x-oauth-basic@host
			secrets = append(secrets, part.whole)
		}
	}
	return secrets
}

// MayBeAddress reports whether Node could change a name. It is cheap enough to run for each operation of a history.
func MayBeAddress(name string) bool {
	return strings.Contains(name, "@") || strings.Contains(name, "=") || strings.Contains(name, "%")
}
