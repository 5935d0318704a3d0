package models

// This file is the variant versioned-kv:gaps. In versioned-kv, a get returns a key's value and version, and a put
// stores a value only if the key is at the version that the put names. There, each put adds 1 to the version. Stores
// such as Consul and NATS take versions from a counter that all keys share, so the versions of one key increase, but by
// any amount.
//
// A Versioned is a Value with its Version, and its zero value is an absent key. As the output of a put, it has only an
// Answer: the new version, true for a success without one, versionError for a refusal, or noKey if the key did not
// exist.

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// gappedKey is the state of one key. After a put whose answer has no version, the version stays unknown until some
// operation reveals it.
type gappedKey struct {
	Versioned      // if the version is unknown, Version is the previous one, which it exceeds
	unknown   bool // the version is not known
	ruledOut  Map  // its keys are the versions that refused puts have shown the unknown one not to be
}

type gappedModel = spec.Model[gappedKey, VersionedIn, Versioned]

// mayHave reports whether the key can be at a version. An absent key is at 0.
func (s gappedKey) mayHave(version history.Value) bool {
	switch {
	case s.unknown:
		return decode.CompareNumbers(version, s.Version) > 0 && !s.ruledOut.has(version)
	case s.Versioned == Versioned{}:
		return version == history.Int(0)
	}
	return version == s.Version
}

// gappedSteps returns the states that may follow an operation. A put without a known result may have been stored or
// refused, so there may be two.
func gappedSteps(s gappedKey, in VersionedIn, out *Versioned) []gappedKey {
	if in.F == "get" {
		switch {
		case out == nil, !s.unknown && *out == s.Versioned:
			return []gappedKey{s}
		case s.unknown && out.Value == s.Value && s.mayHave(out.Version):
			return []gappedKey{{Versioned: *out}}
		}
		return nil
	}
	var next []gappedKey
	absent := s == gappedKey{}
	anyVersion := in.Version == history.Absent // only a delete may name none
	matches := anyVersion || s.mayHave(in.Version)
	switch {
	case in.F == "delete":
		// Consul reports success for the conditional delete of an absent key, whatever version that names.
		if (matches || absent) && (out == nil || out.Answer == history.True) {
			next = append(next, gappedKey{})
		}
	case !matches:
	case out == nil || out.Answer == history.True:
		next = append(next, gappedKey{Versioned: Versioned{Value: in.Value, Version: in.Version}, unknown: true})
	case decode.IsInt(out.Answer) && decode.CompareNumbers(out.Answer, in.Version) > 0:
		next = append(next, gappedKey{Versioned: Versioned{Value: in.Value, Version: out.Answer}})
	}
	mayBeRefused := out == nil || out.Answer == versionError || out.Answer == noKey && absent
	switch {
	case !mayBeRefused:
	case in.F == "delete" && absent:
		return []gappedKey{s}
	case !matches:
		next = append(next, s)
	case anyVersion:
	case s.unknown: // the key could have been at that version, and the refusal shows that it is not
		s.ruledOut = s.ruledOut.put(in.Version, history.True)
		next = append(next, s)
	}
	return next
}

func (s gappedKey) String() string {
	switch {
	case s.unknown && s.ruledOut.empty():
		return s.Value.Label() + " at a version above " + s.Version.Label()
	case s.unknown:
		others := listed("", s.ruledOut.Len(), keyLabels(s.ruledOut), ", ", "")
		return s.Value.Label() + " at a version above " + s.Version.Label() + " other than " + others
	}
	return describeVersioned(s.Versioned)
}

// gappedWhy says why an operation was refused. out is never nil, since an operation without a known result is
// always possible.
func gappedWhy(s gappedKey, in VersionedIn, out *Versioned) string {
	switch {
	case in.F == "put" && decode.IsInt(out.Answer) && s.mayHave(in.Version):
		return "the new version must be greater than " + in.Version.Label()
	case s == gappedKey{}:
		return "the key is absent"
	}
	return "the key holds " + s.String()
}

// gapsOption returns the option "gaps" for e, the entry of versioned-kv.
func gapsOption(e Entry) option {
	return wordOption("gaps", func(name string) Entry {
		e := e
		e.Name = name
		e.prepare = readPutStatuses(false)
		// Relaxed names a more lenient variant, which the report of a violation advises the user to try. For the
		// plain model that is gaps. This variant has nothing more lenient to suggest.
		e.Traits.Relaxed = traits.Relaxation{}
		return entry(e, versionedOps(false), func(initial history.Value) (gappedModel, error) {
			strict := VersionedKV(initial)
			return gappedModel{
				Name:      name,
				Family:    strict.Family,
				InitFor:   func(key string) gappedKey { return gappedKey{Versioned: strict.InitFor(key)} },
				Steps:     gappedSteps,
				Learns:    true,
				ReadOnly:  strict.ReadOnly,
				Effect:    strict.Effect,
				Refusable: strict.Refusable,
				Text:      strict.Text,
				Describe:  gappedKey.String,
				Why:       gappedWhy,
			}, checkVersionedInitial(initial)
		})
	})
}
