package models

// A model may have variants, which are named by words after its name, as in cache:late:ttl=5s. This file defines how an
// Entry declares them. Lookup calls Entry.variant for one word after the other.

import (
	"fmt"
	"strings"
	"time"
)

// option is one word that may follow a model's name.
type option struct {
	// form is the word. If it takes a value, it ends in an example, as in "ttl=5s".
	form string
	// with returns the variant for a value, which is "" if the word takes none. name is the variant's full name. ok is
	// false if the value is not valid.
	with func(name, value string) (e Entry, ok bool)
}

// wordOption returns an option without a value.
func wordOption(word string, with func(name string) Entry) option {
	return option{form: word, with: func(name, _ string) (Entry, bool) { return with(name), true }}
}

// ttlOption returns the option that sets a time to live.
func ttlOption(with func(name string, ttl time.Duration) Entry) option {
	return option{form: "ttl=5s", with: func(name, value string) (Entry, bool) {
		ttl, ok := parseTTL(value)
		return with(name, ttl), ok
	}}
}

// variant returns the variant of e that word names. The error lists the valid words.
func (e Entry) variant(word string) (Entry, error) {
	key, value, hasValue := strings.Cut(word, "=")
	forms := []string{e.Name}
	for _, o := range e.options {
		if optionKey, _, takesValue := strings.Cut(o.form, "="); optionKey == key && hasValue == takesValue {
			if variant, ok := o.with(e.Name+":"+word, value); ok {
				return variant, nil
			}
			return Entry{}, fmt.Errorf("expected a positive value, as in %s:%s", e.Name, o.form)
		}
		forms = append(forms, e.Name+":"+o.form)
	}
	return Entry{}, fmt.Errorf("expected %s", strings.Join(forms, " or "))
}
