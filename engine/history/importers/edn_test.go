package importers

import (
	"errors"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

var ednValues = []struct{ edn, json string }{
	{"nil", "null"}, {"true", "true"}, {" false ; comment", "false"},
	{"42", "42"}, {"-7", "-7"}, {"+7", "7"}, {"42N", "42"}, {"18446744073709551615", "18446744073709551615"},
	{"-123456789012345678901234567890N", "-123456789012345678901234567890"}, {"0x1F", "31"},
	{"42.0", "42.0"}, {"1.50M", "1.5"}, {"5M", "5.0"}, {"1e3", "1000.0"}, {"-2.5E-1", "-0.25"}, {"3.", "3.0"},
	{"1/2", `{"$ratio":[1,2]}`}, {"-1/2", `{"$ratio":[-1,2]}`}, {"##Inf", `{"$sym":"##Inf"}`}, {"##-Inf", `{"$sym":"##-Inf"}`},
	{`"a\n\"\\\u00e9\ud83d\ude00"`, `"a\n\"\\` + "\u00e9\U0001F600" + `"`}, {"\"two\nlines\"", `"two\nlines"`},
	{`\a`, `{"$char":"a"}`}, {`\newline`, `{"$char":"\n"}`}, {`\u0041`, `{"$char":"A"}`}, {`\o101`, `{"$char":"A"}`}, {`[\( \)]`, `[{"$char":"("},{"$char":")"}]`},
	{":a/b", `{"$kw":"a/b"}`}, {"foo.bar/baz", `{"$sym":"foo.bar/baz"}`}, {"-", `{"$sym":"-"}`}, {"+x", `{"$sym":"+x"}`},
	{"[1, 2 ,,3]", "[1,2,3]"}, {"(1 (2))", "[1,[2]]"}, {"#{3 1 1 2}", `{"$set":[1,2,3]}`}, {"[]", "[]"},
	{`{"n1" #{"n2"}}`, `{"n1":{"$set":["n2"]}}`}, {"{0 97, 1 0}", `{"$map":[[0,97],[1,0]]}`}, {"{:b 1 :a 2}", `{"$map":[[{"$kw":"a"},2],[{"$kw":"b"},1]]}`},
	{`#inst "2020"`, `{"$tag":["inst","2020-01-01T00:00:00.000-00:00"]}`}, {`#inst "soon"`, `{"$tag":["inst","soon"]}`},
	{`#inst "2020-03-04T01:00:00.5+02:00"`, `{"$tag":["inst","2020-03-03T23:00:00.500-00:00"]}`},
	{`#inst "2020-03-04T01:00:00.0000005-00:00"`, `{"$tag":["inst","2020-03-04T01:00:00.000000500-00:00"]}`},
	{`#uuid "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6"`, `{"$tag":["uuid","f81d4fae-7dec-11d0-a765-00a0c91e6bf6"]}`},
	{"#knossos.model.CASRegister{:value 3}", `{"$tag":["knossos.model.CASRegister",{"$map":[[{"$kw":"value"},3]]}]}`},
	{`#object[a.B 0x4b9e "b"]`, `{"$tag":["object",[{"$sym":"a.B"},19358,"b"]]}`}, {"[#<A a->b 1> 2]", `["#<A a->b 1>",2]`}, {"#:a{:b 1 :c/d 2}", `{"$map":[[{"$kw":"a/b"},1],[{"$kw":"c/d"},2]]}`}, {"#_1 #_ #_ 2 3 4", "4"}, {"[1 #_2]", "[1]"},
}

func TestEDNValues(t *testing.T) {
	for _, c := range ednValues {
		v, err := ingest.ParseEDN(c.edn)
		if err != nil || v.Text() != c.json {
			t.Errorf("%s: got %s %v, want %s", c.edn, v.Text(), err, c.json)
		}
	}
}

var ednMistakes = []struct {
	edn string
	at  int
	msg string
}{
	{"", 0, "a value is missing"}, {"[1", 0, "unclosed"}, {"[1)", 2, "expected ']'"}, {"{:a}", 1, "has no value"}, {"{1 2", 0, "unclosed"},
	{"{1 2 1 3}", 0, "duplicate key"}, {`"a`, 0, "unterminated"}, {`"\q"`, 1, "unknown escape"}, {`"\ud800"`, 1, "surrogate"}, {`"\u12"`, 1, "hexadecimal"},
	{"007", 0, "not a number"}, {"1x", 0, "not a number"}, {"1/0", 0, "not a number"}, {"0x", 0, "not a number"}, {"1e", 0, "not a number"}, {"1.2.3", 0, "not a number"},
	{":", 0, "not a keyword"}, {"::a", 0, "not a keyword"}, {"]", 0, "has no opening bracket"}, {"#<a", 0, "unreadable"}, {"#: {}", 0, "expected a map"}, {"##Foo", 0, "symbolic"}, {"@a", 0, "expected an EDN value"},
	{`\foo`, 0, "not a character"}, {`\`, 0, "must follow"}, {"\"\xff\"", 1, "UTF-8"}, {":a\xff", 2, "UTF-8"}, {"1 2", 2, "after the value"}, {"#tag", 4, "missing"},
	{strings.Repeat("[", 100000), 61, "nested deeper"}, {strings.Repeat("#_", 100000), 122, "nested deeper"},
}

func TestEDNMistakes(t *testing.T) {
	for _, c := range ednMistakes {
		_, err := ingest.ParseEDN(c.edn)
		var syntax *history.SyntaxError
		if !errors.As(err, &syntax) || syntax.Offset != c.at || !strings.Contains(syntax.Msg, c.msg) {
			t.Errorf("%.20q: got %v (%+v), want %q at %d", c.edn, err, syntax, c.msg, c.at)
		}
	}
}

// The deepest values that are read must still be read from their canonical
// text, where a map takes three levels.
func TestEDNDepthFitsCanonicalText(t *testing.T) {
	for _, nest := range [][2]string{{"{:a ", "}"}, {"#{", "}"}, {"#t [", "]"}, {"[", "]"}} {
		deepest := ""
		for n := 1; n < 80; n++ {
			v, err := ingest.ParseEDN(strings.Repeat(nest[0], n) + ":x" + strings.Repeat(nest[1], n))
			if err != nil {
				break
			}
			if again, err := history.ParseValue(history.Array(v).Text()); err != nil || again != history.Array(v) {
				t.Fatalf("%s nested %d times: %v", nest[0], n, err)
			}
			deepest = nest[0]
		}
		if deepest == "" {
			t.Errorf("%s was never read", nest[0])
		}
	}
}

// FuzzEDN: whatever is read survives its canonical text, and nothing panics.
func FuzzEDN(f *testing.F) {
	for _, c := range ednValues {
		f.Add(c.edn)
	}
	for _, c := range ednMistakes[:len(ednMistakes)-2] {
		f.Add(c.edn)
	}
	f.Add(`{:linear {:valid? false}, :valid? :unknown}`)
	f.Add(`{:a #x {:valid? nil}, :valid? 1/2}`)
	f.Add(`[[:r -1 nil] [:append "k" [0 12,]] []]`)
	f.Add(`[-0]`)
	f.Fuzz(func(t *testing.T, text string) {
		r := ingest.NewEDN(text)
		if l, end := r.PlainLiteral(); l != "" {
			if v, err := r.Value(1); err != nil || v.Literal() != l || r.At != end {
				t.Errorf("%q: the shortcut reads %s, want %s, %v", text, l, v.Text(), err)
			}
		}
		v, err := ingest.ParseEDN(text)
		if err != nil {
			return
		}
		var findings []string
		deepResults(v, "", &findings) // of results.edn, which must never fail
		if again, err := history.ParseValue(v.Text()); err != nil || again != v {
			t.Errorf("%q: %s reads back as %s, %v", text, v.Text(), again.Text(), err)
		}
	})
}

// FuzzLoad mixes the options; without one for the format, the content tells it.
func FuzzLoad(f *testing.F) {
	for _, c := range loads {
		f.Add([]byte(c.text), uint8(0))
	}
	for _, c := range foreignLoads {
		f.Add([]byte(c.text), uint8(0))
	}
	for _, c := range refusals {
		f.Add([]byte(c.text), uint8(1))
	}
	f.Fuzz(func(t *testing.T, data []byte, choice uint8) {
		o := Options{}
		if n := int(choice>>2) % (len(Formats()) + 1); n > 0 {
			o.Format = Formats()[n-1].Name
		}
		o.Strict = choice&1 == 1
		if choice&2 == 2 {
			o.Keyed = "yes"
		}
		detour(t, string(data), o)
	})
}
