package httpadapter

// This file reads the target of a request before that request is sent to a user's running service, and holds it back if
// the target is somebody else's data. confined.go only shows that a request has a name of the test data somewhere. That
// name may be the wrong variable, or stand in a parameter that the service ignores.
//
// It is only a second line of defense, after the user's word that the service is disposable. Many targets cannot be read,
// such as that of a GraphQL mutation, and their requests are sent. But if a read fails only for the moment, its request
// fails in the same way without being sent.
//
// Some servers perform /toggle/7 or /carts/7?do=close whatever the method, so a GET is not always harmless. The guard
// therefore reads only the collections, and their items, that the file's own reads name.

import (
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
	read   *exchange // which showed the target; nil if the path alone shows it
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
	// pattern is the patternOf the request, and has an element for each segment.
	pattern []string
	// trustsEarlierReads says that an item stays the round's once a read has shown that.
	trustsEarlierReads bool
	lastRead           *exchange // nil if the latest path could not be read
	refusal            *foreignTarget
	failure            *unreadTarget
}

func newInspection(ctx context.Context, c *client, x *exchange, renamedTarget string) *inspection {
	i := &inspection{ctx: ctx, client: c, x: x, pattern: c.patternOf(x.step)}
	i.renamedSegments, _, i.renamedQuery = splitTarget(renamedTarget)
	i.segments, i.extension, i.query = splitTarget(x.request.target)
	return i
}

// splitTarget returns the segments of a path, its ending if that is .json, .xml or a slash, and its query.
func splitTarget(target string) (segments []string, extension, query string) {
	target, query, _ = strings.Cut(target, "?")
	for _, ending := range []string{".json", ".xml", "/"} {
		if strings.HasSuffix(target, ending) {
			extension = ending
		}
	}
	return strings.Split(strings.TrimSuffix(target, extension), "/"), extension, query
}

// anyID stands in a pattern for a segment that has $prefix, $key or a value from a reply.
const anyID = "{id}"

// patternOf returns the segments of a request's path as the file has them, such as "", "carts", anyID and "items".
func (c *client) patternOf(s *step) []string {
	names := append([]string{"$prefix", "$key", "$previous"}, c.keptNames...)
	target := s.target.inPath()
	text := target.literals[0]
	for at := range target.placeholders {
		if (template{placeholders: target.placeholders[at : at+1]}).uses(names...) {
			text += anyID
		} else {
			text += "{}"
		}
		text += target.literals[at+1]
	}
	pattern, _, _ := splitTarget(text)
	for at, segment := range pattern {
		if strings.Contains(segment, anyID) {
			pattern[at] = anyID
		}
	}
	return pattern
}

// readOf returns a GET among the file's reads that is about the same collection as a pattern, or nil. So each of /carts,
// /carts/{id} and /carts/{id}/items vouches for /carts and /carts/{id}.
func (i *inspection) readOf(pattern []string) *step {
	collection := strings.TrimSuffix(strings.Join(pattern, "/"), "/"+anyID)
	for _, op := range i.race.reads {
		for _, s := range op.steps {
			read := strings.Join(i.patternOf(s), "/")
			if s.method == http.MethodGet && (read == collection || strings.HasPrefix(read, collection+"/"+anyID)) {
				return s
			}
		}
	}
	return nil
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
			verdict = max(verdict, i.judgeID(at))
		}
	}
	if hasClaimedID {
		return verdict
	}
	last := len(i.segments) - 1
	isPost := i.x.request.method == http.MethodPost
	// A setup has to begin somewhere, as with POST /pages/add/3 for a page below the home page. It keeps the reply.
	if looksLikeID(i.segments[last]) && !(isPost && i.x.step.keptAs != "") {
		return i.refuseFixedID(last)
	}
	if i.readOf(i.pattern) != nil && isPost { // it only adds to a collection that the file knows, such as /projects/1/issues
		return unreadable
	}
	if i.changesWholeTarget() {
		if verdict = i.judgeWholeTarget(); verdict != unreadable {
			return verdict
		}
	}
	// The target may be an action on a fixed item, as in POST /carts/1/pay or POST /projects/alpha/archive.
	for at := 1; at <= last; at++ {
		mayBeName := isPlural(i.segments[at-1]) && (at < last || i.changesWholeTarget()) // unlike that of POST /users/login
		if (mayBeName || looksLikeID(i.segments[at])) && i.readOf(i.pattern[:at]) != nil {
			return i.refuseFixedID(at)
		}
	}
	return unreadable
}

// refuseFixedID needs no read, since an id that is the same in all rounds cannot be that of one round's data.
func (i *inspection) refuseFixedID(at int) ownership {
	advice := fmt.Sprintf("The id %s in its path is the same in all rounds, so use one that the setup has made", i.segments[at])
	i.refusal = &foreignTarget{advice: advice}
	return foreign
}

