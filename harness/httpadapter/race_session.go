package httpadapter

// This file keeps a search for races logged in: it has the cookies, and the requests that are made only once.

import (
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"sync/atomic"

	"pinyon/internal/phrase"
)

// cookieJar has the cookies of one browser.
type cookieJar struct {
	http.CookieJar
	changes atomic.Int64 // how many replies have set a cookie
}

func newCookieJar() *cookieJar {
	jar, _ := cookiejar.New(nil) // it never fails
	return &cookieJar{CookieJar: jar}
}

// session is what the requests with "once" have left for all rounds.
type session struct {
	isDone map[*operation]bool
	kept   map[int]*exchange // by index into keptNames
	// jar is nil unless such a request has got a cookie. Each round then has a jar of its own, for its own login.
	jar         *cookieJar
	hasLoggedIn bool // a request with "once" has succeeded that is no GET
	hasEnded    bool // the last logouts have been sent
}

// isOnce reports whether a part of the setup or the cleanup is performed once for the whole search.
func (op *operation) isOnce() bool {
	return slices.ContainsFunc(op.steps, func(s *step) bool { return s.isOnce })
}

// join gives a round the replies and the cookies of the session.
func (s *session) join(space *namespace) {
	for at, x := range s.kept {
		space.keep(at, x)
	}
	if s.jar != nil {
		space.jar = s.jar
	}
}

// adopt notes that op has been performed in space. cookiesBefore is what space.cookieChanges returned before that.
func (s *session) adopt(op *operation, space *namespace, cookiesBefore int64) {
	s.isDone[op] = true
	s.hasLoggedIn = s.hasLoggedIn || slices.ContainsFunc(op.steps, func(one *step) bool { return !isSafe(one.method) })
	for at, x := range space.keptFrom {
		if x != nil && slices.Contains(op.steps, x.step) {
			s.kept[at] = x
		}
	}
	if space.cookieChanges() > cookiesBefore {
		s.jar = space.jar
	}
}

func (n *namespace) cookieChanges() int64 {
	if n.jar == nil {
		return 0
	}
	return n.jar.changes.Load()
}

// cookieURL returns the address under which the jar knows a request. All nodes are one site, so they share the cookies.
func (c *client) cookieURL(r *request, target string) *url.URL {
	address := &url.URL{Scheme: c.nodes[0].url.Scheme, Host: c.nodes[0].url.Host}
	if host, isSet := r.headers["Host"]; isSet {
		address.Host = host
	}
	if parsed, err := url.ParseRequestURI(target); err == nil {
		address.Path = parsed.Path
	}
	return address
}

// withCookies returns the request r of x with the cookies for a target, and notes their values in x.
func (c *client) withCookies(x *exchange, r *request, target string) *request {
	if x.space == nil || x.space.jar == nil {
		return r
	}
	header := r.headers["Cookie"]
	for _, cookie := range x.space.jar.Cookies(c.cookieURL(r, target)) {
		header = phrase.JoinNonEmpty("; ", header, cookie.String())
		x.cookies = append(x.cookies, cookie.Value)
	}
	if header == "" {
		return r
	}
	changed := *r
	changed.headers = map[string]string{}
	maps.Copy(changed.headers, r.headers)
	changed.headers["Cookie"] = header
	return &changed
}

// keepCookies stores the cookies in the reply of x, which was to the request r for a target.
func (c *client) keepCookies(x *exchange, r *request, target string) {
	if x.space == nil || x.space.jar == nil {
		return
	}
	if cookies := (&http.Response{Header: x.reply.header}).Cookies(); len(cookies) > 0 {
		x.space.jar.SetCookies(c.cookieURL(r, target), cookies)
		x.space.jar.changes.Add(1)
	}
}
