package httpadapter

// This file makes the request of a step, and shows requests and replies to the user without their secrets.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// request is a step with its expressions evaluated.
type request struct {
	method  string
	target  string // the path and the query
	headers map[string]string
	body    []byte

	contentType string // of the body, unless the headers say otherwise; "" if there is no body
}

// build evaluates the expressions of a step's request. values are those of the variables.
func (s *step) build(ctx context.Context, values []any) (_ *request, err error) {
	scope := scope{ctx: ctx, values: values}
	r := &request{method: s.method}
	if r.target, err = s.target.expand(scope, escapeInTarget); err != nil {
		return nil, err
	}
	query, err := expandAll(s.query, scope)
	if err != nil {
		return nil, err
	}
	if len(query) > 0 {
		r.target = withQuery(r.target, query)
	}
	if r.headers, err = expandAll(s.headers, scope); err != nil {
		return nil, err
	}
	for name, value := range r.headers {
		if strings.ContainsFunc(value, func(c rune) bool { return c < ' ' && c != '\t' || c == 0x7f }) {
			return nil, fmt.Errorf("the header %s would hold a line break or another control character", name)
		}
	}
	if s.body == nil {
		return r, nil
	}
	body, err := s.body.evaluate(scope)
	if err != nil {
		return nil, err
	}
	switch {
	case s.bodyIsJSON:
		r.body = encodeJSON(body)
		r.contentType = "application/json"
	case s.bodyIsForm:
		if r.body, err = encodeForm(body); err != nil {
			return nil, err
		}
		r.contentType = "application/x-www-form-urlencoded"
	default:
		r.body = []byte(asText(body))
		r.contentType = "text/plain; charset=utf-8"
	}
	return r, nil
}

// withQuery adds parameters to a target, which may have some already.
func withQuery(target string, parameters map[string]string) string {
	query := url.Values{}
	for name, value := range parameters {
		query.Set(name, value)
	}
	if strings.Contains(target, "?") {
		return target + "&" + query.Encode()
	}
	return target + "?" + query.Encode()
}

// expandAll expands headers or query parameters. It leaves out those in which a placeholder is null.
func expandAll(templates map[string]template, s scope) (map[string]string, error) {
	if len(templates) == 0 {
		return nil, nil
	}
	expanded := map[string]string{}
	for name, t := range templates {
		text, err := t.expand(s, unescaped)
		if err == nil {
			expanded[name] = text
		} else if !isNull(err) {
			return nil, err
		}
	}
	return expanded, nil
}

// appendWire appends the request as it is sent to a node. A redirect may have changed its target.
func (r *request) appendWire(wire []byte, to *node, target string) []byte {
	line := func(parts ...string) {
		for _, part := range parts {
			wire = append(wire, part...)
		}
		wire = append(wire, "\r\n"...)
	}
	unlessSet := func(name, value string) {
		if _, isSet := r.headers[name]; !isSet && value != "" {
			line(name, ": ", value)
		}
	}
	line(r.method, " ", target, " HTTP/1.1")
	unlessSet("Host", to.url.Host)
	unlessSet("User-Agent", "pinyon")
	unlessSet("Accept-Encoding", "identity") // without this header, the server may choose any coding
	unlessSet("Authorization", to.authorization)
	unlessSet("Content-Type", r.contentType)
	if r.contentType != "" || !isSafe(r.method) {
		line("Content-Length: ", strconv.Itoa(len(r.body)))
	}
	for name, value := range r.headers {
		line(name, ": ", value)
	}
	line()
	return append(wire, r.body...)
}

// exchange is what happened in one step.
type exchange struct {
	step    *step
	values  []any    // of the common variables and the options
	request *request // nil if it could not be made
	node    *node    // the last node to which it went
	reply   *reply   // nil if there was none
	rule    *rule    // the rule that matched the reply, or nil
	out     any      // the value of that rule's out
	hasOut  bool
	space   *namespace
	earlier *exchange // the one before it in its operation, or nil
	sentAt  time.Time // zero if the request was not sent
	cookies []string  // the values of those that the jar has added to the request
	// inspects is set if this exchange only reads the target of that one; see race_guard.go.
	inspects *exchange
}

// status returns that of the reply, or 0 if there was none.
func (x *exchange) status() int {
	if x.reply == nil {
		return 0
	}
	return x.reply.status
}

// previous returns the value of $previous.
func (x *exchange) previous() any { return x.values[slices.Index(commonVariables, "$previous")] }

