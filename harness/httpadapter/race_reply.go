package httpadapter

// This file turns a reply into a value that can be compared with those of other rounds, and that has no secrets.

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// raceReply describes the latest operation of c. Its times count from began.
func (c *client) raceReply(result adapter.Result, began time.Time) race.Reply {
	last := c.lastExchange()
	reply := race.Reply{Error: redact.Own(result.Error), TimedOut: errors.Is(c.cause, context.DeadlineExceeded)}
	if first := c.exchanges[0]; !first.sentAt.IsZero() {
		reply.Start = first.sentAt.Sub(began)
		reply.End = c.repliedAt.Sub(began)
	}
	var hide func(string) string
	for _, x := range c.exchanges {
		var shown *request
		shown, hide = c.withoutSecrets(x)
		if shown != nil {
			reply.Requests = append(reply.Requests, redact.Own(excerpt(hide(c.requestLine(x, shown)), 1000)))
		}
		reply.Transcript += redact.Own(c.show(x))
	}
	if reply.Error != "" {
		reply.Transcript += redact.Own(c.showSources(last))
	}
	if last.reply == nil {
		reply.Excerpt = "no reply"
		return reply
	}
	reply.Status = last.reply.status
	reply.IsRefusal = last.isRefused() && !c.hasWrittenEarlier()
	reply.IsExpected = last.hasOwnRule()
	if last.isThrottled() {
		reply.RetryAfter = last.retryAfter()
	}
	value, isJSON := last.value()
	if last.hasOut {
		reply.Out = strings.Join(strings.Fields(last.rule.out.source), " ")
	}
	cleaned := map[string]string{} // in a long list, most keys and many values repeat
	clean := func(text string) string {
		result, isKnown := cleaned[text]
		if !isKnown {
			result = redact.Own(hide(c.withoutTimes(strings.ReplaceAll(text, c.space.prefix, "{prefix}"))))
			cleaned[text] = result
		}
		return result
	}
	if !last.hasOut && last.reply.page() != nil {
		reply.Value = mapTexts(last.reply.page().comparable(clean), clean) // the names of its fields come from the page too
		reply.IsText = true
	} else {
		reply.Value = mapTexts(mapLeaves(value, asInteger), func(text string) string {
			// Two callers may get the same token or different ones, so a secret must still be told from another.
			if cleaned := clean(text); cleaned != redact.Mask || text == redact.Mask {
				return cleaned
			}
			return fmt.Sprintf("%s%08d", redact.Mask, maphash.String(fingerprintSeed, text)%1e8)
		})
	}
	if text, _ := reply.Value.(string); !isJSON && text != "" {
		reply.Value = fieldsOfText(text)
		reply.IsText = true
	}
	body := last.reply.text()
	if last.hasOut {
		body = asText(last.out)
	}
	body = excerpt(clean(quotedPart(body)), 200)
	location := ""
	// A form says by its redirect what has happened.
	if target := clean(last.reply.header.Get("Location")); target != "" && !last.hasOut && !last.step.onlyReads {
		location = "(Location: " + excerpt(target, 200) + ")"
		reply.Value = map[string]any{"body": reply.Value, "location": fieldsOfText(strings.ReplaceAll(target, "/", " "))}
	}
	reply.Excerpt = phrase.JoinNonEmpty(" ", strconv.Itoa(reply.Status), location, body)
	return reply
}

// fingerprintSeed is random, and is never shown, so the fingerprint of a secret says nothing about it.
var fingerprintSeed = maphash.MakeSeed()

// withoutTimes replaces the timestamps in a text that are near the present, except those that the file has written.
func (d *description) withoutTimes(text string) string {
	return race.ReplaceTimestamps(text, func(match string, at time.Time, hasZone bool) string {
		// The margin is for the server's clock. It is no round number, which a time such as "in a minute" would hit.
		margin := 100 * time.Second
		if !hasZone {
			margin = 15 * time.Hour
		}
		isNear := at.After(processStart.Add(-margin)) && at.Before(time.Now().Add(margin))
		if !isNear || strings.Contains(string(d.source.Data), match[:len(time.DateTime)]) {
			return match
		}
		return race.PresentTime
	})
}

// processStart keeps a time that has once been near the present from becoming data later on.
var processStart = time.Now()

// isRefused reports whether the service has declined the request of x, which must then have had no effect.
func (x *exchange) isRefused() bool {
	status := x.status()
	switch {
	case x.rule == nil:
		return status >= http.StatusBadRequest && !race.IsTransient(status)
	case status == http.StatusTooManyRequests: // some services refuse in this way what may happen only once a minute
		return x.rule.outcome == "fail" && !x.rule.inherited
	}
	return x.rule.outcome == "fail" && !race.IsTransient(status)
}

var (
	// loginPath matches the path of a page at which a user logs in, and sessionPath that of a request which rightly leads
	// there.
	loginPath   = lazyregexp.New(`(?i)/((wp-)?log[-_]?(in|on)|sign[-_]?in|sessions?/new)(\.\w+)?(/|$)|/(sso|auth(orize|enticate)?)/?$`)
	sessionPath = lazyregexp.New(`(?i)(log|sign)[-_]?(out|off|up)|session|password|register`)
)

