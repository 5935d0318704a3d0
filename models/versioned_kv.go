package models

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// VersionedIn is an input of versioned-kv: what is done to one key.
type VersionedIn struct {
	F              string
	Value, Version history.Value // of put; a delete has only a Version, or neither
}

// Versioned is the state of one key, and the output of get: the value and its
// version; absent is the zero Versioned. The output of put has Answer alone.
type Versioned struct{ Value, Version, Answer history.Value }

// PutVersion stores v if the key has the given version, from 0, which means
// that it is absent. The key then has the next version.
func PutVersion(v, version history.Value) VersionedIn { return VersionedIn{"put", v, version} }

// The answers of a put that stored nothing.
var (
	versionError = history.String("version-error")
	noKey        = history.String("no-key")
)

// VersionedKV is one key of a store whose puts name the version that they
// replace. A put that answered "maybe" was carried out and may have found
// either, so its output is not known. initial is an object or map of [value,
// version] by key.
func VersionedKV(initial history.Value) spec.Model[Versioned, VersionedIn, Versioned] {
	members, _ := initial.Members()
	return spec.Model[Versioned, VersionedIn, Versioned]{
		Name: "versioned-kv", Family: traits.Computed,
		InitFor: func(key string) Versioned {
			s, _ := versionedPair(initialUnderLabel(members, key))
			return s
		},
		Step:      versionedStep,
		Revisions: versionedRevisions(),
		Effect:    versionedEffect,
		ReadOnly: func(in VersionedIn, out *Versioned) bool {
			return in.F == "get" || out != nil && (out.Answer == versionError || out.Answer == noKey)
		},
		Text:     versionedText,
		Describe: describeVersioned,

		Refusable: func(in VersionedIn, out *Versioned) bool {
			// A delete that names no version may succeed in every state, even if the key is absent.
			return out != nil && (in != VersionedIn{F: "delete"} || out.Answer != history.True)
		},
		Why: consecutiveWhy,
	}.Sealed()
}

func versionedStep(s Versioned, in VersionedIn, out *Versioned) (next Versioned, ok bool) {
	now := history.Int(0)
	if s != (Versioned{}) {
		now = s.Version
	}
	switch {
	case in.F == "get":
		return s, out == nil || *out == s
	case in.F == "delete":
		return versionedDelete(s, in.Version == history.Absent || in.Version == now, out)
	case in.F != "put":
		panic(noSuch("versioned-kv", in.F))
	case now == in.Version:
		version, ok := decode.Sum(now, history.Int(1))
		return Versioned{Value: in.Value, Version: version}, ok && (out == nil || out.Answer == version)
	case out == nil || out.Answer == versionError:
		return s, true
	}
	// The version differs, so it is above 0 where there is no key.
	return s, out.Answer == noKey && s == (Versioned{})
}

// versionedDelete is the step of a delete. matches says that the key has the version that the delete names, or that it
// names none. A deleted key is absent, so its versions begin again.
func versionedDelete(s Versioned, matches bool, out *Versioned) (next Versioned, ok bool) {
	absent := s == Versioned{}
	switch {
	case out == nil && matches, out != nil && out.Answer == history.True:
		return Versioned{}, matches
	case out == nil:
		return s, true
	case out.Answer == noKey:
		return s, absent
	}
	// A plain "no" may also say that there was nothing to delete.
	return s, !matches || absent
}

// describeVersioned writes a state, which is one key's value and version, or zero if the key is absent.
func describeVersioned(s Versioned) string {
	if s == (Versioned{}) {
		return "absent"
	}
	return s.Value.Label() + " at version " + s.Version.Label()
}

// consecutiveWhy says what the key holds, except for a put that found the version it named, and returned a wrong new one.
func consecutiveWhy(s Versioned, in VersionedIn, out *Versioned) string {
	if next, _ := versionedStep(s, in, nil); next != s && out != nil && decode.IsInt(out.Answer) {
		return "the new version should be " + next.Version.Label()
	}
	if s == (Versioned{}) {
		return "the key is absent"
	}
	return "the key holds " + describeVersioned(s)
}

func versionedText(in VersionedIn, out *Versioned) string {
	var answer *history.Value
	if out != nil {
		answer = &out.Answer
	}
	switch {
	case in.F == "delete":
		return answered("delete"+decode.Unless(in.Version == history.Absent, " version "+in.Version.Label()), answer, "")
	case in.F == "put":
		return answered("put "+in.Value.Label()+" over version "+in.Version.Label(), answer, "null")
	case out == nil:
		return "get (no answer)"
	}
	return "get = " + describeVersioned(*out)
}

// versionedShape is what a key holds. Its normal form is [value, version], or null for an absent key.
var versionedShape = func() decode.Shape {
	value := decode.Required("value", decode.Anything)
	version := decode.Required("version", decode.Number.Where("a positive integer", func(n history.Value) bool {
		return decode.IsIntAtLeast(n, 1)
	}))
	record := decode.OpenRecord(value, version)
	return decode.OneOf(decode.Null, decode.Tuple(value, version), decode.NotFound,
		record.Then(func(normal history.Value) history.Value { return history.Array(record.Fields(normal)...) }),
	).Called(`[value, version] with a positive version, or null or "no-key" for an absent key`)
}()

