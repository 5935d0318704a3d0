package httpadapter

// This file decides whether a reply is a redirect to follow, and where it leads (RFC 9110, section 15.4). The main
// rule is that a write is never sent again after a status that may mean that it was performed.

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"pinyon/harness/internal/workload"
)

// maxRedirects limits the redirects that one request follows.
const maxRedirects = 5

// hop is one sending of a request.
type hop struct {
	node   *node
	method string
	target string // the path and the query
}

// markReads sets onlyReads in the steps of an operation. The method alone does not tell, since some stores read with
// POST, and some write with GET. So in an operation that writes, a GET counts as a read only if there is a request with
// another method, which does the writing.
func (d *description) markReads(op *operation) {
	role := d.vocabulary.Role(op.name.Text)
	isRead := op == d.state || (role == workload.Reads || role == workload.LooksUp) && !d.mayWrite(op.name.Text)
	hasUnsafeMethod := slices.ContainsFunc(op.steps, func(s *step) bool { return !isSafe(s.method) })
	for _, s := range op.steps {
		s.onlyReads = isRead || hasUnsafeMethod && isSafe(s.method)
	}
}

// isSafe reports whether a method is meant only to retrieve something.
func isSafe(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// followsByDefault reports whether a status that no rule matches is a redirect to follow.
func (s *step) followsByDefault(status int) bool {
	switch status {
	case http.StatusTemporaryRedirect, http.StatusPermanentRedirect: // the request was not carried out
		return true
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther: // many servers send 302 in place of 303
		return s.onlyReads
	}
	return false
}

// retrievesAfterFound reports whether the reply of x is a 302 that a GET follows, as in a browser. A login would
// otherwise send its password to the page that follows it.
func (c *client) retrievesAfterFound(x *exchange) bool {
	isLikeBrowser := x.step.bodyIsForm || c.race != nil && c.race.keepsCookies
	return x.reply.status == http.StatusFound && x.rule == nil && isLikeBrowser
}

// mayRepeatWrite reports whether following a status sends a write again, although it may have been performed.
func (s *step) mayRepeatWrite(status int) bool {
	return !s.onlyReads && !s.followsByDefault(status) && status != http.StatusSeeOther
}

// errUnfollowable is in the error about a status that the client does not follow, although a rule says so.
var errUnfollowable = errors.New("cannot be a redirect")

// checkFollowable returns an error if even the outcome redirect cannot make the request follow a status.
func (s *step) checkFollowable(status int) error {
	switch {
	case status == http.StatusNotModified:
		return fmt.Errorf("status 304 %w, since it only says that nothing has changed", errUnfollowable)
	// A GET for the Location repeats nothing. But it cannot stand in for another method, since a store that sends 303
	// in place of 307 would then seem to have performed a write that it never got.
	case status == http.StatusSeeOther && !s.onlyReads && !isSafe(s.method):
		return fmt.Errorf("status 303 %w for a write, since the write may have been performed and would be sent "+
			"again; in this request's responses, write 303: ok if the store has performed it, and otherwise "+
			"303: pending", errUnfollowable)
	}
	return nil
}

// asRetrieval returns the request that follows the status 303: a GET or HEAD for another resource. It lacks the body,
// the headers that describe the body, and the conditions on the first resource.
func (r *request) asRetrieval() *request {
	retrieval := &request{method: r.method, headers: maps.Clone(r.headers)}
	if !isSafe(r.method) {
		retrieval.method = http.MethodGet
	}
	maps.DeleteFunc(retrieval.headers, func(name, _ string) bool {
		return strings.HasPrefix(name, "Content-") || strings.HasPrefix(name, "If-") || name == "Digest"
	})
	return retrieval
}

// redirection returns the node and the target to which the header Location of a reply leads. It is an error if that is
// no node of the cluster, so that neither requests nor credentials go to a server that the user has not named.
func (c *client) redirection(from hop, location string) (*node, string, error) {
	base, err := url.Parse(from.node.url.Scheme + "://" + from.node.url.Host + from.target)
	if err != nil {
		return nil, "", errors.New("the request's path is malformed")
	}
	to, err := base.Parse(location)
	if err != nil || location == "" {
		return nil, "", errors.New("the redirect has no valid header Location")
	}
	for _, n := range c.nodes {
		aliases := []string{addressOf(n.url), c.routes[n]}
		if c.disposable { // on a private network, a node's name is its host name
			aliases = append(aliases, net.JoinHostPort(n.name, portOf(n.url)))
		}
		if to.Scheme == n.url.Scheme && slices.Contains(aliases, addressOf(to)) {
			// Package url leaves a space in the query, where it would end the target.
			return n, strings.ReplaceAll(to.RequestURI(), " ", "%20"), nil
		}
	}
	return nil, "", fmt.Errorf("the redirect leads to %s://%s, which is not the URL of a node", to.Scheme, to.Host)
}
