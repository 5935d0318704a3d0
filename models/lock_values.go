package models

// This file reads the values in the history of a lock or semaphore, before they are decoded. The models themselves take
// at most an owner or a number of permits, but recordings have more: the name of the lock, a client's unique id (uid),
// a delivery tag. prepare rewrites such a history. A name becomes the operation's key, an owner becomes its input, and
// the rest is dropped. "pinyon models mutex" prints the rules.
//
// An argument that does not say what it is, as in acquire("a"), is interpreted by how the whole history uses it. If two
// clients acquire "a", and others "b", these are names of locks. If the arguments are uids, and a release repeats that
// of its acquire, they are owners.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// lockFeatures says which values a lock model has a use for.
type lockFeatures struct {
	owners  bool // the input is the owner
	tokens  bool // an acquire returns a fencing token
	permits bool // an integer input is a number of permits
	// refusesReleases says that a release may answer false, which shows that its owner did not hold the lock.
	refusesReleases bool
}

// lockCall is what the values of one operation on a lock say. A value that is not given is Absent.
type lockCall struct {
	op      int           // its index in the history
	f       string        // the model's name for it
	client  history.Value // who made the call
	name    history.Value // of the lock
	owner   history.Value
	implied history.Value // replaces owner if that is left out, as worked out from the client's earlier calls
	arg     history.Value // a bare argument, which does not say what it is
	uid     bool          // arg is known to identify a client or a session, and so is no name of a lock
	pending bool
	refused bool // it is a try-acquire that did not get the lock, or a refusedRelease
}

// lockReader rewrites the values of one history.
type lockReader struct {
	*decode.Reading
	lockFeatures
	calls []lockCall // without the failed ones
}

// prepare is the prepare hook of every lock's entry.
func (s lockFeatures) prepare(r *decode.Reading, name func(i int) string) error {
	// First turn answers such as "ok" or 409 into true or false.
	if err := s.readAnswers(r, name); err != nil {
		return err
	}
	if s.hasOnlyPlainValues(r.History, name) {
		if s.owners && awaitsFirstAnswer(r.History, name) {
			r.Provisional = "a later answer may name the lock's owner"
		}
		return nil
	}
	r.Provisional = "the values on a lock are interpreted over the whole history"
	// so --follow may not discard old operations
	r.Contextual = true
	l := &lockReader{Reading: r, lockFeatures: s}
	for i := range r.History.Len() {
		if r.History.Outcome(i) != history.Fail {
			l.calls = append(l.calls, l.call(i, name(i)))
		}
	}
	l.noticeUnusedFields()
	if err := l.interpretArguments(); err != nil {
		return err
	}
	if err := l.rewriteInputs(); err != nil {
		return err
	}
	return l.rewriteOutputs()
}

// hasOnlyPlainValues reports whether h has only the inputs and outputs that the model itself defines, so that nothing
// needs rewriting.
func (s lockFeatures) hasOnlyPlainValues(h *history.Raw, name func(i int) string) bool {
	for i := range h.Len() {
		in := h.In(i)
		out := h.Out(i)
		plainIn := decode.IsNil(in) || s.permits && decode.IsInt(in)
		plainOut := decode.IsNil(out) || out.Kind() == history.KindBool ||
			s.tokens && decode.IsInt(out) && name(i) != "release"
		if !plainIn || !plainOut {
			return false
		}
	}
	return true
}

// awaitsFirstAnswer reports whether some kind of operation is pending and has never completed, so that nothing shows
// yet what its outputs look like.
func awaitsFirstAnswer(h *history.Raw, name func(i int) string) bool {
	onlyPending := map[string]bool{} // by the name of an operation
	for i := range h.Len() {
		if _, met := onlyPending[name(i)]; h.Outcome(i) == history.OK || h.Outcome(i) == history.Info && !met {
			onlyPending[name(i)] = h.Outcome(i) == history.Info
		}
	}
	return slices.Contains(slices.Collect(maps.Values(onlyPending)), true)
}

// uidPattern matches the values that are evidently uids, such as "uid-7", "client-3" or a UUID.
var uidPattern = lazyregexp.New(
	`(?i)^\W*(u?uid|(owner|client|session)[-_ ]?\w{1,3}\b|[0-9a-f]{8}(-?[0-9a-f]{4}){4})`)

// The fields that an object may have as the input of a lock, as opname.Squeeze spells them.
var (
	nameFields   = []string{"lock", "lockname", "name", "key", "resource"}
	ownerFields  = []string{"owner", "client", "clientid", "holder", "session"}
	uidFields    = []string{"uid", "uuid"}
	permitFields = []string{"permits", "count", "n"}
)

// noticeUnusedFields names the first field of an input that is none of those. It might be one of them misspelled.
func (l *lockReader) noticeUnusedFields() {
	known := slices.Concat(nameFields, ownerFields, uidFields)
	if l.permits {
		known = append(known, permitFields...)
	}
	for _, c := range l.calls {
		for key := range l.History.InLiteral(c.op).Members() {
			if !slices.Contains(known, opname.Squeeze(decode.NameIn(key))) {
				l.Notice("the field %s in the input of %s is not used; the model reads only the lock, the owner "+
					"and the permits", decode.Brief(key.Value()), decode.Where(l.History, c.op))
				return
			}
		}
	}
}