// versionedOf makes the state of a key from the normal form of versionedShape.
func versionedOf(normal history.Value) (s Versioned) {
	if decode.IsList(normal) {
		s.Value, s.Version = decode.Pair(normal)
	}
	return s
}

// versionedPair decodes [value, version], or absence.
func versionedPair(v history.Value) (s Versioned, want string) {
	normal, ok := versionedShape.Read(v)
	return versionedOf(normal), decode.Unless(ok, versionedShape.Form())
}

// expectedVersion is the version that a put or a delete names.
var expectedVersion = decode.Number.Where("a non-negative version", func(n history.Value) bool {
	return decode.IsIntAtLeast(n, 0)
})

// putVersionShape is the input of a put.
var putVersionShape = decode.Parts(decode.Required("value", decode.Anything), decode.Required("version", expectedVersion)).
	Called("[value, version] with a non-negative version")

// replacedVersion returns the version that the input of a put names.
func replacedVersion(in history.Value) history.Value {
	pair, _ := putVersionShape.Read(in)
	_, version := decode.Pair(pair)
	return version
}

// versionedAnswer is the output of a put or a delete that does not return a version. Its normal form is true,
// versionError or noKey. The answer "maybe" says nothing.
var versionedAnswer = decode.OneOf(
	decode.Word("maybe", "ErrMaybe").Means(history.Absent),
	decode.NotFound.Means(noKey),
	decode.OptionalAnswer().Then(func(succeeded history.Value) history.Value {
		if succeeded == history.False {
			return versionError
		}
		return succeeded
	}),
).Called(`"ok", "version-error", "no-key" or "maybe"`)

// versionedOps returns the operations of the model. consecutive says that a put adds exactly one to the version, so
// that an acknowledgement implies the new version.
func versionedOps(consecutive bool) []decode.Operation[VersionedIn, Versioned] {
	// A table that has the input in the columns value and version gives a delete an empty value.
	afterNoValue := decode.Tuple(decode.Required("value", decode.Nothing), decode.Required("version", expectedVersion)).
		Then(func(pair history.Value) history.Value {
			_, version := decode.Pair(pair)
			return version
		})
	return []decode.Operation[VersionedIn, Versioned]{{
		OpDoc: OpDoc{F: "put", Aliases: []string{"write", "set"}},
		Takes: putVersionShape, Input: fromPair(PutVersion),
		// readPutStatuses has rewritten the integers that are not versions.
		Returns: decode.OneOf(decode.Number, versionedAnswer).Called("the new version, " + versionedAnswer.Form()),
		Output: func(r decode.Recorded) (out Versioned, known bool, want string) {
			out.Answer = r.Out
			if r.Out == history.True && consecutive {
				out.Answer, _ = decode.Sum(replacedVersion(r.In), history.Int(1))
			}
			return out, true, ""
		},
		Asks: decode.WhetherGranted, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "get", Aliases: []string{"read"}},
		Takes: decode.Nothing, Input: decode.Always(VersionedIn{F: "get"}),
		Returns: versionedShape.Noting("also {value, version}"), Output: decode.To(versionedOf),
	}, {
		OpDoc: OpDoc{F: "delete", Aliases: []string{"del", "remove"}},
		Takes: decode.OneOf(expectedVersion, afterNoValue).Or(history.Absent).Called("the version that the key must have").
			Noting("nothing for any version"),
		Input:   decode.From(func(version history.Value) VersionedIn { return VersionedIn{F: "delete", Version: version} }),
		Returns: versionedAnswer, Output: decode.To(func(answer history.Value) Versioned { return Versioned{Answer: answer} }),
		Asks: decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	}}
}

func checkVersionedInitial(initial history.Value) error {
	ms, ok := initial.Members()
	if !ok && !decode.IsNil(initial) {
		return fmt.Errorf("want an object of [value, version] by key, got %s", decode.Brief(initial))
	}
	for _, one := range ms {
		if _, want := versionedPair(one.Value); want != "" {
			return fmt.Errorf("want %s under %s, got %s", want, one.Key.Label(), decode.Brief(one.Value))
		}
	}
	return nil
}

func versionedKVEntry() Entry {
	e := Entry{
		Name: "versioned-kv",
		Doc: "A key-value store in which a put names the version it replaces (0 for an absent key). Each key is a separate object. " +
			"After a delete, the versions of a key begin again. " +
			"A put adds one to the version; with versioned-kv:gaps it may add more.",
		Initial: "The store starts empty. " +
			"To change that, give --init an object with [value, version] for each key.",
		Traits: traits.Of{Family: traits.Computed, Found: versionFound, Relaxed: traits.Relaxation{
			Model: "versioned-kv:gaps",
			Advice: "use it if the store may skip versions, as Consul and NATS do; " +
				"it checks that versions increase, but not that each put adds exactly one",
		}},
		Keyed:   true,
		prepare: readPutStatuses(true),
	}
	e.options = []option{gapsOption(e)}
	return entry(e, versionedOps(true), func(initial history.Value) (spec.Model[Versioned, VersionedIn, Versioned], error) {
		return VersionedKV(initial), checkVersionedInitial(initial)
	})
}

// versionFound suggests a key at the version that a put names.
func versionFound(in, _ history.Value) []history.Value {
	if pair, _ := in.Elems(); len(pair) == 2 && pair[1] != history.Int(0) {
		return []history.Value{history.Array(history.String(""), pair[1])}
	}
	return nil
}