// hasOwnRule reports whether the request itself says what the status of its reply means.
func (x *exchange) hasOwnRule() bool { return x.rule != nil && !x.rule.inherited }

// leadsToLogin reports whether a write without a rule for its status was redirected to a login, which has turned it away.
func (x *exchange) leadsToLogin() bool {
	if x.reply == nil || x.hasOwnRule() || x.step.onlyReads || x.status() != http.StatusFound && x.status() != http.StatusSeeOther {
		return false
	}
	to, err := url.Parse(x.reply.header.Get("Location"))
	from, _, _ := strings.Cut(x.request.target, "?")
	return err == nil && loginPath().MatchString(to.Path) && !sessionPath().MatchString(from)
}

// hasWrittenEarlier reports whether the latest operation made a write before its last request.
func (c *client) hasWrittenEarlier() bool {
	return slices.ContainsFunc(c.exchanges[:len(c.exchanges)-1], func(x *exchange) bool { return !x.step.onlyReads })
}

// value returns what a reply stands for: the value of its rule's out, or else its body. isJSON is false for a text.
func (x *exchange) value() (value any, isJSON bool) {
	if x.hasOut {
		return x.out, true
	}
	return x.reply.value()
}

// value returns the body as JSON, or else as a string. The caller must not change it.
func (r *reply) value() (value any, isJSON bool) {
	r.decodeOnce.Do(func() {
		if r.decoded, r.isJSON = decodeJSON(r.body); !r.isJSON {
			r.decoded = string(r.body)
		}
	})
	return r.decoded, r.isJSON
}

func (r *reply) hasJSON() bool {
	_, isJSON := r.value()
	return isJSON
}

// page returns the body as HTML, or nil if it is something else.
func (r *reply) page() *page {
	r.parseOnce.Do(func() { r.parsed = parsePage(r) })
	return r.parsed
}

// text returns the body, or the gist of a page.
func (r *reply) text() string {
	if r.page() != nil {
		return r.page().gist()
	}
	return string(r.body)
}

// quotedPart returns the start of a text, which is enough for an excerpt. To hide the secrets in all of a large body would
// take long. The margin is for a secret that begins within the excerpt.
func quotedPart(text string) string {
	const excerptWithMargin = 4096
	if len(text) > excerptWithMargin {
		text = strings.Join(strings.Fields(text[:min(len(text), 16*excerptWithMargin)]), " ") // it may be indented
	}
	return text[:min(len(text), excerptWithMargin)]
}

// requestLine returns the request of x on one line, with the headers that are its own. shown is that request without
// secrets.
func (c *client) requestLine(x *exchange, shown *request) string {
	parts := []string{shown.method, strings.TrimSuffix(c.own.url.EscapedPath(), "/") + shown.target}
	for _, name := range algo.SortedKeys(shown.headers) {
		if !x.step.headers[name].inherited {
			parts = append(parts, "("+name+": "+shown.headers[name]+")")
		}
	}
	parts = append(parts, x.step.readable(shown.body))
	if len(c.nodes) > 1 {
		parts = append(parts, "at "+c.own.name)
	}
	return strings.ReplaceAll(phrase.JoinNonEmpty(" ", parts...), c.space.prefix, "{prefix}")
}

// mapTexts returns a copy of a JSON value, in which change has replaced each string and each key.
func mapTexts(value any, change func(string) string) any {
	switch value := value.(type) {
	case string:
		return change(value)
	case []any:
		changed := make([]any, len(value))
		for i, item := range value {
			changed[i] = mapTexts(item, change)
		}
		return changed
	case map[string]any:
		changed := map[string]any{}
		for _, key := range algo.SortedKeys(value) {
			name := change(key)
			for _, isTaken := changed[name]; isTaken; _, isTaken = changed[name] { // two keys may both be times
				name += "'"
			}
			changed[name] = mapTexts(value[key], change)
		}
		return changed
	}
	return value
}

// fieldsOfText makes an object of a body that is neither JSON nor HTML, so that one id does not make all of it noise. Each word that
// could be a number or an id goes into a field that is named after the two words before it.
func fieldsOfText(text string) map[string]any {
	fields := map[string]any{}
	var before [2]string
	for line := range strings.Lines(text) {
		var plain []string
		for word := range strings.FieldsFuncSeq(line, func(r rune) bool { return r <= ' ' || strings.ContainsRune(`<>"'=,;:&`, r) }) {
			if mayVary(word) {
				appendTo(fields, phrase.JoinNonEmpty(" ", "after", before[0], before[1]), word)
			} else {
				plain = append(plain, word)
				before = [2]string{before[1], word}
			}
		}
		if plain != nil {
			appendTo(fields, "words", strings.Join(plain, " "))
		}
	}
	return fields
}

// mayVary reports whether a word could be a number or an id.
func mayVary(word string) bool { return hasDigit(word) || len(word) >= longWord }

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// appendTo appends a value to the list in a field.
func appendTo(fields map[string]any, name string, value any) {
	list, _ := fields[name].([]any)
	fields[name] = append(list, value)
}
