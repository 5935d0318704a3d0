package models

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// errUnknown marks a model name that the registry does not hold.
var errUnknown = errors.New("unknown model")

// Entry is one model of the registry. Without Bind, it stands for an Analysis.
type Entry struct {
	Name string
	Doc  string
	Ops  []OpDoc
	// Initial says, in sentences for help, how the object starts and which other initial values it accepts.
	Initial string
	// Keyed: operations usually name the object by a key (an operation without
	// one belongs to the one object without a key). The other models accept keys
	// too; each key is then an object of its own.
	Keyed bool
	// NeverSplit: one operation may touch several parts of the object, so the
	// history must not be split by those.
	NeverSplit bool
	// Traits say what else the checker, its explanations and the laboratory know of
	// the model. They may be left out; their type is not public, and may change.
	Traits traits.Of
	// Text is the file that Load read the model from; "" where it is built in.
	Text string
	// Rules are the parts of a model that Mixed made.
	Rules []Rule
	// Bind decodes a recorded history into this model's types and erases it.
	// What does not decode is a *history.Error.
	Bind func(h *history.Raw, o Options) (*spec.Subject, error)

	// prepare rewrites the history before it is decoded; name gives the model's
	// name for an operation. May be nil.
	prepare decode.Prepare
	// spread is Spread. May be nil.
	spread func(h *history.Raw, o Options) (*history.Raw, error)
	// fromUnknown binds a history with an unknown initial state; nil: the model cannot
	// start from one. A model made by entryWithContext sees to that itself.
	fromUnknown    unknownStart
	options        []option      // its variants
	hasPlainWrites bool          // see history.View.HasPlainWrites, which is set anyway for a model without an Effect
	ownInitial     history.Value // that of a model file
	joinsKeys      bool          // a rename makes one object of two keys
	analysis       *Analysis     // that the entry stands for, if any
}

// Spread returns the history that the Subject of Bind refers to. That is h, unless some
// operations are several steps, as a listing is: they are then taken apart (history.Parts).
func (e Entry) Spread(h *history.Raw, o Options) (*history.Raw, error) {
	if e.spread == nil || h.Parts != nil {
		return h, nil
	}
	return e.spread(h, o)
}

// OpDoc describes one operation of a model in words. Its fields are:
//
//	F       string   // the operation's name
//	Aliases []string // other names that a history may use
//	In, Out string   // what it takes and what it returns; "" for none
type OpDoc = decode.OpDoc

// Options change how a recorded history is read.
type Options struct {
	// Initial is the object's initial value. Absent: the header's, else the
	// model's own.
	Initial history.Value
	// NilRead says what it means that a read of a register, cas-register,
	// counter, kv, set or bank returned null: "absent", null is what was there, or
	// "unknown", the answer was not recorded and any value fits. "": the
	// header's, else absent.
	NilRead string
	// Recording is the whole history, if this one is only some of its operations.
	// It shows how long each node was alive, and how the store words its answers.
	Recording *history.Raw

	// Context, Timeout and MaxMemory (in bytes) limit an analysis, whose result is
	// unknown if one runs out. Zero values set no limit.
	Context   context.Context
	Timeout   time.Duration
	MaxMemory int64

	// hasKey reports whether a key of Recording belongs to this model; nil: all do.
	// It is a pointer because Options must stay comparable.
	hasKey *func(key string) bool

	checksOneKey bool // set by OnlyFor
}

// decoding returns the options that matter to package decode.
func (o Options) decoding() decode.Options {
	return decode.Options{Initial: o.Initial, NilRead: o.NilRead, Recording: o.Recording, HasKey: o.hasKey}
}

type registered struct {
	name string
	make func() Entry
}

// known are the models, sorted by name. To make them all takes longer than many
// a check.
var known = []registered{
	{"bank", bankEntry},
	{"block", blockEntry},
	{"cache", cacheEntry},
	{"cas-register", casRegisterEntry},
	{"counter", counterEntry},
	{"deque", dequeEntry},
	{"etcd", etcdEntry},
	{"extent", extentEntry},
	{"fenced-lease", fencedLeaseEntry},
	{"fenced-mutex", fencedMutexEntry},
	{"generation", generationEntry},
	{"kv", kvEntry},
	{"lease", leaseEntry},
	{"list-append", listAppendEntry},
	{"log", logEntry},
	{"multi-register", multiRegisterEntry},
	{"mutex", mutexEntry},
	{"namespace", namespaceEntry},
	{"owner-mutex", ownerMutexEntry},
	{"priority-queue", priorityQueueEntry},
	{"queue", queueEntry},
	{"reentrant-mutex", reentrantMutexEntry},
	{"register", registerEntry},
	{"rw-mutex", rwMutexEntry},
	{"rw-register", rwRegisterEntry},
	{"s2", s2Entry},
	{"semaphore", semaphoreEntry},
	{"set", setEntry},
	{"stack", stackEntry},
	{"txn-counter", txnCounterEntry},
	{"txn-set", txnSetEntry},
	{"unordered-queue", unorderedQueueEntry},
	{"versioned-kv", versionedKVEntry},
}

// All returns every model, sorted by name.
func All() []Entry {
	return algo.Map(known, func(k registered) Entry { return k.make() })
}

// Names returns the names of All, without building the models.
func Names() []string { return algo.Map(known, func(k registered) string { return k.name }) }

// Lookup returns the model with the given name, or an error that names the models there are.
func Lookup(name string) (e Entry, err error) {
	words := strings.Split(name, ":")
	i := slices.Index(Names(), words[0])
	if i < 0 {
		return Entry{}, fmt.Errorf("%w %q; %s", errUnknown, name, decode.ExpectedOneOf(words[0], Names()))
	}
	e = known[i].make()
	for _, word := range words[1:] {
		if e, err = e.variant(word); err != nil {
			return Entry{}, fmt.Errorf("%w %q; %v", errUnknown, name, err)
		}
	}
	return e, nil
}
