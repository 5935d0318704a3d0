package redact

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

// This file keeps secrets in URLs out of messages and result files. A password is usually in a URL's user part or
// query, both of which Text removes.
//
// Other tools also write parameters as in mysql://host/db;password=X or redis://host,password=X. In a URL, those
// "stray" parameters are part of the path or of a host's name, which Pinyon prints and stores. So such a URL is
// refused as a store's address, and is cut short in any other text.

// secretWords are parts of the names of parameters that hold secrets.
const secretWords = `pass|pwd|secret|token|jwt|signature|credential|access.?key`

var (
	// strayParameter matches the start of a parameter with any name. A slash is no separator here,
	// since names such as date=2026 are common in the paths of object stores.
	strayParameter = lazyregexp.New(`(?i)(?:[;&,\s]|%3B|%26|%2C|%3F|%20)[\w.-]+\s*(?:=|%3D)`)
	// straySecret matches the start of a secret parameter, whatever separates it from the rest.
	straySecret = lazyregexp.New(straySecretSyntax)
)

// straySecretSyntax is the pattern of straySecret. urlInText uses it too.
const straySecretSyntax = `(?i)(?:` + secretWords + `)[\w.-]*\s*(?:=|%3D)`

// HasStrayParameter reports whether a parameter is inside a part of a URL that Pinyon shows.
func HasStrayParameter(u *url.URL) bool {
	if strings.ContainsAny(u.Host, ";&=") || strayParameter().MatchString(u.Path) || straySecret().MatchString(u.Path) {
		return true
	}
	if straySecret().MatchString(u.User.Username()) {
		return true
	}
	for name, values := range u.Query() {
		// PublicParameters are those that are no secret, such as dbname, and their values are stored with a run.
		// So is the value of key, which names the file with a certificate's private key.
		shown := slices.Contains(PublicParameters, name) || name == "key"
		if shown && slices.ContainsFunc(values, straySecret().MatchString) {
			return true
		}
	}
	return false
}

// urlInText matches a URL from the end of its scheme, with any secret parameters that follow it
// after spaces, as in libpq's notation.
var urlInText = lazyregexp.New(`://\S*(?:(?:\s+[\w.-]+=\S*)*\s+[\w.-]*` + straySecretSyntax + `\S*)?`)

// The URLs of Redis, etcd, NATS and Consul have no path, except for the number of a Redis database. Any other
// path there is a mistake, and may be a misplaced password.
var (
	// pathlessURL matches a URL of these stores that has a path. It captures what precedes the path, the
	// path, and any punctuation of the sentence that follows.
	pathlessURL = lazyregexp.New(`(?i)\b((?:rediss?|etcd|nats|consul)://[^\s/]*)(/\S*?)([.,:;"')]*(?:\s|$))`)
	// harmlessPath matches a path that is empty, or short enough to be the number of a database.
	harmlessPath = lazyregexp.New(`^/*\d{0,4}/*$`)
)

// HasStrayPath reports whether a URL has a path that its kind of store does not take.
func HasStrayPath(u *url.URL) bool {
	// The first test asks only whether the scheme is one of those in pathlessURL.
	return pathlessURL().MatchString(u.Scheme+":///") && !harmlessPath().MatchString(u.Path)
}

// Text removes the user part and the parameters of each URL in a text, and the path of a URL whose
// kind of store takes none.
func Text(text string) string {
	if !strings.Contains(text, "://") { // far cheaper than the patterns
		return text
	}
	return pathlessURL().ReplaceAllStringFunc(cutCredentials(text), func(match string) string {
		parts := pathlessURL().FindStringSubmatch(match)
		if harmlessPath().MatchString(parts[2]) {
			return match
		}
		return parts[1] + parts[3]
	})
}

// cutCredentials removes the user part and the parameters of each URL in a text.
func cutCredentials(text string) string {
	return urlInText().ReplaceAllStringFunc(text, func(match string) string {
		rest := strings.TrimPrefix(match, "://")
		// Keep what lies between the user part and the first parameter.
		start := strings.LastIndex(rest, "@") + 1
		end := len(rest)
		if i := strings.Index(rest, "?"); i >= 0 {
			end = i
		}
		for _, parameter := range []*regexp.Regexp{strayParameter(), straySecret()} {
			if at := parameter.FindStringIndex(rest); at != nil {
				end = min(end, at[0])
			}
		}
		if start > end {
			// Either the password before the @ looks like a parameter, or a parameter holds the @.
			// Whichever side were kept might be a piece of the password.
			return "://***"
		}
		return "://" + rest[start:end]
	})
}

