package ingest

import (
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"pinyon/engine/history"
)

// The parts of the EDN reader without structure: numbers, names, strings and
// characters.

// IsDigit reports whether c is one of 0 to 9.
func IsDigit(c byte) bool { return c >= '0' && c <= '9' }

// delimiters end a token.
var delimiters = func() (is [256]bool) {
	for _, c := range []byte(" \n\t,\r\f\v()[]{}\";\\") {
		is[c] = true
	}
	return is
}()

// token passes a run of bytes up to a delimiter and returns it.
func (r *EDN) token() string {
	rest, n := r.S[r.At:], 0
	for n < len(rest) && !delimiters[rest[n]] {
		n++
	}
	r.At += n
	return rest[:n]
}

var ednWords = map[string]history.Value{"nil": history.Null, "true": history.True, "false": history.False}

// atom reads a number, keyword, symbol, nil or boolean.
func (r *EDN) atom() (history.Value, error) {
	start := r.At
	if n, end, ok := PlainInt(r.S, start); ok {
		r.At = end
		return history.Int(n), nil
	}
	t := r.token()
	if v, ok := r.names[t]; ok {
		return v, nil
	}
	if t == "" || strings.IndexByte("@^~`'", t[0]) >= 0 {
		r.At = start
		return history.Absent, r.Fail(start, "unexpected %s, expected an EDN value", r.Near())
	}
	digits := strings.TrimLeft(t[:1], "+-") + t[1:]
	if digits != "" && IsDigit(digits[0]) && len(t)-len(digits) <= 1 {
		v, ok := number(t)
		if !ok {
			return history.Absent, r.Fail(start, "%q is not a number", t)
		}
		return v, nil
	}
	if err := r.checkText(t, start); err != nil {
		return history.Absent, err
	}
	v, named := ednWords[t]
	switch {
	case t[0] == ':' && len(t) > 1 && t[1] != ':':
		v = history.Keyword(t[1:])
	case t[0] == ':':
		return history.Absent, r.Fail(start, "%q is not a keyword", t)
	case !named:
		v = history.Symbol(t)
	}
	r.names[strings.Clone(t)] = v
	return v, nil
}

// checkText refuses text that no canonical value could hold.
func (r *EDN) checkText(t string, at int) error {
	for i, c := range t {
		if c == utf8.RuneError && !strings.HasPrefix(t[i:], "\uFFFD") {
			return r.Fail(at+i, "byte 0x%02x is not valid UTF-8", t[i])
		}
		if c < ' ' {
			return r.Fail(at+i, "control character 0x%02x in a name", t[i])
		}
	}
	return nil
}

// number reads an integer (with N), a decimal (with M), a ratio or a
// hexadecimal integer. t starts with a digit, after any sign.
func number(t string) (history.Value, bool) {
	sign, body := "", t
	if t[0] == '+' || t[0] == '-' {
		sign, body = strings.TrimPrefix(t[:1], "+"), t[1:]
	}
	if hex := strings.ToLower(body); strings.HasPrefix(hex, "0x") {
		n, ok := new(big.Int).SetString(sign+hex[2:], 16)
		if !ok || strings.ContainsAny(hex[2:], "_+-") {
			return history.Absent, false
		}
		v, err := history.Number(n.String())
		return v, err == nil
	}
	if num, den, ok := strings.Cut(body, "/"); ok {
		n, okN := Integer(sign, num)
		d, okD := Integer("", den)
		return history.Ratio(n, d), okN && okD && strings.Trim(den, "0") != ""
	}
	if n, ok := Integer(sign, strings.TrimSuffix(body, "N")); ok {
		return n, true
	}
	body = strings.TrimSuffix(body, "M")
	if len(body) > 1 && body[0] == '0' && IsDigit(body[1]) {
		return history.Absent, false
	}
	if !strings.ContainsAny(body, ".eE") {
		body += ".0" // 5M is a decimal
	}
	v, err := history.Number(sign + body)
	return v, err == nil
}

// Integer reads decimal digits without a leading zero.
func Integer(sign, digits string) (history.Value, bool) {
	if digits == "" || len(digits) > 1 && digits[0] == '0' || strings.Trim(digits, "0123456789") != "" {
		return history.Absent, false
	}
	v, err := history.Number(sign + digits)
	return v, err == nil
}

// str reads the string at the current place.
func (r *EDN) str() (string, error) {
	start := r.At
	var b []byte
	from := start + 1
	for i := from; i < len(r.S); {
		switch c := r.S[i]; {
		case c == '"':
			r.At = i + 1
			if b == nil {
				return r.S[from:i], nil
			}
			return string(append(b, r.S[from:i]...)), nil
		case c == '\\':
			text, n, err := r.escape(i)
			if err != nil {
				return "", err
			}
			b = append(append(b, r.S[from:i]...), text...)
			i += n
			from = i
		case c < utf8.RuneSelf:
			i++
		default:
			_, n := utf8.DecodeRuneInString(r.S[i:])
			if n == 1 {
				return "", r.Fail(i, "byte 0x%02x is not valid UTF-8", c)
			}
			i += n
		}
	}
	return "", r.Fail(start, "unterminated string")
}

// escape reads the escape at offset i: its text and its length.
func (r *EDN) escape(i int) (string, int, error) {
	if i+1 >= len(r.S) {
		return "", 0, r.Fail(i, "the file ends inside an escape")
	}
	if k := strings.IndexByte(`tnr"\bf`, r.S[i+1]); k >= 0 {
		return "\t\n\r\"\\\b\f"[k : k+1], 2, nil
	}
	if r.S[i+1] != 'u' {
		return "", 0, r.Fail(i, "unknown escape in a string")
	}
	return history.UnescapeUnicode(r.S, i)
}

// char reads a character: \a, \newline, \u0041 or \o101.
func (r *EDN) char() (history.Value, error) {
	start := r.At
	c, n := utf8.DecodeRuneInString(r.S[start+1:])
	if n == 0 || c == utf8.RuneError && n == 1 || c <= ' ' {
		return history.Absent, r.Fail(start, "a character must follow the backslash")
	}
	r.At += 1 + n
	name := string(c) + r.token()
	if utf8.RuneCountInString(name) == 1 || slices.Contains([]string{"newline", "space", "tab", "return", "backspace", "formfeed"}, name) {
		return history.Char(name), nil
	}
	code, err := uint64(0), error(strconv.ErrSyntax)
	switch {
	case name[0] == 'u' && len(name) == 5:
		code, err = strconv.ParseUint(name[1:], 16, 16)
	case name[0] == 'o' && len(name) <= 4:
		code, err = strconv.ParseUint(name[1:], 8, 8)
	}
	if err != nil || utf16.IsSurrogate(rune(code)) {
		return history.Absent, r.Fail(start, "%q is not a character", `\`+name)
	}
	return history.Char(string(rune(code))), nil
}
