package interpret

// This file binds a history of which --key selects one key. The model may have made other objects of the recorded keys,
// and the other keys need not suit the model at all.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

// pointKeyAtObject changes Options.Key to the name of the object that the model made of that recorded key, if the
// two differ. For example, a model of files joins the directories of a rename into one object. v is the View after
// binding.
func pointKeyAtObject(o *settings.Options, h *history.Raw, v *history.View) error {
	if _, ok := settings.FindKey(*o.Key, v.KeyName); ok {
		return nil
	}
	key, ok := settings.FindKey(*o.Key, history.NewView(h).KeyName)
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

// BindForKey is Bind, but under Options.Key it tolerates other keys whose operations the model cannot decode. It
// also returns the model as it was applied.
func (input *Input) BindForKey(e models.Entry, o *settings.Options) (*spec.Subject, models.Entry, error) {
	s, err := input.Bind(e, o)
	if o.Key == nil || e.Bind == nil {
		return s, e, err
	}
	if err != nil {
		key, ok := settings.FindKey(*o.Key, history.NewView(input.Raw).KeyName)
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
	return s, e, pointKeyAtObject(o, input.Raw, s.View)
}
