package httpadapter

// This file reads the target of a request before that request is sent to a user's running service, and holds it back if
// the target is somebody else's data. confined.go only shows that a request has a name of the test data somewhere. That
// name may be the wrong variable, or stand in a parameter that the service ignores.
//
// Many targets cannot be read, such as that of a GraphQL mutation. Their requests are sent. But if a read fails only for
// the moment, its request fails in the same way without being sent.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"

	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// ownership is what a read has shown of a target. A greater one overrules a lesser one.
type ownership int

const (
	unreadable ownership = iota // the service has no way to show the target
	absent                      // it does not exist now or was refused, but may show in another round
	foreign
	own
)

// foreignTarget is the error about a request whose target is not the round's.
type foreignTarget struct {
	advice string
	read   *exchange // which showed the target
}

func (e *foreignTarget) Error() string {
	return "the request was not sent, since its target has data that this round did not make. " + e.advice +
		". If that is test data after all, give the request guard: false"
}

// unreadTarget is the error about a request whose target got no reply, or only that the service is busy.
type unreadTarget struct {
	cause error
	read  *exchange
}

func (e *unreadTarget) Error() string {
	reason := e.cause.Error()
	if errors.Is(e.cause, context.DeadlineExceeded) {
		reason = "no reply within half of --timeout"
	}
	return "the request was not sent, since a GET of its target failed (" + reason +
		"). If that always fails, and the target is test data, give the request guard: false"
}

func (e *unreadTarget) Unwrap() error { return e.cause }

// isHeldBack reports whether the error is that of a request which was not sent, because it might harm other data.
func isHeldBack(err error) bool {
	_, isForeign := errors.AsType[*foreignTarget](err)
	return isForeign || errors.Is(err, errUnconfined) || errors.Is(err, errOnlyToken)
}

// guard remembers which requests no longer need to have their targets read. Both clients use it at once.
type guard struct {
	mutex sync.Mutex
	// passes has, by request, the first rounds in which its target was test data, or could not be read at all.
	passes map[*step][]*namespace
}

// enoughPasses is more than 1 because a wrong id can equal the right one by chance, as in an empty database. The trial
// makes each write twice by itself, with all others in between, which drives apart the ids of different tables. A third
// read would come in a round with two calls, where an item that the other call has renamed looks like other data.
const enoughPasses = 2

// checkTarget returns a *foreignTarget if the request of x, which c is about to send, would change other data, and an
// *unreadTarget if that cannot be told for the moment.
func (r *racer) checkTarget(ctx context.Context, c *client, op *operation, x *exchange) error {
	r.guard.mutex.Lock()
	isKnown := len(r.guard.passes[x.step]) >= enoughPasses
	r.guard.mutex.Unlock()
	// Any round may get another $previous. And if a write has removed the data, its id may be somebody else's by now.
	mayChange := x.step.target.uses("$previous") || r.reusesIDs && slices.Contains(r.race.cleanups, op)
	if x.step.onlyReads || isKnown && !mayChange {
		return nil
	}
	renamed, err := x.step.build(ctx, slices.Concat(c.renamedValues(x.values, true /* renamesTokens */), c.secretValues))
	if err != nil {
		renamed = x.request
	}
	// The reads count against the time limit of the operation, so they get only a part of it.
	ctx, cancel := context.WithTimeout(ctx, r.timeout/2)
	defer cancel()
	i := newInspection(ctx, c, x, renamed.target)
	i.trustsEarlierReads = !r.reusesIDs
	verdict := i.judge()
	if i.failure != nil && verdict != own {
		// Whatever handles a rate limit or a gateway's error for the request must handle those of the read too.
		x.node = i.failure.read.node
		x.reply = i.failure.read.reply
		return i.failure
	}
	if verdict == foreign {
		return i.refusal
	}
	r.guard.mutex.Lock()
	defer r.guard.mutex.Unlock()
	// The twin gets its ids right after round 0, so a chance that has helped one helps the other.
	if verdict != absent && !isKnown && c.space != r.twin && !slices.Contains(r.guard.passes[x.step], c.space) {
		r.guard.passes[x.step] = append(r.guard.passes[x.step], c.space)
	}
	return nil
}

// An inspection looks at the target of one request.
type inspection struct {
	ctx context.Context
	*client
	x *exchange
	// segments and query make up the target. The renamed ones are what they would be if the test data had other names.
	segments, renamedSegments []string
	query, renamedQuery       string
	extension                 string // such as ".json"; it has been cut off the last segment
	// trustsEarlierReads says that an item stays the round's once a read has shown that.
	trustsEarlierReads bool
	lastRead           *exchange // nil if the latest path was not to be read
	refusal            *foreignTarget
	failure            *unreadTarget
}