// call collects what the input and the output of operation i say. f is the model's name for it.
func (l *lockReader) call(i int, f string) lockCall {
	in := l.History.In(i)
	out := l.History.Out(i)
	c := lockCall{
		op:      i,
		f:       f,
		client:  l.History.ClientOf(l.History.Process(i)),
		pending: l.History.Outcome(i) == history.Info,
	}
	c.refused = f == refusedRelease ||
		!c.pending && strings.HasPrefix(f, "try-") && (out == history.False || out == history.Null)
	ownerIn := func(v history.Value) history.Value {
		return decode.FieldOf(v, ownerFields...)
	}
	c.name = cmp.Or(decode.FieldOf(in, nameFields...),
		decode.FieldOf(out, "lock", "lockname"))
	c.owner = cmp.Or(ownerIn(in), ownerIn(out))
	switch uid := decode.FieldOf(in, uidFields...); {
	case uid != history.Absent:
		c.arg = uid
		c.uid = true
	case decode.IsNil(in), l.permits && decode.IsInt(in), c.name != history.Absent, ownerIn(in) != history.Absent,
		in.Label() == l.History.Key(i):
		// There is no input, or its meaning is clear.
	default:
		c.arg = in
		c.uid = decode.FieldOf(out, uidFields...) == in || c.owner == in || uidPattern().MatchString(in.Label())
	}
	return c
}

// interpretArguments decides whether the bare arguments are owners, names of locks, or of no consequence. It fails if
// they could be names as well as owners, since taking one for the other would hide a violation or invent one.
func (l *lockReader) interpretArguments() error {
	u := l.usage()
	if u.first == nil {
		return nil
	}
	example := decode.Brief(u.first.arg)
	// If the operations have keys, the arguments can only be owners. They matter only if the model has owners and one
	// client releases for another.
	keysSuffice := u.hasKeys && (!u.releaseRepeats || !l.owners || !u.releasedByOther)
	switch {
	case u.areUIDs && u.releaseRepeats:
		for i := range l.calls {
			c := &l.calls[i]
			c.owner = cmp.Or(c.owner, u.ownerOf[c.arg], c.arg)
		}
		l.Notice("lock arguments such as %s are read as owners", example)
	case u.areUIDs, u.areClients, u.other == nil, !u.onAcquire, keysSuffice:
		l.Notice("lock arguments such as %s are ignored", example)
	// An integer counts as a name only if a release repeats it.
	case u.sharedByClients && !u.someLackOne && !u.hasKeys && (u.releaseRepeats || !decode.IsInt(u.first.arg)):
		for i := range l.calls {
			c := &l.calls[i]
			c.name = cmp.Or(c.name, c.arg)
		}
		l.Notice("lock arguments such as %s are read as lock names; each name is checked as a key", example)
	default:
		return l.History.Errorf(u.other.op, `cannot tell whether %s and %s name two locks or two owners of one lock; `+
			`record a name as the key or as {"lock": %[1]s}, and an owner as {"owner": %[1]s}`,
			example, decode.Brief(u.other.arg))
	}
	return nil
}

// argUsage is how a history uses the bare arguments of its lock operations.
type argUsage struct {
	first   *lockCall                       // the first call with an argument, or nil
	other   *lockCall                       // the first call with a different argument, or nil
	ownerOf map[history.Value]history.Value // by argument, the first owner that a call with it names

	areUIDs         bool // some arguments are known to be uids
	areClients      bool // each argument is the name of its own client
	hasKeys         bool // operations with arguments have keys already
	someLackOne     bool // some operations have neither an argument nor the name of a lock
	onAcquire       bool // some acquire has an argument
	releaseRepeats  bool // some release has the argument of an earlier acquire
	releasedByOther bool // the same, and the acquire was another client's
	// sharedByClients says that two clients acquire with the same argument. It does not count if the first client's
	// last call is pending, since the second may be its successor.
	sharedByClients bool
}

