package logtext

// This file takes a cell apart, so that a path such as args.1 can name a piece of it. Besides the fields of an object
// and the elements of a list, those pieces are the words of a text: a command, a call, a URL with a query, name=value
// pairs, or a structure as Python, Java or JavaScript prints it.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// Parts returns the pieces of v. A number or a single word is its own only piece. A piece without a name of its own is
// named by its position, from 0.
func Parts(v history.Value) []reading.Part {
	if text, isText := v.Str(); isText {
		if parsed, err := history.ParseValue(text); err == nil && reading.IsCompound(parsed) {
			return Parts(parsed)
		}
		s := scanner{text: strings.TrimSpace(text)}
		parts := s.sequence(0)
		if len(parts) == 1 && parts[0].Name == "" && reading.IsCompound(parts[0].Value) {
			return Parts(parts[0].Value)
		}
		return numbered(parts)
	}
	if reading.IsCompound(v) || v == history.Absent || v == history.Null {
		return numbered(reading.Parts(v))
	}
	return numbered([]reading.Part{{Value: v}})
}

// numbered names the parts that have no name by their position among those.
func numbered(parts []reading.Part) []reading.Part {
	position := 0
	for i := range parts {
		if parts[i].Name == "" {
			parts[i].Name = strconv.Itoa(position)
			position++
		}
	}
	return parts
}

// scanner reads the pieces of a text. It accepts any text, and leaves out only separators and brackets.
type scanner struct {
	text  string // what is left
	depth int
}

const (
	separators = " \t\r\n,;&?"
	opening    = "([{"
	closing    = ")]}"
	maxDepth   = 32
)

// sequence reads pieces up to a closing bracket. bracket is the opening one, or 0 for the whole text.
func (s *scanner) sequence(bracket byte) (parts []reading.Part) {
	for {
		s.text = strings.TrimLeft(s.text, separators)
		switch {
		case s.text == "":
			return parts
		case strings.IndexByte(closing, s.text[0]) >= 0:
			s.text = s.text[1:]
			if bracket != 0 {
				return parts
			}
			continue
		}
		name := s.name(bracket == '{')
		value, isCall := s.value()
		if !isCall {
			parts = append(parts, reading.Part{Name: name, Value: value})
			continue
		}
		// In put(k, v) the arguments count as further words. A wrapper such as Decimal('7') stands for its content.
		arguments := s.group()
		switch {
		case name == "" && bracket == 0:
			parts = append(append(parts, reading.Part{Value: value}), arguments...)
		case len(arguments) == 1 && arguments[0].Name == "":
			parts = append(parts, reading.Part{Name: name, Value: arguments[0].Value})
		default:
			parts = append(parts, reading.Part{Name: name, Value: container(arguments)})
		}
	}
}

// name reads "name=" if that comes next, or within braces also "name:". Otherwise it returns "".
func (s *scanner) name(inBraces bool) string {
	ahead := *s
	name, isQuoted := ahead.quoted()
	if !isQuoted {
		end := strings.IndexAny(s.text, separators+opening+closing+"=:'\"/")
		if end <= 0 {
			return ""
		}
		name = s.text[:end]
		ahead.text = s.text[end:]
	}
	rest := strings.TrimLeft(ahead.text, " ")
	isSpaced := len(rest) < len(ahead.text)
	after := strings.TrimPrefix(strings.TrimLeft(rest, "="), ">")
	switch {
	case inBraces && strings.HasPrefix(rest, ":"):
		after = rest[1:]
		isSpaced = true
	case !strings.HasPrefix(rest, "="):
		return ""
	}
	if isSpaced {
		after = strings.TrimLeft(after, " ")
	}
	// Base64 ends in = too.
	if after == "" || strings.IndexByte(separators+closing, after[0]) >= 0 {
		return ""
	}
	s.text = after
	return name
}

// quoted reads a text in quotes, if one comes next. Python marks bytes with a b before the quote.
func (s *scanner) quoted() (text string, found bool) {
	rest := s.text
	if strings.HasPrefix(rest, "b'") || strings.HasPrefix(rest, `b"`) {
		rest = rest[1:]
	}
	if rest[0] != '"' && rest[0] != '\'' {
		return "", false
	}
	var content strings.Builder
	for i := 1; i < len(rest); i++ {
		switch {
		case rest[i] == rest[0]:
			s.text = rest[i+1:]
			return content.String(), true
		case rest[i] == '\\' && i+1 < len(rest) && (rest[i+1] == rest[0] || rest[i+1] == '\\'):
			i++
		}
		content.WriteByte(rest[i])
	}
	return "", false
}

// value reads a text in quotes, a group in brackets or a word. isCall says that a bracket follows the word.
func (s *scanner) value() (v history.Value, isCall bool) {
	if text, found := s.quoted(); found {
		return history.String(text), false
	}
	if strings.IndexByte(opening, s.text[0]) >= 0 {
		return container(s.group()), false
	}
	end := strings.IndexAny(s.text, separators+opening+closing)
	if end < 0 {
		end = len(s.text)
	}
	word := s.text[:end]
	s.text = s.text[end:]
	isCall = s.text != "" && strings.IndexByte(opening, s.text[0]) >= 0
	switch word {
	case "True", "False":
		word = strings.ToLower(word)
	case "None":
		word = "null"
	}
	if parsed, err := history.ParseValue(word); err == nil && parsed.Text() == word {
		return parsed, isCall
	}
	return history.String(word), isCall
}

// group reads the pieces between the bracket that comes next and the one that closes it.
func (s *scanner) group() []reading.Part {
	if s.depth == maxDepth {
		rest := s.text
		s.text = ""
		return []reading.Part{{Value: history.String(rest)}}
	}
	bracket := s.text[0]
	s.text = s.text[1:]
	s.depth++
	defer func() { s.depth-- }()
	return s.sequence(bracket)
}

// container returns a list of the parts, or an object if some have names and no name is repeated.
func container(parts []reading.Part) history.Value {
	hasNames := slices.ContainsFunc(parts, func(part reading.Part) bool { return part.Name != "" })
	var members []history.Member
	for _, part := range numbered(parts) {
		members = append(members, history.Member{Key: history.String(part.Name), Value: part.Value})
	}
	if object, err := history.Object(members...); hasNames && err == nil {
		return object
	}
	return history.Array(algo.Map(parts, func(part reading.Part) history.Value { return part.Value })...)
}

// Variant returns the words that a cell adds to the name of its operation, as NX does to SET. An object adds the names
// of its fields, and a cell that only says yes or no also adds the name of its column.
func Variant(column string, v history.Value) string {
	text, isText := v.Str()
	switch {
	case v == history.Absent, v == history.Null, isText && text == "":
		return ""
	case v.Kind() == history.KindObject, v.Kind() == history.KindMap, strings.HasPrefix(text, "{"):
		var words string
		for _, part := range Parts(v) {
			words += " " + part.Name
		}
		return strings.ToLower(words)
	case !isText:
		text = v.Text()
	}
	if word := history.WordOfText(text); word == history.WordYes || word == history.WordNo || text == "*" {
		text = column[strings.LastIndex(column, ".")+1:] + " " + text
	}
	return " " + strings.ToLower(text)
}
