package redact

// This file says what counts as a secret.

import (
	"encoding/base64"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

var (
	// secretParameter matches the name of a URL parameter that holds a secret. secretWords is a pattern of words such
	// as "pass" and "token".
	secretParameter = lazyregexp.New(`(?i)` + secretWords + `|auth$|properties`)
	// secretVariable matches the name of an environment variable that holds a secret.
	secretVariable = lazyregexp.New(`(?i)PASSW|PASSPHRASE|SECRET|TOKEN|JWT$|CREDENTIAL|APIKEY` +
		`|(?:(?:^|_|DB|PG)PASS|_PWD?|_AUTH|_KEY|_KEY_ID)_?\d*$`)
	// locationVariable matches the name of a variable that only says where a secret is, such as VAULT_TOKEN_FILE.
	locationVariable = lazyregexp.New(`(?i)_(?:FILE|PATH|DIR|URL|URI|ENDPOINT)$`)
	// urlInArgument matches a URL, which may follow a flag's name as in --db=URL.
	urlInArgument = lazyregexp.New(`[A-Za-z][A-Za-z0-9+.-]*://[^\s"']+`)
	// SchemesWithUserNames are the schemes under which a user part without a password is a name. Under any other it
	// is a token.
	SchemesWithUserNames = []string{"postgres", "postgresql", "mysql", "mariadb", "mongodb", "etcd", "zookeeper"}
)

// Secrets lists the passwords and keys in URLs, and in the variables env (NAME=VALUE). It leaves out the variables of
// our own environment, which Learn knows by itself.
func Secrets(urls []*url.URL, env []string) (list []string) {
	for _, u := range urls {
		if password, _ := u.User.Password(); password != "" {
			// Basic authentication sends user:password in base64. A short password alone would encode to too few
			// characters to be found.
			list = append(list, password, base64.StdEncoding.EncodeToString([]byte(u.User.Username()+":"+password)))
		} else if !slices.Contains(SchemesWithUserNames, u.Scheme) {
			list = append(list, u.User.Username())
		}
		for name, values := range u.Query() {
			if secretParameter().MatchString(name) {
				list = append(list, values...)
			}
		}
	}
	inherited := os.Environ()
	isInherited := func(variable string) bool { return slices.Contains(inherited, variable) }
	list = append(list, inVariables(slices.DeleteFunc(slices.Clone(env), isInherited))...)
	return slices.DeleteFunc(list, func(secret string) bool { return secret == "" })
}

// inVariables lists the values of those variables (NAME=VALUE) that seem to hold a secret, and the secrets inside
// any variable, such as the password of a URL.
func inVariables(env []string) (list []string) {
	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		if value != "" && holdsSecret(name, value) {
			list = append(list, value)
		}
		list = append(list, inValue(value)...)
	}
	return list
}

// inValue lists the secrets in the value of a variable, which may be a URL, a connection string or a list of flags.
func inValue(value string) (list []string) {
	// A password may have characters with which the URL cannot be parsed.
	for _, m := range findCredentials(value) {
		list = append(list, value[m.start:m.end])
	}
	if strings.ContainsAny(value, " =@") { // most values are paths, for which no pattern need be compiled
		list = append(list, InArguments([]string{value})...)
	}
	return slices.DeleteFunc(list, isPlaceholder)
}

// holdsSecret guesses whether an environment variable holds a secret. A switch does not, nor does the path of a file,
// as SSH_KEY may be. The fragments of a path would hide the beginning of many other paths.
func holdsSecret(name, value string) bool {
	return secretVariable().MatchString(name) && !locationVariable().MatchString(name) && mayBeSecret(value)
}

// mayBeSecret reports whether a value is neither a switch nor the path of a file.
func mayBeSecret(value string) bool {
	if filepath.IsAbs(value) {
		_, err := os.Stat(value)
		return err != nil
	}
	return !slices.Contains([]string{"0", "1", "true", "false", "on", "off", "yes", "no", "none"}, value)
}

// InHeader returns the secret in an HTTP header, or "" if headers of that name hold none. A reply may quote a token
// without its scheme, such as Bearer, and without the padding of base64.
func InHeader(name, value string) string {
	switch strings.ToLower(name) {
	case "authorization":
		if _, token, hasScheme := strings.Cut(value, " "); hasScheme {
			return strings.Trim(token, " =")
		}
		return value
	case "cookie":
		return value
	}
	return ""
}

// InArguments lists the secrets among a program's arguments: those in URLs, and those that have a name such as
// --password.
func InArguments(arguments []string) []string {
	var urls []*url.URL
	for _, text := range urlInArgument().FindAllString(strings.Join(arguments, " "), -1) {
		// A URL without credentials may still have a user name, which Secrets could take for a token.
		if u, err := url.Parse(text); err == nil && maskCredentials(text) != text {
			urls = append(urls, u)
		}
	}
	return append(Secrets(urls, nil), namedAmong(arguments)...)
}
