package reconsider

// This file takes back a violation that may rest on --ignore. If a write is left out, the reads that saw it look wrong.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/remark"
)

// allowForIgnoredWrites makes each failing key unknown on which a write was ignored. It returns an error if no violation
// is left. An operation of which nothing is known gives only a warning, because --ignore is how a user says that it has
// nothing to do with the model.
func (a *answer) allowForIgnoredWrites() error {
	if a.Input == nil || a.Report.Verdict.Kind != spec.Violation || len(a.Options.Ignore) == 0 {
		return nil
	}
	v := new(*a.Report.Verdict)
	v.Parts = slices.Clone(v.Parts)
	a.Report.Verdict = v
	ignored := a.Input.IgnoredWrites(a.Definitions.Model)
	recordedKeys := a.recordedKeys()
	var writes, unknown []string
	for _, p := range violatedParts(v) {
		key := recordedKeys[cmp.Or(p.Key, p.Culprit)]
		onKey := namesOnKey(ignored, key, false /* isUnknown */)
		if onKey == nil {
			unknown = append(unknown, namesOnKey(ignored, key, true /* isUnknown */)...)
			continue
		}
		writes = append(writes, onKey...)
		reason := "it fails, but perhaps only because --ignore left out " + listNames(onKey)
		*p = spec.Part{Kind: spec.Unknown, Reason: reason, Key: p.Key, Ops: p.Ops, Engine: p.Engine}
		a.IsWithheld = true
	}
	if violatedParts(v) == nil {
		advice := "Ignore only operations that change nothing"
		if a.Definitions.Model.Traits.IsProgram() {
			advice += `, and list those under "reads" in the program's description`
		}
		return errs.Usagef("%s: --ignore left out %s, which may have changed the data that the other calls saw. Those calls "+
			"fail the check, but so might those of a correct store, and there is no verdict. %s",
			a.Report.Path, listNames(writes), advice)
	}
	if unknown != nil {
		a.Warn(remark.RestsOnIgnored.Warning("some calls were ignored", fmt.Sprintf(
			"the verdict assumes that the ignored calls of %s changed nothing that the other calls saw", listNames(unknown))))
	}
	return nil
}

// recordedKeys maps the name of each object of the check to the key with which its calls were recorded. The two differ
// if several models share a key. An object that has several keys gets "".
func (a *answer) recordedKeys() map[string]string {
	v := a.Report.Subject.View
	keys := map[string]string{"": ""}
	for x, index := range v.Ops {
		name := v.KeyName[v.Key[x]]
		key := a.Report.Raw.Key(int(index))
		if earlier, isKnown := keys[name]; isKnown && earlier != key {
			key = ""
		}
		keys[name] = key
	}
	return keys
}

// namesOnKey returns the names of the known writes, or else the unknown ones, that may concern a key. The key "" stands
// for all.
func namesOnKey(ignored []interpret.IgnoredWrite, key string, isUnknown bool) (names []string) {
	for _, w := range ignored {
		if w.IsUnknown == isUnknown && (w.Keys[key] || w.Keys[""] || key == "" && len(w.Keys) > 0) {
			names = append(names, w.F)
		}
	}
	return names
}

func listNames(names []string) string {
	return phrase.Printable(interpret.SomeNames(slices.Compact(algo.Sorted(names))))
}
