package models

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// revisionIs compares the counter of a store with n.
func revisionIs(op string, n int64) spec.Cond {
	return spec.Cond{Field: spec.FieldRevision, Op: op, N: n}
}

// valueIs says that key holds v.
func valueIs(key any, v history.Value) spec.Cond {
	return spec.Cond{Key: key, Field: spec.FieldValue, Value: v}
}

// only is the case of an operation that changes nothing.
func only(conds ...spec.Cond) spec.Case { return spec.Case{If: conds} }

// component is the key of a part of a state, and its name in messages.
type component string

const (
	theKey   component = "the key"
	theToken component = "the fencing token"
)

// versionedRevisions: the version counts the puts, and a get names the last one.
func versionedRevisions() *spec.Revisions[Versioned, VersionedIn, Versioned] {
	return &spec.Revisions[Versioned, VersionedIn, Versioned]{
		Name: "version",
		Start: func(s Versioned) (int64, []spec.Change) {
			if s == (Versioned{}) {
				return 0, nil
			}
			if n, ok := s.Version.Int64(); ok {
				return n, []spec.Change{{Key: theKey, Value: s.Value}}
			}
			return -1, nil
		},
		Cases: versionedCases,
	}
}

func versionedCases(in VersionedIn, out *Versioned) []spec.Case {
	if in.F == "get" {
		if out == nil {
			return []spec.Case{{}}
		}
		if *out == (Versioned{}) {
			return []spec.Case{only(revisionIs("=", 0))}
		}
		if n, ok := out.Version.Int64(); ok {
			return []spec.Case{only(revisionIs("=", n), valueIs(theKey, out.Value))}
		}
		return nil
	}
	n, ok := in.Version.Int64()
	if !ok {
		return nil
	}
	stored := spec.Case{If: []spec.Cond{revisionIs("=", n)}, Adds: 1, Changes: []spec.Change{{Key: theKey, Value: in.Value}}}
	refused := []spec.Case{only(revisionIs("<", n)), only(revisionIs(">", n))}
	switch {
	case out == nil:
		return append(refused, stored)
	case out.Answer == versionError:
		return refused
	case out.Answer == noKey:
		return []spec.Case{only(revisionIs("=", 0), revisionIs("<", n))}
	}
	if version, ok := out.Answer.Int64(); ok {
		stored.If = append(stored.If, revisionIs("=", version-1))
	}
	return []spec.Case{stored}
}

// s2Revisions: the tail counts the records. A hash names no append, so it is left
// to the step.
func s2Revisions() *spec.Revisions[S2Stream, S2In, S2Out] {
	return &spec.Revisions[S2Stream, S2In, S2Out]{
		Name: "tail",
		Start: func(s S2Stream) (int64, []spec.Change) {
			return s.Tail, []spec.Change{{Key: theToken, Value: s.Token}}
		},
		Cases: s2Cases,
	}
}

func s2Cases(in S2In, out *S2Out) []spec.Case {
	var c spec.Case
	if in.F == "append" {
		c.Adds = in.records()
		if in.Match >= 0 {
			c.If = append(c.If, revisionIs("=", in.Match))
		}
		if in.Fence != history.Absent {
			c.If = append(c.If, valueIs(theToken, in.Fence))
		}
		if in.Set != history.Absent {
			c.Changes = []spec.Change{{Key: theToken, Value: in.Set}}
		}
	}
	if out != nil {
		c.If = append(c.If, revisionIs("=", out.Tail-c.Adds))
	}
	return []spec.Case{c}
}
