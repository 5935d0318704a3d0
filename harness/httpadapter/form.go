package httpadapter

// This file encodes the body of a request that has the key "form".

import (
	"errors"
	"net/url"
	"strings"

	"pinyon/internal/redact"
)

var errNoForm = errors.New(`a form must be an object, such as {name: "tea"}`)

// encodeForm encodes an object as a browser encodes a form. A list repeats its name, and null is left out. An object
// within the form gets names such as user[name], which is how Rails and PHP take it.
func encodeForm(value any) ([]byte, error) {
	fields, isObject := value.(map[string]any)
	if !isObject {
		return nil, errNoForm
	}
	form := url.Values{}
	var add func(name string, value any)
	add = func(name string, value any) {
		switch value := value.(type) {
		case nil:
		case []any:
			for _, item := range value {
				add(name, item)
			}
		case map[string]any:
			for key, item := range value {
				add(name+"["+key+"]", item)
			}
		default:
			form.Add(name, asText(value))
		}
	}
	for name, value := range fields {
		add(name, value)
	}
	return []byte(form.Encode()), nil
}

// readable returns the body of a request of s for people. In a form, it undoes the escapes of brackets and of the mask
// for a secret.
func (s *step) readable(body []byte) string {
	if !s.bodyIsForm {
		return string(body)
	}
	return strings.NewReplacer("%5B", "[", "%5D", "]", url.QueryEscape(redact.Mask), redact.Mask).Replace(string(body))
}
