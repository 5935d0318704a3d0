package harness

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/redact"
)

// This file parses the URLs of a store that is already running into a Site. It says which parts of the URLs may be
// shown or stored.

// Site is where a store is already running.
type Site struct {
	urls      []*url.URL // the store's URLs, such as redis://HOST or s3://BUCKET
	endpoints []*url.URL // the servers' URLs, if they are separate, as for S3
}

// passwordVariable keeps a password off the command line, which other users can read.
const passwordVariable = "PINYON_PASSWORD"

// ParseSite reads the URLs of a store, which must have one scheme. Each is a node, and so
// is each host of a list such as a:1,b:2. If there are endpoints, as for S3, they are the
// nodes. A URL without a password gets that in PINYON_PASSWORD. No error quotes a URL.
func ParseSite(urls, endpoints []string) (s Site, err error) {
	s.urls, err = parseURLs("URL", "redis://HOST:PORT", urls)
	if err != nil {
		return s, err
	}
	s.endpoints, err = parseURLs("endpoint", "https://HOST:PORT", endpoints)
	if err != nil {
		return s, err
	}
	switch {
	case len(s.urls) == 0:
		return s, errors.New("the store's URL is missing")
	case len(s.urls) > 1 && len(s.endpoints) > 0:
		return s, errors.New("endpoints go with one URL, such as s3://BUCKET/PREFIX")
	case len(s.nodes()) > 99:
		return s, fmt.Errorf("%d endpoints: expected 1 to 99", len(s.nodes()))
	}
	for _, u := range s.urls {
		if u.Scheme != s.Scheme() {
			return s, fmt.Errorf("the URLs have the schemes %s and %s; all must lead to one store", s.Scheme(),
				u.Scheme)
		}
		if _, has := u.User.Password(); !has && !u.Query().Has("password") && u.Scheme != "s3" &&
			os.Getenv(passwordVariable) != "" {
			u.User = url.UserPassword(u.User.Username(), os.Getenv(passwordVariable))
		}
	}
	return s, nil
}

// urlParts are the scheme with the user part, the hosts, and the rest.
var urlParts = lazyregexp.New(`^([A-Za-z][A-Za-z0-9+.-]*://(?:[^/?#]*@)?)([^/?#]*)(.*)$`)

// parseURLs parses URLs, and expands one with a list of hosts into one for each host. In errors, what is the word
// for such a URL, and example is a valid one.
func parseURLs(what, example string, texts []string) (list []*url.URL, _ error) {
	for i, text := range texts {
		name := "the " + what
		if len(texts) > 1 {
			name = fmt.Sprint(what, " ", i+1)
		}
		parts := urlParts().FindStringSubmatch(strings.TrimSpace(text))
		if parts == nil {
			return nil, fmt.Errorf("%s has no scheme; expected one such as %s", name, example)
		}
		for host := range strings.SplitSeq(parts[2], ",") {
			u, err := url.Parse(parts[1] + host + parts[3])
			if err == nil {
				_, err = url.ParseQuery(u.RawQuery)
			}
			// A later @ may end a password, whose pieces would be taken for a host and a path.
			if err != nil || strings.ContainsAny(parts[3], "@#") || host == "" && parts[2] != "" {
				return nil, fmt.Errorf("%s is malformed; check its port, "+
					"and escape special characters in a password or parameter (@ is %%40, / %%2F, ? %%3F, "+
					"# %%23, %% %%25)", name)
			}
			if redact.HasStrayParameter(u) { // as in HOST;password=x, which Pinyon would show as part of the host
				return nil, fmt.Errorf("%s has a parameter in the wrong place; "+
					"parameters follow a ? and are separated by &, "+
					"as in ?user=NAME&password=PASSWORD", name)
			}
			list = append(list, u)
		}
	}
	return list, nil
}

// Scheme returns the scheme of the store's URLs, in lower case.
func (s Site) Scheme() string { return s.urls[0].Scheme }

// Public returns the URLs and endpoints with only those parts that are known not to be secrets, for storing in a
// run's directory. whole is true if nothing that the user typed was left out, so that they suffice to repeat the
// run.
func (s Site) Public() (urls, endpoints []string, whole bool) {
	whole = true
	public := func(u *url.URL) string {
		kept := url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}
		if redact.HasStrayPath(u) {
			// This kind of store takes no path, so it may be a misplaced password.
			kept = url.URL{Scheme: u.Scheme, Host: u.Host}
			whole = false
		}
		password, has := u.User.Password()
		// A user part is kept only if it is certainly a name. It could also be a token, or S3's access key.
		// Consul has only tokens.
		if name := u.User.Username(); name != "" && s.Scheme() != "s3" && s.Scheme() != "consul" &&
			(password != "" || slices.Contains(redact.SchemesWithUserNames, u.Scheme)) {
			kept.User = url.User(name)
		}
		kept.RawQuery = strings.Join(slices.DeleteFunc(strings.Split(u.RawQuery, "&"), func(parameter string) bool {
			name, _, _ := strings.Cut(parameter, "=")
			// Beside cert, the parameter key is the name of a file.
			return !slices.Contains(redact.PublicParameters, name) && !(name == "key" && u.Query().Has("cert"))
		}), "&")
		whole = whole && kept.RawQuery == u.RawQuery && kept.User.Username() == u.User.Username() &&
			(!has || password == os.Getenv(passwordVariable))
		return kept.String()
	}
	urls = algo.Map(s.urls, public)
	endpoints = algo.Map(s.endpoints, public)
	return urls, endpoints, whole
}

// nodes returns the URL of each node.
func (s Site) nodes() []*url.URL {
	if len(s.endpoints) > 0 {
		return s.endpoints
	}
	return s.urls
}