func newInspection(ctx context.Context, c *client, x *exchange, renamedTarget string) *inspection {
	i := &inspection{ctx: ctx, client: c, x: x}
	split := func(target string) (segments []string, query string) {
		target, query, _ = strings.Cut(target, "?")
		return strings.Split(strings.TrimSuffix(target, i.extension), "/"), query
	}
	targetPath, _, _ := strings.Cut(x.request.target, "?")
	if extension := path.Ext(targetPath); slices.Contains([]string{".json", ".xml"}, extension) {
		i.extension = extension
	} else if strings.HasSuffix(targetPath, "/") {
		i.extension = "/"
	}
	i.segments, i.query = split(x.request.target)
	i.renamedSegments, i.renamedQuery = split(renamedTarget)
	return i
}

// judge says whose the target is.
func (i *inspection) judge() ownership {
	if slices.ContainsFunc(i.segments, i.hasPrefix) {
		return own
	}
	// An id that the file gives as a name of test data must be one. Whatever lies below test data is test data too.
	verdict := unreadable
	hasClaimedID := false
	for at, segment := range i.segments {
		if verdict != own && at < len(i.renamedSegments) && segment != i.renamedSegments[at] {
			hasClaimedID = true
			verdict = max(verdict, i.judgeID(at, true /* isClaimed */))
		}
	}
	if hasClaimedID {
		return verdict
	}
	if i.changesWholeTarget() { // a POST to a collection only adds to it
		if verdict = i.judgeWholeTarget(); verdict >= foreign {
			return verdict
		}
	}
	// The target may be an action on a fixed item, as in POST /carts/1/pay or POST /projects/alpha/archive.
	for at := range slices.Backward(i.segments) {
		if !mayNameItem(i.segments, at) {
			continue
		}
		ofItem := i.judgeID(at, false /* isClaimed */)
		if ofItem == foreign && i.x.request.method == http.MethodPost && at+1 < len(i.segments) && i.addsToCollection() {
			return unreadable
		}
		if verdict = max(verdict, ofItem); verdict >= foreign {
			break
		}
	}
	return verdict
}

func isPlural(word string) bool {
	return strings.HasSuffix(word, "s") && !strings.HasSuffix(word, "ss")
}

// mayEndCollection is isPlural for the last word of a path. /status/7 is an item, but /carts/7/status is a part of one.
func mayEndCollection(word string) bool { return isPlural(word) && !strings.HasSuffix(word, "status") }

// namesCollection reports whether a path, which an id follows, is that of a collection. So /status/7 is an item, but
// /carts/ann/status/7 may be an action, and the guard judges its cart instead.
func namesCollection(segments []string) bool {
	last := len(segments) - 1
	hasParent := false
	for at := range last {
		hasParent = hasParent || mayNameItem(segments, at)
	}
	return mayEndCollection(segments[last]) || isPlural(segments[last]) && !hasParent
}

// mayNameItem reports whether the segment with the index at may be the id or the name of an item.
func mayNameItem(segments []string, at int) bool {
	return at > 0 && (looksLikeID(segments[at]) || isPlural(segments[at-1]))
}

func looksLikeID(segment string) bool { return isInteger(segment) || looksRandom(segment) }