// withoutSecrets returns the request of an exchange as it may be shown, or nil. It also returns a function that hides
// the secrets in other text. An expression may have encoded a secret, as in base64, so the request is made again with
// stand-ins for the secrets. Whatever then differs in a header or the query is a secret too, since a reply may quote it.
func (s *store) withoutSecrets(x *exchange) (*request, func(string) string) {
	secrets := s.fetchedSecrets(x)
	nameIDs := s.namesOfIDs(x)
	if x.node != nil && x.node.authorization != "" {
		secrets = append(secrets, strings.TrimPrefix(x.node.authorization, "Basic "))
	}
	if x.request != nil {
		for name, value := range x.request.headers {
			if credential := redact.InHeader(name, value); credential != "" {
				secrets = append(secrets, credential)
			}
		}
	}
	values := slices.Clone(x.values)
	for _, secret := range s.secretValues {
		secrets = append(secrets, asText(secret))
		values = append(values, redact.Mask)
	}
	shown := x.request
	if len(s.secretValues) > 0 && x.request != nil {
		shown, _ = x.step.build(context.Background(), values)
		harmless := shown.words()
		for _, word := range x.request.words() {
			if !slices.Contains(harmless, word) {
				secrets = append(secrets, word)
			}
		}
	}
	if x.inspects != nil {
		// A read of a target has the path of another request, and so perhaps its secrets.
		_, hide := s.withoutSecrets(x.inspects)
		set := redact.NewSet(secrets)
		return shown, func(text string) string { return set.Hide(hide(text)) }
	}
	if secrets == nil {
		return shown, nameIDs
	}
	set := redact.NewSet(secrets)
	return shown, func(text string) string { return set.Hide(nameIDs(text)) }
}

// words splits the target, the headers and the body of a request at the characters that separate values. r may be nil.
func (r *request) words() []string {
	if r == nil {
		return nil
	}
	text := r.target + " " + strings.Join(slices.Collect(maps.Values(r.headers)), " ") + " " + string(r.body)
	return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(` ?&=",{}[]`, c) })
}

// replyIntroduction separates the reason in an error from the reply that it quotes.
const replyIntroduction = "; the reply: "

// safeError returns the error of an exchange without secrets, followed by the start of the reply.
func (s *store) safeError(x *exchange, err error) error {
	_, hide := s.withoutSecrets(x)
	text := hide(err.Error())
	if failure, ok := errors.AsType[expressionError](err); ok && x.request == nil && len(s.secretValues) > 0 {
		// jq quotes the value that it cannot handle, which an expression may have derived from a secret.
		failure.cause = errors.New("the reason is not shown, since it may quote a secret")
		if !isNull(err) {
			text = failure.Error()
		}
	}
	text = excerpt(text, 400)
	if x.reply != nil && len(x.reply.body) > 0 {
		text += replyIntroduction + excerpt(hide(quotedPart(x.reply.text())), 200)
	}
	return errors.New(text)
}

// unshownHeaders are left out of a quoted reply. Cookies are secrets, and the others are the same in most replies of a
// site, or never explain a failure.
var unshownHeaders = strings.Fields("Set-Cookie Date Content-Length Vary X-Runtime Content-Security-Policy " +
	"Permissions-Policy Referrer-Policy Strict-Transport-Security X-Content-Type-Options X-Download-Options " +
	"X-Frame-Options X-Permitted-Cross-Domain-Policies X-Xss-Protection")

// show returns an exchange as indented lines, each of which begins with a line break.
func (s *store) show(x *exchange) string {
	r, hide := s.withoutSecrets(x)
	var text strings.Builder
	line := func(label, content string) {
		if content = excerpt(hide(content), 600); content != "" {
			fmt.Fprintf(&text, "\n  %-9s %s", label, content)
		}
	}
	if r != nil {
		line("request:", r.method+" "+r.target)
		for _, name := range slices.Sorted(maps.Keys(r.headers)) {
			value := r.headers[name]
			if redact.InHeader(name, value) != "" {
				value = redact.Mask
			}
			line("", name+": "+value)
		}
		line("", x.step.readable(r.body))
	}
	if x.reply != nil {
		line("reply:", fmt.Sprintf("%d %s, from %s", x.reply.status, http.StatusText(x.reply.status), x.node.name))
		for _, name := range slices.Sorted(maps.Keys(x.reply.header)) {
			if !slices.Contains(unshownHeaders, name) {
				line("", strings.ToLower(name)+": "+x.reply.header.Get(name))
			}
		}
		line("", quotedPart(x.reply.text()))
	}
	return text.String()
}

// excerpt returns the start of a foreign text, on one line.
func excerpt(text string, limit int) string {
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "..."
	}
	return phrase.Printable(strings.Join(strings.Fields(text), " "))
}