// usage gathers the evidence about the bare arguments. A pending operation may have been recorded with less detail, so
// it counts as evidence only if no completed one does.
func (l *lockReader) usage() argUsage {
	u := argUsage{areClients: true, ownerOf: map[history.Value]history.Value{}}
	completedWithArg := func(c lockCall) bool { return !c.pending && c.arg != history.Absent }
	anyCompleted := slices.ContainsFunc(l.calls, completedWithArg)
	anyCompletedRelease := slices.ContainsFunc(l.calls, func(c lockCall) bool {
		return completedWithArg(c) && isRelease(c.f)
	})
	lastAcquirer := map[history.Value]history.Value{} // by argument
	lastWasPending := map[history.Value]bool{}        // by client
	for i := range l.calls {
		c := &l.calls[i]
		lastWasPending[c.client] = c.pending
		if c.arg == history.Absent {
			u.someLackOne = u.someLackOne || c.name == history.Absent
			continue
		}
		u.first = cmp.Or(u.first, c)
		if c.arg != u.first.arg {
			u.other = cmp.Or(u.other, c)
		}
		u.ownerOf[c.arg] = cmp.Or(u.ownerOf[c.arg], c.owner)
		if !c.pending || !anyCompleted {
			u.areUIDs = u.areUIDs || c.uid
			// An integer may equal the number of its client by chance.
			u.areClients = u.areClients && c.arg.Kind() != history.KindInt && c.arg == c.client
		}
		u.hasKeys = u.hasKeys || l.History.Key(c.op) != ""
		acquirer, acquired := lastAcquirer[c.arg]
		if isRelease(c.f) {
			repeats := acquired && (!c.pending || !anyCompletedRelease)
			u.releaseRepeats = u.releaseRepeats || repeats
			u.releasedByOther = u.releasedByOther || repeats && acquirer != c.client
			continue
		}
		u.onAcquire = true
		u.sharedByClients = u.sharedByClients || acquired && acquirer != c.client && !lastWasPending[acquirer]
		lastAcquirer[c.arg] = c.client
	}
	return u
}

// rewriteInputs makes the name of each call's lock its key. As the input it leaves only what the model takes: the
// owner, the number of permits, or nothing.
func (l *lockReader) rewriteInputs() error {
	// named is the index of the first call that names a lock, or -1.
	named := slices.IndexFunc(l.calls, func(c lockCall) bool { return c.name != history.Absent })
	if l.owners {
		// a call that names no owner gets, as implied, the one of its client's last success
		l.fillOwners()
	}
	for _, c := range l.calls {
		key := l.key(&c)
		in := l.History.In(c.op)
		out := l.History.Out(c.op)
		switch {
		case named >= 0 && key == "":
			return l.History.Errorf(c.op, "%s names no lock, but %s does",
				l.History.F(c.op), l.History.Where(l.calls[named].op))
		case c.name != history.Absent && key != c.name.Label():
			return l.History.Errorf(c.op, "%s names the lock %s, but has the key %s",
				l.History.F(c.op), decode.Brief(c.name), key)
		case out == in && !l.tokens: // the output only repeats the input
			out = history.Absent
		}
		switch {
		case l.owners:
			in = cmp.Or(c.implied, c.owner)
		case !l.permits:
			in = history.Absent
		case !decode.IsInt(in):
			in = decode.FieldOf(in, permitFields...)
		}
		l.SetOp(c.op, key, in, out)
	}
	for i := range l.History.Len() { // a failed call did not happen, and must not add a key
		if l.History.Outcome(i) == history.Fail {
			key := l.History.Key(i)
			if named >= 0 {
				key = cmp.Or(key, l.History.Key(l.calls[named].op))
			}
			l.SetOp(i, key, history.Absent, history.Absent)
		}
	}
	return nil
}

// key returns the key of a call: the recorded one, or else the name of its lock, or "".
func (l *lockReader) key(c *lockCall) string { return cmp.Or(l.History.Key(c.op), c.name.Label()) }

// rewriteOutputs drops what operations returned beside their success, such as a delivery tag. It keeps a fencing token,
// and fails on an output that may be a refusal.
func (l *lockReader) rewriteOutputs() error {
	// If some output is 2 or more, the outputs count something, and 0 is no refusal.
	counting := slices.ContainsFunc(l.calls, func(c lockCall) bool {
		return decode.IsIntAtLeast(l.History.Out(c.op), 2)
	})
	noticed := false
	for _, c := range l.calls {
		in := l.History.In(c.op)
		out := l.History.Out(c.op)
		switch {
		case l.tokens && !isRelease(c.f):
			out = cmp.Or(decode.FieldOf(out, "fence", "token", "fencingtoken"), out)
		case out.Kind() == history.KindArray && decode.FieldOf(firstElement(out), ownerFields...) != history.Absent:
			// Dropping it as a tag would also drop the owner that it names.
			return l.History.Errorf(c.op, "%s returned the list %s; record the one object by itself, or nothing",
				l.History.F(c.op), decode.Brief(out))
		// a refusal or a mere "done" stays
		case out == history.False, decode.Recorded{Out: out}.IsBareAcknowledgement():
		case strings.HasPrefix(c.f, "try-") && !strings.ContainsAny(out.Label(), "123456789"):
			// Without a digit it is no tag. It stays, so that decoding reports it.
		case l.permits && decode.IsInt(out) && l.History.Header.Completions != "":
			// The outputs are the values of Jepsen's :ok events, which may fill in the number of permits. It stays.
		case decode.MayBeRefusal(out, counting):
			return unclearLockResult(l.History, c.op)
		default:
			if !noticed && c.owner == history.Absent {
				noticed = true
				l.Notice("lock results such as %s are ignored; only that the operation succeeded is checked",
					decode.Brief(out))
			}
			out = history.True
		}
		l.SetOp(c.op, l.History.Key(c.op), in, out)
	}
	return nil
}

// firstElement returns the first element of an array, or Absent if it is empty.
func firstElement(array history.Value) history.Value {
	first, _ := decode.Pair(array)
	return first
}
