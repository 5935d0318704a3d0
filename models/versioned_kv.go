package models

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// VersionedIn is an input of versioned-kv: what is done to one key. PutVersion
// and GetVersion make one.
type VersionedIn struct {
	F              string
	Value, Version history.Value // of put
}

// Versioned is the state of one key, and the output of get: the value and its
// version; absent is the zero Versioned. The output of put has Answer alone.
type Versioned struct{ Value, Version, Answer history.Value }

// PutVersion stores v if the key has the given version, from 0, which means
// that it is absent. The key then has the next version.
func PutVersion(v, version history.Value) VersionedIn { return VersionedIn{"put", v, version} }

// GetVersion asks for the value and its version.
func GetVersion() VersionedIn { return VersionedIn{F: "get"} }

// The answers of a put that stored nothing.
var (
	versionError = history.String("version-error")
	noKey        = history.String("no-key")
)

// PutDone is the output of a put that stored; the key then has that version.
func PutDone(version history.Value) Versioned { return Versioned{Answer: version} }

// PutRefused is the output of a put that found another version.
func PutRefused() Versioned { return Versioned{Answer: versionError} }

// PutNoKey is the output of a put of a version above 0 that found no key.
func PutNoKey() Versioned { return Versioned{Answer: noKey} }

// VersionedKV is one key of a store whose puts name the version that they
// replace. A put that answered "maybe" was carried out and may have found
// either, so its output is not known. initial is an object or map of [value,
// version] by key.
func VersionedKV(initial history.Value) spec.Model[Versioned, VersionedIn, Versioned] {
	members, _ := initial.Members()
	return spec.Model[Versioned, VersionedIn, Versioned]{
		Name: "versioned-kv", Family: traits.Computed,
		InitFor: func(key string) Versioned {
			s, _ := versionedPair(initialUnder(members, history.ParseLabel(key)))
			return s
		},
		Step:      versionedStep,
		Revisions: versionedRevisions(),
		ReadOnly: func(in VersionedIn, out *Versioned) bool {
			return in.F == "get" || out != nil && (out.Answer == versionError || out.Answer == noKey)
		},
		Text: versionedText,
		Describe: func(s Versioned) string {
			if s == (Versioned{}) {
				return "absent"
			}
			return s.Value.Label() + " at version " + s.Version.Label()
		},

		Refusable: hasOutput[VersionedIn, Versioned],
		Why:       consecutiveWhy,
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

// consecutiveWhy is versionedWhy, except for a put that found the version it named, and returned a wrong new one.
func consecutiveWhy(s Versioned, in VersionedIn, out *Versioned) string {
	if next, _ := versionedStep(s, in, nil); next != s && out != nil && decode.IsInt(out.Answer) {
		return "the new version should be " + next.Version.Label()
	}
	return versionedWhy(s, in, out)
}

func versionedText(in VersionedIn, out *Versioned) string {
	switch {
	case in.F == "put" && out == nil:
		return "put " + in.Value.Label() + " over version " + in.Version.Label() + " (no answer)"
	case in.F == "put":
		return "put " + in.Value.Label() + " over version " + in.Version.Label() + " = " + out.Answer.Label()
	case out == nil:
		return "get (no answer)"
	case *out == Versioned{}:
		return "get = absent"
	}
	return "get = " + out.Value.Label() + " at version " + out.Version.Label()
}

const versionedWant = `[value, version] with a positive version, or null or "no-key" for an absent key`

// versionedPair decodes [value, version], or absence.
func versionedPair(v history.Value) (s Versioned, want string) {
	if v == history.Null || history.ResultOf(v) == history.ResultNotFound {
		return s, ""
	}
	pair, _ := v.Elems()
	if v.Kind() == history.KindObject && v.Get("version") != history.Absent {
		pair = []history.Value{v.Get("value"), v.Get("version")}
	} else if v.Kind() != history.KindArray {
		pair = nil
	}
	if len(pair) != 2 || !decode.IsIntAtLeast(decode.Unquoted(pair[1]), 1) {
		return s, versionedWant
	}
	return Versioned{Value: pair[0], Version: decode.Unquoted(pair[1])}, ""
}

// isAnswer reports whether v is one of the words, as a string or keyword.
func isAnswer(v history.Value, words ...string) bool {
	s, ok := v.Str()
	return ok && slices.Contains(words, s)
}

// putVersionOutput: a put that is acknowledged without a version has stored.
func putVersionOutput(r decode.Recorded) (out Versioned, known bool, want string) {
	pair, _ := r.In.Elems()
	switch {
	case isAnswer(r.Out, "maybe", "ErrMaybe"):
		return out, false, ""
	case decode.IsInt(decode.Unquoted(r.Out)): // readPutStatuses has rewritten the integers that are not versions
		return PutDone(decode.Unquoted(r.Out)), true, ""
	case history.ResultOf(r.Out) == history.ResultRefused:
		return PutRefused(), true, ""
	case history.ResultOf(r.Out) == history.ResultNotFound:
		return PutNoKey(), true, ""
	}
	if _, _, want = decode.NoOutput[Versioned](r); want != "" {
		return out, false, `the new version, "ok", "version-error", "no-key" or "maybe"`
	}
	version, _ := decode.Sum(decode.Unquoted(pair[1]), history.Int(1))
	return PutDone(version), true, ""
}

func putVersionInput(v history.Value) (in VersionedIn, want string) {
	pair, _ := v.Elems()
	if v.Kind() != history.KindArray || len(pair) != 2 || !decode.IsIntAtLeast(decode.Unquoted(pair[1]), 0) {
		return in, "[value, version] with a non-negative version"
	}
	return PutVersion(pair[0], decode.Unquoted(pair[1])), ""
}

func versionedOps(putOutput func(decode.Recorded) (Versioned, bool, string)) []decode.Operation[VersionedIn, Versioned] {
	return []decode.Operation[VersionedIn, Versioned]{{
		OpDoc: OpDoc{F: "put", Aliases: []string{"write", "set"}, In: "[value, version]", Out: `the new version or "ok"; "version-error" (also ErrVersion, false), "no-key" (ErrNoKey), or "maybe" (ErrMaybe)`},
		Input: putVersionInput, Output: putOutput, Asks: decode.WhetherGranted, Completion: decode.CompletionIsInput,
	}, {
		OpDoc: OpDoc{F: "get", Aliases: []string{"read"}, Out: `[value, version] or {"value": v, "version": n}; null or "no-key" (ErrNoKey) for an absent key`},
		Input: decode.NoInput(GetVersion()), Output: func(r decode.Recorded) (out Versioned, known bool, want string) {
			out, want = versionedPair(r.Out)
			return out, want == "", want
		},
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
			"A put adds one to the version; with versioned-kv:gaps it may add more.",
		Initial: "The store starts empty. " +
			"To change that, give --init an object with [value, version] for each key.",
		Traits: traits.Of{Family: traits.Computed, Found: versionFound, Relaxed: traits.Relaxation{
			Model: "versioned-kv:gaps",
			Advice: "use it if the store may skip versions, as Consul and NATS do; " +
				"it checks that versions increase, but not that each put adds exactly one",
		}},
		Keyed:   true,
		prepare: readPutStatuses,
	}
	e.options = []option{gapsOption(e)}
	return entry(e, versionedOps(putVersionOutput), func(initial history.Value) (spec.Model[Versioned, VersionedIn, Versioned], error) {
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
