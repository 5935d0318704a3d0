package statement

// This file splits SQL into tokens. It is the only code that sees the values in a statement.

import "strings"

// A Dialect says how a connection quotes strings and names. The zero value is PostgreSQL's default.
//
// For MySQL it is only a guess. The server's flags are wrong after SET STATEMENT sql_mode=... FOR, and come too late for a
// query that changes the mode halfway. So they help to find the tables, but the text must have no value in any mode.
type Dialect struct {
	IsMySQL          bool
	BackslashEscapes bool // a backslash in an ordinary string escapes the next character
	QuotesStrings    bool // "..." is a string, as in MySQL without ANSI_QUOTES
}

type tokenKind uint8

const (
	word        tokenKind = iota // a keyword, or a name without quotes
	quotedName                   // "name" or `name`
	literal                      // a value; its text is always "?"
	placeholder                  // $1 or ?
	symbol                       // any other single character
)

type token struct {
	kind         tokenKind
	followsSpace bool   // white space or a comment comes before it
	text         string // as it is shown
	lower        string // of a word or a quoted name: in lower case and without quotes
	// hasUncertainEnd says that in another mode of MySQL, the tokens that follow may be the inside of a string.
	hasUncertainEnd bool
}

func (t token) isName() bool { return t.kind == word || t.kind == quotedName }

// keyword returns a word in lower case, or a symbol. For other tokens it returns "".
func (t token) keyword() string {
	switch t.kind {
	case word:
		return t.lower
	case symbol:
		return t.text
	}
	return ""
}

// tokens is a statement, or several with semicolons between them.
type tokens []token

// keyword returns the keyword at an index, which may be out of range.
func (ts tokens) keyword(i int) string {
	if i < 0 || i >= len(ts) {
		return ""
	}
	return ts[i].keyword()
}