func isInteger(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

func (i *inspection) hasPrefix(text string) bool {
	return strings.Contains(strings.ToLower(text), i.space.prefix)
}

// changesWholeTarget reports whether the method of the request is one such as PUT or DELETE.
func (i *inspection) changesWholeTarget() bool {
	return i.x.request.method != http.MethodPost && !isSafe(i.x.request.method)
}

// mayReadWholePath reports whether a GET for a path as long as that of the request is harmless. Some servers perform
// POST /delete/7 whatever its method. So such a path must end in a plural, as a collection does, or in an id after one.
func (i *inspection) mayReadWholePath(segments []string) bool {
	last := len(segments) - 1
	isItemOrCollection := mayEndCollection(segments[last]) || looksLikeID(segments[last]) && namesCollection(segments[:last])
	return i.changesWholeTarget() || i.x.request.method == http.MethodPost && isItemOrCollection
}

// get reads a path. It returns nil, and what that means for the target, unless the reply is a success.
func (i *inspection) get(segments []string, query string) (*exchange, ownership) {
	target := phrase.JoinNonEmpty("?", strings.Join(segments, "/")+i.extension, query)
	i.lastRead = nil
	if len(segments) == len(i.segments) && !i.mayReadWholePath(segments) {
		return nil, unreadable
	}
	beforeSend := i.beforeSend
	i.beforeSend = nil
	defer func() { i.beforeSend = beforeSend }()
	read := *i.x
	read.step = &step{method: http.MethodGet, onlyReads: true}
	read.request = i.x.request.asRetrieval()
	read.request.method = http.MethodGet
	read.request.target = target
	read.inspects = i.x
	_, _, _, err := i.send(i.ctx, &read)
	i.lastRead = &read
	switch status := read.status(); {
	case err == nil:
		return &read, own
	case status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented:
		return nil, unreadable
	case race.IsTransient(status) && status != http.StatusInternalServerError: // many servers answer 500 for an unknown route
		i.failure = cmp.Or(i.failure, &unreadTarget{err, &read})
	}
	return nil, absent // any other failure may be about this one item, such as one that is archived
}

// judgeID says whose item the path names, up to the id at the given index. isClaimed says that the id is from a reply.
func (i *inspection) judgeID(at int, isClaimed bool) ownership {
	id, _ := url.PathUnescape(i.segments[at])
	itemPath := strings.Join(i.segments[:at+1], "/")
	// An earlier request may have renamed the item since a read showed its prefix. But that read vouches only for its own
	// query, since a parameter may select a tenant, which has other items.
	ownQuery, wasOwn := i.space.ownPaths.Load(itemPath)
	wasOwn = wasOwn && i.trustsEarlierReads
	if wasOwn && ownQuery == i.query {
		return own
	}
	read, otherwise := i.get(i.segments[:at+1], i.query)
	if read != nil && !read.reply.hasJSON() && i.hasPrefix(read.reply.text()) {
		// Any page may begin with a message about the previous request, such as "PREFIX was added". That shows only once.
		read, otherwise = i.get(i.segments[:at+1], i.query)
	}
	if read == nil {
		read = i.lastRead
		if read == nil || !race.RefusesCredentials(read.status()) || !i.lacksUnusedID(at) {
			return otherwise
		}
		// The item exists, but is closed to reads, as an archived one may be. Its removal may still succeed.
		if isClaimed && i.wasAddedByRound(id, i.segments[at-1]) {
			return absent
		}
	} else {
		value, isJSON := read.reply.value()
		record := itemWith(value, id)
		switch {
		case i.hasPrefix(read.reply.text()):
			i.space.ownPaths.Store(itemPath, i.query)
			return own
		case isJSON && record == nil, !isJSON && (!strings.Contains(asText(value), "<") || i.answersAnyID(at)):
			return unreadable
		case isClaimed && i.wasMadeByRound(id, record, i.segments[at-1]):
			return own
		case wasOwn && i.showsSame(read, at, ownQuery.(string)):
			return own
		}
	}
	advice := fmt.Sprintf("The id %s in its path is the same in all rounds, so use one that the setup has made", id)
	if isClaimed && i.x.step.target.uses("$previous") {
		advice = fmt.Sprintf("The id %s in its path comes from $previous, so let next select the item that has $prefix", id)
	} else if isClaimed {
		used := slices.DeleteFunc(slices.Clone(i.keptNames), func(name string) bool { return !i.x.step.target.uses(name) })
		advice = fmt.Sprintf("The id %s in its path comes from %s, so check that variable and its field", id, phrase.And(used))
	}
	i.refusal = cmp.Or(i.refusal, &foreignTarget{advice, read})
	return foreign
}

// showsSame reports whether the path up to the index at gets the reply of read with another query too.
func (i *inspection) showsSame(read *exchange, at int, query string) bool {
	other, _ := i.get(i.segments[:at+1], query)
	return other != nil && bytes.Equal(other.reply.body, read.reply.body)
}

// answersAnyID reports whether the service has a page even for an id that nothing has, as a login page is.
func (i *inspection) answersAnyID(at int) bool {
	const unusedID = "2147483646" // it still fits in 32 bits
	read, _ := i.get(append(slices.Clone(i.segments[:at]), unusedID), i.query)
	return read != nil
}

// lacksUnusedID reports whether the service answers 404 for an id that nothing has.
func (i *inspection) lacksUnusedID(at int) bool {
	return !i.answersAnyID(at) && i.wasNotFound()
}

// wasNotFound reports whether the latest read got the status 404.
func (i *inspection) wasNotFound() bool {
	return i.lastRead != nil && i.lastRead.status() == http.StatusNotFound
}

// addsToCollection reports whether the target of a POST names a kind of item, and not an action or a part of its parent.
// Such a name has a plural that lists items, as /projects/1/issue has.
func (i *inspection) addsToCollection() bool {
	plural := slices.Clone(i.segments)
	last := len(plural) - 1
	if !mayEndCollection(plural[last]) {
		plural[last] += "s"
	}
	read, _ := i.get(plural, i.query)
	if read == nil {
		return false
	}
	value, isJSON := read.reply.value()
	if !isJSON { // a service may have a page for any path
		return mayEndCollection(i.segments[last])
	}
	return isCollection(value, plural[last])
}

// judgeWholeTarget is for a path without a name of the test data. All items that it shows must be test data.
func (i *inspection) judgeWholeTarget() ownership {
	read, otherwise := i.get(i.segments, i.query)
	if read == nil {
		return otherwise
	}
	value, isJSON := read.reply.value()
	if !isJSON {
		return unreadable
	}
	items := itemsIn(value)
	others := slices.DeleteFunc(slices.Clone(items), func(item any) bool {
		record, _ := item.(map[string]any)
		return i.hasPrefix(asText(item)) || record != nil && i.wasMadeByRound(idOf(record), record, "")
	})
	if len(items) == 0 {
		return absent
	}
	if len(others) == 0 {
		return own
	}
	advice := "Its path does not name the test data, so put $prefix or an id from the setup there"
	if i.query != i.renamedQuery && i.x.step.uses("$previous") {
		advice = "A parameter of it comes from $previous, so let next select the item that has $prefix"
	} else if i.query != i.renamedQuery {
		advice = "The service does not limit it to the test data, so check the names and the values of its parameters"
		if !slices.ContainsFunc(others, i.isNamedInQuery) && i.obeysQuery() {
			return own
		}
	}
	i.refusal = &foreignTarget{advice, read}
	return foreign
}

// isNamedInQuery reports whether a parameter has the id of an item.
func (i *inspection) isNamedInQuery(item any) bool {
	record, _ := item.(map[string]any)
	parameters, _ := url.ParseQuery(i.query)
	for _, values := range parameters {
		if id := idOf(record); id != "" && slices.Contains(strings.Split(strings.Join(values, ","), ","), id) {
			return true
		}
	}
	return false
}

// obeysQuery reports whether the target is empty once the query has other names in place of those of the test data.
func (i *inspection) obeysQuery() bool {
	read, _ := i.get(i.segments, i.renamedQuery)
	if read == nil {
		return i.wasNotFound()
	}
	value, _ := read.reply.value()
	return len(itemsIn(value)) == 0
}

// wasMadeByRound reports whether an item that lacks the prefix is the one with this id in a reply of the round. record
// has the fields of the item, or is nil for a page. collection is the segment before the id in the item's path, or "".
func (i *inspection) wasMadeByRound(id string, record map[string]any, collection string) bool {
	for source, reply := range i.repliesAboutTestData() {
		made := holderOf(reply, id)
		isBareID := asText(reply) == id
		if id == "" || made == nil && !isBareID || i.hasPrefix(asText(made)) {
			continue // an item that was made with the prefix would still have it
		}
		isMainItem := isBareID || itemWith(reply, id) != nil
		if haveSameFields(made, record, id) || isMainItem && source.addsTo(collection) {
			return true
		}
	}
	return false
}

// wasAddedByRound reports whether a request of the round has added the item with this id to the collection.
func (i *inspection) wasAddedByRound(id, collection string) bool {
	for source, reply := range i.repliesAboutTestData() {
		if (asText(reply) == id || itemWith(reply, id) != nil) && source.addsTo(collection) {
			return true
		}
	}
	return false
}

// repliesAboutTestData returns, by request, the replies whose items are all test data, and whose ids the target uses.
// If it uses none, a token may confine it, and all such replies count.
func (i *inspection) repliesAboutTestData() map[*step]any {
	replies := map[*step]any{}
	target := i.x.step.target
	usesIDs := target.uses(append([]string{"$previous"}, i.keptNames...)...)
	for _, op := range i.race.setups {
		for _, s := range op.steps {
			if at := slices.Index(i.keptNames, s.keptAs); at >= 0 && !s.onlyReads && (!usesIDs || target.uses(s.keptAs)) {
				replies[s] = i.space.kept[at]
			}
		}
	}
	if earlier := i.x.earlier; earlier != nil && target.uses("$previous") {
		// A search in a query may have listed other data too.
		before, _, _ := strings.Cut(earlier.request.target, "?")
		pathUsesID := earlier.step.target.inPath().uses(i.race.madeBySetup()...)
		if !earlier.step.onlyReads || i.hasPrefix(before) || pathUsesID {
			replies[earlier.step], _ = earlier.reply.value()
		}
	}
	return replies
}

// inPath returns the part of a target before its query.
func (t template) inPath() template {
	at := slices.IndexFunc(t.literals, func(literal string) bool { return strings.Contains(literal, "?") })
	if at < 0 {
		return t
	}
	last, _, _ := strings.Cut(t.literals[at], "?")
	return template{literals: append(slices.Clone(t.literals[:at]), last), placeholders: t.placeholders[:at]}
}

// addsTo reports whether the request's path has the name of a collection after its last id, in the singular or the
// plural. So POST /carts/7/item adds to "items".
func (s *step) addsTo(collection string) bool {
	literals := s.target.inPath().literals
	singular := func(word string) string { return strings.TrimSuffix(strings.TrimSuffix(word, path.Ext(word)), "s") }
	words := algo.Map(strings.Split(literals[len(literals)-1], "/"), singular)
	return collection != "" && slices.Contains(words, singular(collection))
}
