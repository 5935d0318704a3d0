package httpadapter

// This file is about the replies that a setup keeps with "as". They hold the ids of the test data, but also those of
// other data, and tokens that must not be shown.

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// keep stores the reply of a successful exchange, if its request has "as".
func (c *client) keep(x *exchange) {
	if at := slices.Index(c.keptNames, x.step.keptAs); at >= 0 {
		c.space.kept[at], _ = x.value()
	}
}

// renamedKept returns the kept replies as they would be if the test data had other names.
func (c *client) renamedKept() []any {
	renamed := slices.Clone(c.space.kept)
	for i, name := range c.keptNames {
		if slices.Contains(c.race.madeBySetup(), name) {
			renamed[i] = zipLeaves(renamed[i], itemAt(c.space.common, i), func(leaf, common any) any {
				if common != nil {
					return leaf
				}
				return rename(leaf)
			})
		}
	}
	return renamed
}

// commonPart returns a with null in place of each leaf that differs in b.
func commonPart(a, b any) any {
	return zipLeaves(a, b, func(leaf, other any) any {
		if reflect.DeepEqual(leaf, other) {
			return leaf
		}
		return nil
	})
}

// zipLeaves is mapLeaves for a function that also gets what other has at the same place, or nil.
func zipLeaves(value, other any, change func(leaf, other any) any) any {
	switch value := value.(type) {
	case []any:
		changed := make([]any, len(value))
		for i, item := range value {
			changed[i] = zipLeaves(item, itemAt(other, i), change)
		}
		return changed
	case map[string]any:
		fields, _ := other.(map[string]any)
		changed := map[string]any{}
		for name, item := range value {
			changed[name] = zipLeaves(item, fields[name], change)
		}
		return changed
	}
	return change(value, other)
}

func itemAt(list any, i int) any {
	if items, _ := list.([]any); i < len(items) {
		return items[i]
	}
	return nil
}

// visitTexts calls visit for each string in a JSON value, with its path in the syntax of jq.
func visitTexts(path string, value any, visit func(path, text string)) {
	switch value := value.(type) {
	case string:
		visit(path, value)
	case []any:
		for i, item := range value {
			visitTexts(fmt.Sprintf("%s[%d]", path, i), item, visit)
		}
	case map[string]any:
		for _, name := range algo.SortedKeys(value) {
			visitTexts(path+"."+name, value[name], visit)
		}
	}
}

// secretField matches a path whose last name suggests a credential.
var secretField = lazyregexp.New(`(?i)(password|passwd|secret|token|jwt|cookie|credential|(api|access|private).?key)s?$`)

// A word of longWord characters is rarely one of a language, and an id or a token has at least shortestID.
const (
	longWord   = 16
	shortestID = 8
)

// looksRandom reports whether a text could be an id or a token.
func looksRandom(text string) bool {
	isMixed := strings.ContainsFunc(text, unicode.IsDigit) && strings.ContainsFunc(text, unicode.IsLetter)
	return (len(text) >= longWord || len(text) >= shortestID && isMixed) &&
		!strings.Contains(text, " ") && !strings.Contains(text, "://") && !timestamp().MatchString(text)
}

// fetchedSecrets returns the credentials that the service has handed out in the round of x: the texts whose fields are
// named like one, and the kept texts that the request has in a header.
//
// A token cannot always be told from an id. So names replaces each kept text that could be either by its path, such as
// {$order.id}. That also makes an id the same in all rounds.
func (s *store) fetchedSecrets(x *exchange) (secrets []string, names *strings.Replacer) {
	if s.race == nil {
		return nil, strings.NewReplacer()
	}
	headers := ""
	if x.request != nil {
		headers = strings.Join(slices.Collect(maps.Values(x.request.headers)), "\n")
	}
	isFromServer := func(text string) bool { return !bytes.Contains(s.source.Data, []byte(text)) }
	nameOf := map[string]string{}
	for i, variable := range s.keptNames {
		visitTexts(variable, x.space.kept[i], func(path, text string) {
			// The prefix is no secret, and would be hidden wherever it stands as a fragment of one.
			rest := strings.ReplaceAll(text, x.space.prefix, "")
			isInHeader := len(rest) >= shortestID && strings.Contains(headers, text)
			if isFromServer(rest) && (secretField().MatchString(path) || isInHeader) {
				secrets = append(secrets, rest)
			}
			if isFromServer(text) && rest == text && looksRandom(text) && nameOf[text] == "" {
				nameOf[text] = "{" + path + "}"
			}
		})
	}
	if x.reply != nil {
		body, _ := decodeJSON(x.reply.body)
		visitTexts("", body, func(path, text string) {
			if secretField().MatchString(path) && isFromServer(text) {
				secrets = append(secrets, text)
			}
		})
	}
	texts := algo.SortedKeys(nameOf)
	algo.SortStableFunc(texts, func(a, b string) int { return len(b) - len(a) }) // one may begin with another
	var replacements []string
	for _, text := range texts {
		replacements = append(replacements, text, nameOf[text])
		if escaped := escapeInTarget("?", text); escaped != text {
			replacements = append(replacements, escaped, nameOf[text], escapeInTarget("", text), nameOf[text])
		}
	}
	return secrets, strings.NewReplacer(replacements...)
}