func isPlural(word string) bool {
	return strings.HasSuffix(word, "s") && !strings.HasSuffix(word, "ss")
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

// getItem reads the item with an id in place of the segment at the given index. Only the path is that of the request.
// Its parameters and headers may name an action, so those come from the file's read.
func (i *inspection) getItem(at int, id string) (*exchange, ownership) {
	model := i.readOf(i.pattern[:at])
	if model == nil {
		return nil, unreadable
	}
	itemPath := strings.Join(i.segments[:at], "/") + "/" + id + i.extension
	return i.get(&step{target: model.target.withPath(itemPath), query: model.query, headers: model.headers})
}

// getAll reads the whole path of the request, with the filters in the given query.
func (i *inspection) getAll(query string) (*exchange, ownership) {
	model := i.readOf(i.pattern)
	if model == nil {
		return nil, unreadable
	}
	// A parameter that is the same in all rounds may name an action, as do=purge does, unless it only lists ids.
	filters := slices.DeleteFunc(strings.Split(query, "&"), func(parameter string) bool {
		_, value, _ := strings.Cut(parameter, "=")
		isConstant := slices.Contains(strings.Split(i.query, "&"), parameter) &&
			slices.Contains(strings.Split(i.renamedQuery, "&"), parameter)
		return isConstant && !algo.All(strings.Split(strings.ReplaceAll(value, "%2C", ","), ","), looksLikeID)
	})
	target := phrase.JoinNonEmpty("?", strings.Join(i.segments, "/")+i.extension, strings.Join(filters, "&"))
	return i.get(&step{target: template{literals: []string{target}}, headers: model.headers})
}

// get sends s as a GET. It returns nil, and what that means for the target, unless the reply is a success.
func (i *inspection) get(s *step) (*exchange, ownership) {
	s.method = http.MethodGet
	s.onlyReads = true
	i.lastRead = nil
	request, err := s.build(i.ctx, slices.Concat(i.x.values, i.secretValues))
	if err != nil { // it needs a reply that the setup has yet to get
		return nil, unreadable
	}
	beforeSend := i.beforeSend
	i.beforeSend = nil
	defer func() { i.beforeSend = beforeSend }()
	read := *i.x
	read.step = s
	read.request = request
	read.inspects = i.x
	_, _, _, err = i.send(i.ctx, &read)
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

// judgeID says whose item the path names, up to the id at the given index, which is from a reply.
func (i *inspection) judgeID(at int) ownership {
	id, _ := url.PathUnescape(i.segments[at])
	itemPath := strings.Join(i.segments[:at+1], "/")
	// An earlier request may have renamed the item since a read showed its prefix.
	if _, wasOwn := i.space.ownPaths.Load(itemPath); wasOwn && i.trustsEarlierReads {
		return own
	}
	read, otherwise := i.getItem(at, i.segments[at])
	if read != nil && !read.reply.hasJSON() && i.hasPrefix(read.reply.text()) {
		// Any page may begin with a message about the previous request, such as "PREFIX was added". That shows only once.
		read, otherwise = i.getItem(at, i.segments[at])
	}
	if read == nil {
		read = i.lastRead
		if read == nil || !race.RefusesCredentials(read.status()) || !i.lacksUnusedID(at) {
			return otherwise
		}
		// The item exists, but is closed to reads, as an archived one may be. Its removal may still succeed.
		if i.wasAddedByRound(id, i.segments[at-1]) {
			return absent
		}
	} else {
		value, isJSON := read.reply.value()
		record := itemWith(value, id)
		switch {
		case i.hasPrefix(read.reply.text()):
			i.space.ownPaths.Store(itemPath, true)
			return own
		case isJSON && record == nil, !isJSON && (!strings.Contains(asText(value), "<") || i.answersAnyID(at)):
			return unreadable
		case i.wasMadeByRound(id, record, i.segments[at-1]):
			return own
		}
	}
	advice := fmt.Sprintf("The id %s in its path comes from $previous, so let next select the item that has $prefix", id)
	if !i.x.step.target.uses("$previous") {
		used := slices.DeleteFunc(slices.Clone(i.keptNames), func(name string) bool { return !i.x.step.target.uses(name) })
		advice = fmt.Sprintf("The id %s in its path comes from %s, so check that variable and its field", id, phrase.And(used))
	}
	i.refusal = cmp.Or(i.refusal, &foreignTarget{advice, read})
	return foreign
}

// answersAnyID reports whether the service has a page even for an id that nothing has, as a login page is.
func (i *inspection) answersAnyID(at int) bool {
	const unusedID = "2147483646" // it still fits in 32 bits
	read, _ := i.getItem(at, unusedID)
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

// judgeWholeTarget is for a path without a name of the test data. All items that it shows must be test data.
func (i *inspection) judgeWholeTarget() ownership {
	read, otherwise := i.getAll(i.query)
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
	read, _ := i.getAll(i.renamedQuery)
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

// withPath returns a target with another path, and the same query.
func (t template) withPath(path string) template {
	inPath := t.inPath()
	at := len(inPath.placeholders)
	first := path + strings.TrimPrefix(t.literals[at], inPath.literals[at])
	return template{literals: append([]string{first}, t.literals[at+1:]...), placeholders: t.placeholders[at:]}
}

// addsTo reports whether the request's path has the name of a collection after its last id, in the singular or the
// plural. So POST /carts/7/item adds to "items".
func (s *step) addsTo(collection string) bool {
	literals := s.target.inPath().literals
	singular := func(word string) string { return strings.TrimSuffix(strings.TrimSuffix(word, path.Ext(word)), "s") }
	words := algo.Map(strings.Split(literals[len(literals)-1], "/"), singular)
	return collection != "" && slices.Contains(words, singular(collection))
}