// PublicParameters are the URL parameters that say where to write, as whom, and whom to trust. Any other may be a
// secret.
var PublicParameters = strings.Fields(`prefix replicas host port dbname options search_path role application_name
	user creds authSource authMechanism tls ssl ssl-mode sslmode cacert cert
	sslrootcert sslcert sslkey tlsCAFile tlsCertificateKeyFile`)

// DisplayURL returns a URL without its user part and query, and without a path that may be a password.
func DisplayURL(u *url.URL) string {
	if HasStrayPath(u) {
		return u.Scheme + "://" + u.Host
	}
	return u.Scheme + "://" + u.Host + u.EscapedPath()
}

var (
	// quotedURL matches a URL from the end of its scheme, up to a space or a quotation mark.
	quotedURL = lazyregexp.New(`://[^\s"']+`)
	// credentialInURL matches a secret parameter in such a URL. The group is the secret.
	credentialInURL = lazyregexp.New(`(?i)[?&;][\w.-]*(?:` + secretWords + `)[\w.-]*=([^&;]+)`)
	// shellVariable matches a credential that only names a variable, as in a command for sh -c.
	shellVariable = lazyregexp.New(`^\$\{?[A-Z_]+\}?$`)
)

// maskCredentials replaces the password and the secret parameters of each address in a text by Mask, however the
// address is escaped.
func maskCredentials(text string) string { return mask(text, findUnescaped(text, findCredentials)) }

// findCredentials returns the password and the secret parameters of each address in a text.
func findCredentials(text string) []match {
	matches := findPasswords(text)
	if !strings.Contains(text, "://") || !strings.ContainsAny(text, "?&;") { // far cheaper than the patterns
		return matches
	}
	for _, url := range quotedURL().FindAllStringIndex(text, -1) {
		for _, at := range credentialInURL().FindAllStringSubmatchIndex(text[url[0]:url[1]], -1) {
			start, end := groupOf(at)
			credential := match{start: url[0] + start, end: url[0] + end}
			if !shellVariable().MatchString(text[credential.start:credential.end]) {
				matches = append(matches, credential)
			}
		}
	}
	return matches
}

// parameter matches a parameter of a URL, without the punctuation that may follow the URL. Its groups are the name and
// the value.
var parameter = lazyregexp.New(`[?&#]([\w.\[\]-]+)=([^&]*[^&.,:;)])`)

// findInURLs returns the user part of each URL in a text, and the parameters that may be keys.
func findInURLs(text string) (matches []match) {
	if !strings.Contains(text, "://") || !strings.ContainsAny(text, "@?#") { // far cheaper than the patterns
		return nil
	}
	for _, part := range findUserParts(text) {
		matches = append(matches, part.whole)
	}
	for _, url := range quotedURL().FindAllStringIndex(text, -1) {
		matches = append(matches, findKeys(text[:url[1]], url[0])...)
	}
	return matches
}

// findKeys returns the value of each parameter in text[from:] that is named like a secret or looks like a key.
func findKeys(text string, from int) (matches []match) {
	for _, at := range parameter().FindAllStringSubmatchIndex(text[from:], -1) {
		name := text[from+at[2] : from+at[3]]
		start, end := from+at[4], from+at[5]
		if looksLikeKey(text[start:end]) || strings.EqualFold(name, "sig") || namedArgument().MatchString(name) {
			matches = append(matches, match{start: start, end: end})
		} else {
			matches = append(matches, findKeys(text[:end], start)...) // a fragment or another query may follow
		}
	}
	return matches
}

// looksLikeKey reports whether a value is too long to be an ordinary word or name.
func looksLikeKey(value string) bool {
	const longestWithDigit, longestWord = 10, 19
	return len(value) > longestWord || len(value) > longestWithDigit && strings.ContainsAny(value, "0123456789")
}
