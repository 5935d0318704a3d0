package pipeline

// This file implements --key (Options.Key), which checks just one key of a history. The user may spell the key in
// several ways, the model may have made other objects of the recorded keys, and the other keys need not suit the
// model at all. Result.Decide calls bindForKey for a model, and analyse calls keepOnlyKey.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

// findKey returns the name among known that the user's key means. A history names a key by its label, a short text
// for its value. The user's text may be that label, another spelling of the same value, a string without its
// quotes, or the label as reports print it.
func findKey(key string, known []string) (string, bool) {
	for _, name := range []string{key, history.ParseLabel(key).Label(), history.String(key).Label()} {
		if slices.Contains(known, name) {
			return name, true
		}
	}
	if i := slices.IndexFunc(known, func(name string) bool { return history.Readable(name) == key }); i >= 0 {
		return known[i], true
	}
	return "", false
}

// pointKeyAtObject changes Options.Key to the name of the object that the model made of that recorded key, if the
// two differ. For example, a model of files joins the directories of a rename into one object. v is the View after
// binding.
func (o *Options) pointKeyAtObject(h *history.Raw, v *history.View) error {
	if _, ok := findKey(*o.Key, v.KeyName); ok {
		return nil
	}
	key, ok := findKey(*o.Key, history.NewView(h).KeyName)
	var objects []string
	for x := 0; ok && x < v.N; x++ {
		if name := v.KeyName[v.Key[x]]; h.Key(int(v.Ops[x])) == key && !slices.Contains(objects, name) {
			objects = append(objects, name)
			o.Key = &name
		}
	}
	if len(objects) > 1 {
		return errs.Usagef("--key: %s has several objects; choose one of '%s'", key, strings.Join(objects, "', '"))
	}
	return nil
}

// bindForKey is Bind, but under Options.Key it tolerates other keys whose operations the model cannot decode. It
// also returns the model as it was applied.
func (input *Input) bindForKey(e models.Entry, o *Options) (*spec.Subject, models.Entry, error) {
	s, err := input.Bind(e, o)
	if o.Key == nil || e.Bind == nil {
		return s, e, err
	}
	if err != nil {
		key, ok := findKey(*o.Key, history.NewView(input.Raw).KeyName)
		// The user may have named an object that the model makes of keys: "a+b" for keys that it joins, or "a
		// (MODEL)" for a key that has several models. Take its first key.
		if !ok {
			key, _, _ = strings.Cut(strings.Replace(*o.Key, " (", "+", 1), "+")
		}
		// This variant of the model accepts any operation on the other keys.
		e = e.OnlyFor(key)
		if s, err = input.Bind(e, o); err != nil {
			return nil, e, err
		}
	}
	return s, e, o.pointKeyAtObject(input.Raw, s.View)
}

// keepOnlyKey applies Options.Key to the result of an analysis, which has judged all keys. It leaves a result
// alone whose budget ran out; r.Budget then names the limit.
func keepOnlyKey(r *models.Result, o *Options) error {
	if o.Key == nil || r.Budget != "" {
		return nil
	}
	keys := phrase.Each(r.Parts, func(p models.ResultPart) string { return p.Key })
	// This finds the key (OnlyKey), or gives the same error for an unknown key as the engine would. It needs no
	// oracles.
	chosen, err := o.engineOptions(&history.View{KeyName: keys}, nil)
	if err != nil {
		return err
	}
	part := r.Parts[slices.Index(keys, chosen.OnlyKey)]
	r.Kind = part.Kind
	r.Parts = []models.ResultPart{part}
	r.Findings = slices.DeleteFunc(r.Findings, func(f models.Finding) bool { return f.Key != part.Key })
	return nil
}
