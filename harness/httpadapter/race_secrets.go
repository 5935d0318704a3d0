package httpadapter

// This file finds the tokens that a service hands out during a search for races, so that they are never shown.

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"pinyon/harness/internal/race"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// credentialWords are those that suggest a credential in the name of a field or a header.
const credentialWords = `password|passwd|secret|token|jwt|cookie|credential|authorization|\bsid|session.?id|` +
	`(api|access|private|secret).?key`

var (
	// secretName matches a path or a header whose last name is that of a credential, or of a list of them.
	secretName = lazyregexp.New(`(?i)(` + credentialWords + `)s?(\[\d+\])*$`)
	// nearSecretName matches a path that only suggests one, such as .tokens[0].value or .signing_key. Such a path may also
	// lead to ordinary data, such as the state of a token.
	nearSecretName = lazyregexp.New(`(?i)` + credentialWords + `|[_-]key|(recovery|backup|otp).?code`)
	// longRandomWord matches what a write may hand out under any name.
	longRandomWord = lazyregexp.New(`[[:alnum:]+_-]{20,}`)
)

// A word of longWord characters is rarely one of a language, and an id or a token has at least shortestID.
const (
	longWord   = 16
	shortestID = 8
)

// mayBeID reports whether a text has the shape of an id or a token.
func mayBeID(text string) bool {
	return len(text) >= shortestID && !strings.Contains(text, " ") && !strings.Contains(text, "://") &&
		!race.HasTimestamp(text) && !isDate(text)
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

// looksRandom is like mayBeID, but is false for words such as pending_approval.
func looksRandom(text string) bool {
	hasBothCases := strings.ContainsFunc(text, unicode.IsLower) && strings.ContainsFunc(text, unicode.IsUpper)
	return mayBeID(text) && (strings.ContainsFunc(text, unicode.IsDigit) || hasBothCases && len(text) >= longWord)
}

// isGibberish reports whether a word changes between digits, small letters and capitals more often than a name does,
// such as two_factor_v2_enabled or maxRetriesBeforeGivingUp.
func isGibberish(word string) bool {
	changes := 0
	for i := 1; i < len(word); i++ {
		before := rune(word[i-1])
		after := rune(word[i])
		if unicode.IsDigit(before) != unicode.IsDigit(after) || unicode.IsLower(before) && unicode.IsUpper(after) {
			changes++
		}
	}
	return 5*changes >= len(word) || changes >= 5 && strings.ContainsFunc(word, unicode.IsDigit)
}

// isFromServer reports whether a text of a reply is none that the file has sent.
func (d *description) isFromServer(text string) bool {
	return !bytes.Contains(d.source.Data, []byte(text))
}

// fetchedSecrets returns the credentials that the service has handed out in the round of x. Those are the texts that
// are named like one, the kept texts that the request has in a header, all that looks random in a reply to be kept,
// and the long random words in the reply to a write.
func (s *store) fetchedSecrets(x *exchange) (secrets []string) {
	if s.race == nil {
		return nil
	}
	hasSecretName := matcherOfPaths(secretName())
	hasNearSecretName := matcherOfPaths(nearSecretName())
	// add returns a visitor that takes the texts with a telling name, and those that isSecret selects.
	add := func(isSecret func(text string) bool) func(path, text string) {
		return func(path, text string) {
			// The prefix is no secret, but would be hidden wherever it stands, as a fragment of one.
			rest := strings.ReplaceAll(text, x.space.prefix, "")
			isNamed := hasSecretName(path) || looksRandom(rest) && hasNearSecretName(path)
			if (isNamed || len(rest) >= shortestID && isSecret(text)) && s.isFromServer(rest) {
				secrets = append(secrets, rest)
			}
		}
	}
	headers := ""
	if x.request != nil {
		headers = strings.Join(slices.Collect(maps.Values(x.request.headers)), "\n")
	}
	isInHeader := func(text string) bool { return strings.Contains(headers, text) }
	x.space.visitKeptTexts(add(isInHeader))
	for ; x != nil; x = x.earlier {
		for _, value := range x.cookies {
			if len(value) >= shortestID { // a short one, such as a language, would hide ordinary data
				visitTexts("cookie", value, add(mayBeID))
			}
		}
		if x.reply == nil {
			continue
		}
		visit := add(func(text string) bool { return x.step.keptAs != "" && looksRandom(text) })
		body, _ := x.reply.value()
		visitTexts("", body, visit)
		if page := x.reply.page(); page != nil {
			visitTexts("", page.fields(), visit)
		}
		if !x.step.onlyReads {
			withoutPrefix := strings.ReplaceAll(string(x.reply.body), x.space.prefix, " ")
			for _, word := range longRandomWord().FindAllString(withoutPrefix, -1) {
				if isGibberish(word) && s.isFromServer(word) {
					secrets = append(secrets, word)
				}
			}
		}
		for name, values := range x.reply.header {
			for _, value := range values {
				value, _, _ = strings.Cut(value, ";") // the attributes of a cookie are ordinary words
				visit(name, value)
			}
		}
	}
	return secrets
}

// matcherOfPaths returns a function like pattern.MatchString, for a pattern to which all digits are alike. The items of a
// long list have the same few paths apart from their indexes, so it remembers its answers.
func matcherOfPaths(pattern *regexp.Regexp) func(path string) bool {
	answers := map[string]bool{}
	return func(path string) bool {
		path = strings.Map(func(c rune) rune {
			if '0' <= c && c <= '9' {
				return '0'
			}
			return c
		}, path)
		if _, isKnown := answers[path]; !isKnown {
			answers[path] = pattern.MatchString(path)
		}
		return answers[path]
	}
}

// namesOfIDs returns a function that replaces each text from an earlier reply that could be an id or a token by its path,
// such as {$order.id}. The two cannot always be told apart. That also makes an id the same in all rounds.
func (s *store) namesOfIDs(x *exchange) func(string) string {
	if s.race == nil {
		return func(text string) string { return text }
	}
	commonTexts := sync.OnceValue(func() map[string]bool {
		isCommon := map[string]bool{}
		visitTexts("", x.space.common, func(_, text string) { isCommon[text] = true })
		return isCommon
	})
	nameOf := map[string]string{}
	name := func(path, text string) {
		// A random id may happen to look like a word, and must still get its name.
		isID := looksRandom(text) || mayBeID(text) && !commonTexts()[text]
		if isID && nameOf[text] == "" && !strings.Contains(text, x.space.prefix) && s.isFromServer(text) {
			nameOf[text] = "{" + path + "}"
		}
	}
	x.space.visitKeptTexts(name)
	visitTexts("$previous", x.previous(), func(path, text string) {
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
