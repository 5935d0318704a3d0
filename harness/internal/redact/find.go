package redact

// This file says what counts as a secret.

import (
	"net/url"
	"os"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
)

var (
	// secretParameter matches the name of a URL parameter that holds a secret. secretWords is a pattern of words such
	// as "pass" and "token".
	secretParameter = lazyregexp.New(`(?i)` + secretWords + `|auth$|properties`)
	// secretVariable matches the name of an environment variable that holds a secret.
	secretVariable = lazyregexp.New(`PASSW|SECRET|TOKEN|_PWD$|_AUTH$|_KEY$|_KEY_ID$`)
	// SchemesWithUserNames are the schemes under which a user part without a password is a name. Under any other it
	// is a token.
	SchemesWithUserNames = []string{"postgres", "postgresql", "mysql", "mariadb", "mongodb", "etcd", "zookeeper"}
)

// Secrets lists the passwords and keys in URLs, in our environment, and in the variables env (NAME=VALUE).
func Secrets(urls []*url.URL, env []string) (list []string) {
	for _, u := range urls {
		if password, _ := u.User.Password(); password != "" {
			list = append(list, password)
		} else if !slices.Contains(SchemesWithUserNames, u.Scheme) {
			list = append(list, u.User.Username())
		}
		for name, values := range u.Query() {
			if secretParameter().MatchString(name) {
				list = append(list, values...)
			}
		}
	}
	for _, variable := range append(os.Environ(), env...) {
		name, value, _ := strings.Cut(variable, "=")
		if secretVariable().MatchString(name) && !slices.Contains([]string{"0", "1", "true", "false"}, value) {
			list = append(list, value)
		}
	}
	return slices.DeleteFunc(list, func(secret string) bool { return secret == "" })
}