// lex returns the tokens of sql. isCut says that sql is only the beginning of a statement.
func lex(sql string, dialect Dialect, isCut bool) tokens {
	l := lexer{Dialect: dialect, rest: sql}
	list := make(tokens, 0, min(len(sql)/4+1, 256))
	firstQuote := -1 // the index of the first token that has a quote in it
	for {
		followsSpace := l.skipSpace()
		if l.rest == "" {
			break
		}
		before := l.rest
		kind := l.scan()
		text := before[:len(before)-len(l.rest)]
		if firstQuote < 0 && kind != word && strings.ContainsAny(text, `'"$`) && kind != placeholder {
			firstQuote = len(list)
		}
		t := newToken(kind, text, followsSpace)
		if quote := text[len(text)-1:]; dialect.IsMySQL && (quote == `"` || quote == "'") {
			t.text = "?" // also for what seems to be a name in double quotes
			t.hasUncertainEnd = strings.Contains(text, `\`+quote)
		}
		list = append(list, t)
	}
	switch {
	case isCut && len(list) > 0:
		return list[:len(list)-1] // it may be half a word
	case l.isUnclosed && firstQuote >= 0:
		// The quotes do not pair up, so what looks like SQL between them may be the inside of a string.
		return append(list[:firstQuote], newToken(literal, "", list[firstQuote].followsSpace))
	}
	return list
}

func newToken(kind tokenKind, text string, followsSpace bool) token {
	t := token{kind: kind, text: text, followsSpace: followsSpace}
	switch kind {
	case word:
		t.lower = strings.ToLower(text)
	case quotedName:
		t.lower = strings.ToLower(strings.Trim(text, text[:1]))
	}
	if kind == literal || kind == word && (t.lower == "true" || t.lower == "false") {
		return token{kind: literal, text: "?", followsSpace: followsSpace}
	}
	return t
}

type lexer struct {
	Dialect
	rest       string // what has not been read
	isUnclosed bool   // the text ended inside quotes
	// followsEscapeString says that the last token was PostgreSQL's E'...', which a string on the next line continues.
	followsEscapeString bool
}

// skipSpace skips white space and comments, and reports whether there were any.
func (l *lexer) skipSpace() bool {
	length := len(l.rest)
	for l.rest != "" {
		switch {
		case l.rest[0] <= ' ':
			l.rest = l.rest[1:]
		case l.startsLineComment():
			l.skipWhile(func(c byte) bool { return c != '\n' && (c != '\r' || l.IsMySQL) })
		case strings.HasPrefix(l.rest, "/*"):
			l.skipBlockComment()
		default:
			return len(l.rest) < length
		}
	}
	return true
}

func (l *lexer) startsLineComment() bool {
	hasDashes := strings.HasPrefix(l.rest, "--")
	if l.IsMySQL {
		return l.rest[0] == '#' || hasDashes && (len(l.rest) == 2 || l.rest[2] <= ' ')
	}
	return hasDashes
}

// skipBlockComment skips a comment in /* and */. Only PostgreSQL nests them.
func (l *lexer) skipBlockComment() {
	l.rest = l.rest[2:]
	for depth := 1; depth > 0 && l.rest != ""; {
		switch {
		case strings.HasPrefix(l.rest, "*/"):
			depth--
			l.rest = l.rest[2:]
		case strings.HasPrefix(l.rest, "/*") && !l.IsMySQL:
			depth++
			l.rest = l.rest[2:]
		default:
			l.rest = l.rest[1:]
		}
	}
}

// scan reads one token.
func (l *lexer) scan() tokenKind {
	continuesEscapeString := l.followsEscapeString
	l.followsEscapeString = false
	c := l.rest[0]
	switch {
	case c == '\'':
		l.followsEscapeString = continuesEscapeString
		l.skipQuoted(l.BackslashEscapes || continuesEscapeString)
		return literal
	case c == '"' && l.QuotesStrings:
		l.skipQuoted(l.BackslashEscapes)
		return literal
	case c == '"' || c == '`' && l.IsMySQL:
		l.skipQuoted(false)
		if l.isUnclosed {
			return literal
		}
		return quotedName
	case isDigit(c) || c == '.' && len(l.rest) > 1 && isDigit(l.rest[1]):
		l.skipNumber()
		return literal
	case c == '$' && !l.IsMySQL:
		return l.scanDollar()
	case isWordByte(c):
		return l.scanWord()
	}
	l.rest = l.rest[1:]
	if c == '?' {
		return placeholder
	}
	return symbol
}

// scanWord reads a word, or a string with a prefix such as E'a', X'00' or _binary'a'.
func (l *lexer) scanWord() tokenKind {
	text := l.skipWhile(isWordByte)
	isPrefix := len(text) == 1 || text[0] == '_'
	if !isPrefix || !strings.HasPrefix(l.rest, "'") {
		return word
	}
	l.followsEscapeString = !l.IsMySQL && (text == "E" || text == "e")
	l.skipQuoted(l.BackslashEscapes || l.followsEscapeString)
	return literal
}

// scanDollar reads PostgreSQL's $1, or a string in $tag$ and $tag$.
func (l *lexer) scanDollar() tokenKind {
	start := l.rest
	l.rest = l.rest[1:]
	if l.skipWhile(isDigit) != "" {
		return placeholder
	}
	tag := l.skipWhile(func(c byte) bool { return c != '$' && isWordByte(c) })
	if strings.HasPrefix(l.rest, "$") {
		var isClosed bool
		_, l.rest, isClosed = strings.Cut(l.rest[1:], start[:len(tag)+2])
		l.isUnclosed = !isClosed
	}
	return literal
}

// skipQuoted skips from a quote to its partner. A doubled quote stands for itself.
func (l *lexer) skipQuoted(backslashEscapes bool) {
	quote := l.rest[0]
	for i := 1; i < len(l.rest); i++ {
		switch c := l.rest[i]; {
		case c == '\\' && backslashEscapes, c == quote && i+1 < len(l.rest) && l.rest[i+1] == quote:
			i++
		case c == quote:
			l.rest = l.rest[i+1:]
			return
		}
	}
	l.rest = ""
	l.isUnclosed = true
}

// skipNumber skips a number in any base, with its fraction and exponent.
func (l *lexer) skipNumber() {
	text := l.skipWhile(func(c byte) bool { return c == '.' || c != '$' && isWordByte(c) })
	endsWithE := text[len(text)-1]|0x20 == 'e'
	if endsWithE && len(l.rest) > 1 && (l.rest[0] == '-' || l.rest[0] == '+') && isDigit(l.rest[1]) {
		l.rest = l.rest[1:]
		l.skipWhile(isDigit)
	}
}

// skipWhile skips the bytes that match, and returns them.
func (l *lexer) skipWhile(matches func(byte) bool) string {
	n := 0
	for n < len(l.rest) && matches(l.rest[n]) {
		n++
	}
	skipped := l.rest[:n]
	l.rest = l.rest[n:]
	return skipped
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

func isWordByte(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' || c == '$' || c >= 0x80 }

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }
