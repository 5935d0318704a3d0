package httpadapter

// This file finds the tokens that a service hands out during a search for races, so that they are never shown.

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"unicode"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// secretName matches a path or a header whose last name suggests a credential.
var secretName = lazyregexp.New(
	`(?i)(password|passwd|secret|token|jwt|cookie|credential|authorization|\bsid|session.?id|(api|access|private).?key)s?$`)

// A word of longWord characters is rarely one of a language, and an id or a token has at least shortestID.
const (
	longWord   = 16
	shortestID = 8
)

// mayBeID reports whether a text has the shape of an id or a token.
func mayBeID(text string) bool {
	return len(text) >= shortestID && !strings.Contains(text, " ") && !strings.Contains(text, "://") &&
		!timestamp().MatchString(text)
}

// looksRandom is like mayBeID, but is false for words such as pending_approval.
func looksRandom(text string) bool {
	hasBothCases := strings.ContainsFunc(text, unicode.IsLower) && strings.ContainsFunc(text, unicode.IsUpper)
	return mayBeID(text) && (strings.ContainsFunc(text, unicode.IsDigit) || hasBothCases && len(text) >= longWord)
}

// isFromServer reports whether a text of a reply is none that the file has sent.
func (d *description) isFromServer(text string) bool {
	return !bytes.Contains(d.source.Data, []byte(text))
}

// fetchedSecrets returns the credentials that the service has handed out in the round of x. Those are the texts that
// are named like one, the kept texts that the request has in a header, and all that looks random in a reply to be kept.
func (s *store) fetchedSecrets(x *exchange) (secrets []string) {
	if s.race == nil {
		return nil
	}
	// add returns a visitor that takes the texts with a telling name, and those that isSecret selects.
	add := func(isSecret func(text string) bool) func(path, text string) {
		return func(path, text string) {
			// The prefix is no secret, but would be hidden wherever it stands, as a fragment of one.
			rest := strings.ReplaceAll(text, x.space.prefix, "")
			if (secretName().MatchString(path) || len(rest) >= shortestID && isSecret(text)) && s.isFromServer(rest) {
				secrets = append(secrets, rest)
			}
		}
	}
	headers := ""
	if x.request != nil {
		headers = strings.Join(slices.Collect(maps.Values(x.request.headers)), "\n")
	}
	isInHeader := func(text string) bool { return strings.Contains(headers, text) }
	for i, variable := range s.keptNames {
		visitTexts(variable, x.space.kept[i], add(isInHeader))
	}
	for ; x != nil; x = x.earlier {
		if x.reply == nil {
			continue
		}
		visit := add(func(text string) bool { return x.step.keptAs != "" && looksRandom(text) })
		body, _ := x.reply.value()
		visitTexts("", body, visit)
		for name, values := range x.reply.header {
			for _, value := range values {
				value, _, _ = strings.Cut(value, ";") // the attributes of a cookie are ordinary words
				visit(name, value)
			}
		}
	}
	return secrets
}

// namesOfIDs returns a function that replaces each text from an earlier reply that could be an id or a token by its path,
// such as {$order.id}. The two cannot always be told apart. That also makes an id the same in all rounds.
func (s *store) namesOfIDs(x *exchange) func(string) string {
	if s.race == nil {
		return func(text string) string { return text }
	}
	isCommon := map[string]bool{}
	visitTexts("", x.space.common, func(_, text string) { isCommon[text] = true })
	nameOf := map[string]string{}
	name := func(path, text string) {
		// A random id may happen to look like a word, and must still get its name.
		isID := looksRandom(text) || mayBeID(text) && !isCommon[text]
		if isID && nameOf[text] == "" && !strings.Contains(text, x.space.prefix) && s.isFromServer(text) {
			nameOf[text] = "{" + path + "}"
		}
	}
	for i, variable := range s.keptNames {
		visitTexts(variable, x.space.kept[i], name)
	}
	visitTexts("$previous", x.values[slices.Index(commonVariables, "$previous")], func(path, text string) {
		if looksRandom(text) {
			name(path, text)
		}
	})
	texts := algo.SortedKeys(nameOf)
	algo.SortStableFunc(texts, func(a, b string) int { return len(b) - len(a) }) // one may begin with another
	var replacements []string
	for _, text := range texts {
		for _, spelling := range []string{text, escapeInTarget("", text), escapeInTarget("?", text)} {
			replacements = append(replacements, spelling, nameOf[text])
		}
	}
	return strings.NewReplacer(replacements...).Replace
}
