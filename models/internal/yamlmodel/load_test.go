package yamlmodel

import (
	"errors"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models/internal/decode"
)

// loadModel reads a model that a test is sure of.
func loadModel(t testing.TB, text string) File {
	t.Helper()
	e, err := Load("m.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return e
}

// bind decodes a history for the model of a file.
func bind(f File, h *history.Records) (*spec.Subject, error) {
	return decode.Bind(history.Pack(h), decode.Table{Model: f.Name, Ops: f.Ops}, decode.Options{}, f.NewModel)
}

// value parses JSON; "" is no value.
func value(t testing.TB, text string) history.Value {
	t.Helper()
	if text == "" {
		return history.Absent
	}
	v, err := history.ParseValue(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return v
}

const modelHead = "model: x\nversion: 1\ninitial: null\n"

const oneOp = modelHead + "operations:\n  - f: go\n"

// Every error of the loader, with its place.
var modelErrors = []struct{ name, text, want string }{
	{"empty", "", "m.yaml:1: the file is empty; a model needs at least the keys model, version, initial and operations"},
	{"two documents", oneOp + "---\nmodel: y\n", "m.yaml:6: a second document begins here; a file holds one model"},
	{"a text", "hello\n", "m.yaml:1:1: a model must be a mapping (model, version, doc, initial, operations), got a single value"},
	{"unknown key", "modle: x\n", "m.yaml:1:1: a model has no key modle (did you mean model?); its keys are model, version, doc, initial, operations"},
	{"no name", "version: 1\n", "m.yaml:1:1: missing key model (the model's name)"},
	{"a number as name", "model: 7\n", "m.yaml:1:8: the model's name must be a string; YAML reads this as an integer, so quote it"},
	{"an odd name", "model: my lease\n", `m.yaml:1:8: invalid model name "my lease": use only letters, digits, - _ and .`},
	{"no version", "model: x\n", "m.yaml:1:1: missing key version; add version: 1"},
	{"version 2", "model: x\nversion: 2\n", "m.yaml:2:10: the version must be 1"},
	{"doc that is none", "model: x\nversion: 1\ndoc: [a]\n", "m.yaml:3:6: doc must be a string, got a list"},
	{"no initial", "model: x\nversion: 1\n", "m.yaml:1:1: missing key initial (the initial state), e.g. initial: null"},
	{"initial without value", "model: x\nversion: 1\ninitial:\n", "m.yaml:3:9: missing value; write null for none"},
	{"initial that is no JSON", "model: x\nversion: 1\ninitial: 0x10\n", "m.yaml:3:10: 0x10 is not a JSON value; YAML reads it as an integer, so quote it if it is a string"},
	{"initial with a bad member", "model: x\nversion: 1\ninitial: {a: [.inf]}\n", "m.yaml:3:15: .inf is not a JSON value; YAML reads it as a decimal, so quote it if it is a string"},
	{"a date", "model: x\nversion: 1\ninitial: 2001-01-01\n", "m.yaml:3:10: 2001-01-01 is not a JSON value; YAML reads it as a date, so quote it if it is a string"},
	{"no operations", modelHead, "m.yaml:1:1: missing key operations; a model needs at least one"},
	{"operations as a table", modelHead + "operations: {read: {}}\n", "m.yaml:4:13: operations must be a list of items that begin with - f: NAME"},
	{"empty operations", modelHead + "operations: []\n", "m.yaml:4:13: operations must be a list of items that begin with - f: NAME"},
	{"operation as a text", modelHead + "operations: [read]\n", "m.yaml:4:14: an operation must be a mapping (f, input, when, next, output, effect, else, why), got a single value"},
	{"operation key", oneOp + "    outptu: state\n", "m.yaml:6:5: an operation has no key outptu (did you mean output?); its keys are f, input, when, next, output, effect, else, why"},
	{"operation without name", modelHead + "operations:\n  - next: input\n", "m.yaml:5:5: missing key f (the operation's name)"},
	{"empty names", modelHead + "operations:\n  - f: []\n", "m.yaml:5:8: f must be a name or a list of names, e.g. [read, get]"},
	{"name that YAML reads otherwise", modelHead + "operations:\n  - f: [null, get]\n", "m.yaml:5:9: the operation's name must be a string; YAML reads this as nothing (null), so quote it"},
	{"a name twice", oneOp + "  - f: [run, Go]\n", "m.yaml:6:14: duplicate operation go; first defined on line 5"},
	{"reserved part", oneOp + "    input: [state]\n", "m.yaml:6:13: state is reserved; choose another name"},
	{"keyword as part", oneOp + "    input: [type]\n", `m.yaml:6:13: invalid name "type": must start with a letter, contain only letters, digits and _, and not be a Go keyword`},
	{"part with a hyphen", oneOp + "    input: {from: old-value}\n", `m.yaml:6:19: invalid name "old-value": must start with a letter, contain only letters, digits and _, and not be a Go keyword`},
	{"a part twice", oneOp + "    input: [a, a]\n", "m.yaml:6:16: duplicate input name a"},
	{"no part", oneOp + "    input: []\n", "m.yaml:6:12: an input must have 1 to 6 named parts, got 0"},
	{"many parts", oneOp + "    input: [a, b, c, d, e, f, g]\n", "m.yaml:6:12: an input must have 1 to 6 named parts, got 7"},
	{"part that is a number", oneOp + "    input: [1]\n", "m.yaml:6:13: the name of an input's part must be a string; YAML reads this as an integer, so quote it"},
	{"unknown name", oneOp + "    input: [old, new]\n    when: state == odl\n", "m.yaml:7:20: unknown name odl (did you mean old?); expected one of state, true, false, null, input, old, new\n  state == odl\n           ^"},
	{"a text without quotes of its own", oneOp + "    output: \"ready\"\n", "m.yaml:6:14: unknown name ready; a string needs its own quotes: '\"ready\"'; expected one of state, true, false, null, input, next\n  ready\n  ^"},
	{"next in a condition", oneOp + "    when: next == 1\n", "m.yaml:6:11: next (the new state) can only be used in output\n  next == 1\n  ^"},
	{"output in an expression", oneOp + "    next: output\n", "m.yaml:6:11: an expression cannot use the output; write the model as a program for that (--model-command)\n  output\n  ^"},
	{"any within", oneOp + "    output: any + 1\n", "m.yaml:6:13: any can only be used as output: any\n  any + 1\n  ^"},
	{"a condition that is a number", oneOp + "    when: state + 1\n", "m.yaml:6:11: state + 1 is a number, but a condition takes true or false\n  state + 1\n  ^"},
	{"a condition that is a list", oneOp + "    when: [a]\n", "m.yaml:6:11: when must be a condition such as state == null, got a list"},
	{"sum of a text", oneOp + "    next: state + \"a\"\n", "m.yaml:6:19: \"a\" is a string, but + takes a number\n  state + \"a\"\n          ^"},
	{"order of a condition", oneOp + "    when: (state == 1) < 2\n", "m.yaml:6:11: state == 1 is true or false, but < takes a number\n  (state == 1) < 2\n  ^"},
	{"never equal", oneOp + "    when: state + 1 == null\n", "m.yaml:6:21: state + 1 is a number and null is null: they are never equal\n  state + 1 == null\n            ^"},
	{"a part of two kinds", oneOp + "    when: input\n    next: state + input\n", "m.yaml:7:19: input must be a number here and true or false elsewhere\n  state + input\n          ^"},
	{"an operator that is not there", oneOp + "    next: state * 2\n", "m.yaml:6:17: * is not supported; " + new(exprCompiler).supported() + "\n  state * 2\n        ^"},
	{"a sign that is not there", oneOp + "    next: ^state\n", "m.yaml:6:11: unsupported unary operator ^; " + new(exprCompiler).supported() + "\n  ^state\n  ^"},
	{"an index", oneOp + "    next: input[0]\n", "m.yaml:6:11: input[0]: fields and indexes are not supported; name the parts under input instead, or write the model as a program (--model-command)\n  input[0]\n  ^"},
	{"a function", oneOp + "    when: len(state) == 0\n", "m.yaml:6:11: the functions are isNumber, append, insert, remove, has\n  len(state) == 0\n  ^"},
	{"a function misspelt", oneOp + "    when: isnumber(state)\n", "m.yaml:6:11: the functions are isNumber, append, insert, remove, has (did you mean isNumber?)\n  isnumber(state)\n  ^"},
	{"a function of nothing", oneOp + "    when: isNumber()\n", "m.yaml:6:19: isNumber takes one value\n  isNumber()\n          ^"},
	{"a function literal", oneOp + "    next: func() {}\n", "m.yaml:6:11: unsupported syntax; " + new(exprCompiler).supported() + "\n  func() {}\n  ^"},
	{"an octal number", oneOp + "    next: state + 010\n", "m.yaml:6:19: 010 is not a JSON number, such as 12, 0.5 or 1e9\n  state + 010\n          ^"},
	{"an imaginary number", oneOp + "    next: state + 2i\n", "m.yaml:6:19: 2i is not a JSON number\n  state + 2i\n          ^"},
	{"single quotes", oneOp + "    when: state == 'a'\n", "m.yaml:6:20: strings need double quotes\n  state == 'a'\n           ^"},
	{"half an expression", oneOp + "    when: state ==\n", "m.yaml:6:19: expected operand, found the end of the condition\n  state ==\n          ^"},
	{"half an expression before a comment", oneOp + "    next: state + # more\n", "m.yaml:6:18: expected operand, found the end of the expression; \" #\" starts a comment, and the expression ends there\n  state +\n         ^"},
	{"assignment", oneOp + "    when: state = 1\n", "m.yaml:6:17: expected '==', found '='\n  state = 1\n        ^"},
	{"an empty expression", oneOp + "    next: \"\"\n", "m.yaml:6:12: the expression is empty\n  \n  ^"},
	{"no expression", oneOp + "    next:\n", "m.yaml:6:10: missing value; write null for none"},
	{"else without when", oneOp + "    else: {output: false}\n", "m.yaml:6:11: else without when"},
	{"else that is no table", oneOp + "    when: state == 1\n    else: false\n", "m.yaml:7:11: else must be a mapping (when, next, output, effect, else), got a single value"},
	{"key of else", oneOp + "    when: state == 1\n    else: {ouput: false}\n", "m.yaml:7:12: an else has no key ouput (did you mean output?); its keys are when, next, output, effect, else"},
	{"an unquoted not", oneOp + "    when: !(state == 1)\n", "m.yaml:6:11: !(state is read as a YAML tag, and tags are not supported"},
	{"an alias", oneOp + "    next: *state\n", "m.yaml:6: unknown anchor 'state' referenced"},
}

func TestModelFileErrors(t *testing.T) {
	for _, c := range modelErrors {
		_, err := Load("m.yaml", []byte(c.text))
		var e *history.Error
		switch {
		case !errors.As(err, &e):
			t.Errorf("%s: got %v, want a *history.Error", c.name, err)
		case err.Error() != c.want && !(strings.HasPrefix(err.Error(), c.want) && strings.Contains(err.Error(), "put it in quotes")):
			t.Errorf("%s:\ngot  %q\nwant %q", c.name, err, c.want)
		}
	}
}

// FuzzModelFile: whatever a file holds, it is a model or an error with a place.
func FuzzModelFile(f *testing.F) {
	for _, c := range modelErrors {
		f.Add([]byte(c.text))
	}
	files, _ := filepath.Glob("../../../testdata/models/*.yaml")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := Load("m.yaml", data)
		if err != nil {
			if _, ok := err.(*history.Error); !ok || err.Error() == "" {
				t.Fatalf("%T: %v", err, err)
			}
			return
		}
		if e.NewModel == nil || len(e.Ops) == 0 {
			t.Fatalf("half a model: %+v", e)
		}
	})
}

// Sums and differences are those of rational numbers, and as exact.
func TestSumsOfNumbers(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	number := func() (history.Value, *big.Rat) {
		text := big.NewInt(r.Int64N(1 << (1 + r.IntN(62)))).String()
		switch r.IntN(4) {
		case 0:
			text += "." + big.NewInt(r.Int64N(1000)).String()
		case 1:
			text += "e" + big.NewInt(int64(r.IntN(180)-90)).String()
		case 2:
			text += strings.Repeat("7", r.IntN(40))
		}
		if r.IntN(2) == 0 {
			text = "-" + text
		}
		v, err := history.Number(text)
		rat, ok := new(big.Rat).SetString(text)
		if err != nil || !ok {
			t.Fatalf("%s: %v", text, err)
		}
		return v, rat
	}
	decimals := 0
	for range 20_000 {
		a, x := number()
		b, y := number()
		for _, op := range []exprOp{opAdd, opSubtract, opNegate} {
			e := &expr{op: op, l: literalOf(a, "a")}
			want := new(big.Rat).Neg(x)
			if op != opNegate {
				e.r = literalOf(b, "b")
				want.Add(x, y)
				if op == opSubtract {
					want.Sub(x, y)
				}
			}
			got, err := e.eval(history.Null, nil)
			if err != nil {
				t.Fatal(err)
			}
			rat, ok := new(big.Rat).SetString(got.Text())
			if !ok || rat.Cmp(want) != 0 {
				t.Fatalf("%s, %s: operator %d gives %s, want %s", a.Text(), b.Text(), op, got.Text(), want)
			}
			if decode.IsInt(got) != (decode.IsInt(a) && (op == opNegate || decode.IsInt(b))) {
				t.Fatalf("%s, %s: operator %d gives %s", a.Text(), b.Text(), op, got.Text())
			}
			if !decode.IsInt(got) {
				decimals++
			}
		}
	}
	if decimals < 9000 {
		t.Errorf("only %d decimals", decimals)
	}
}

// TestDerivedFromText: what is said of single operations. That nothing is said
// in vain is TestDerivedKnowledgeHolds' part; this says that enough is.
func TestDerivedFromText(t *testing.T) {
	for _, c := range []struct{ op, in, out, want string }{
		{"output: state", "", "5", "read-only, demands 5"},
		{"output: state", "", "unknown", "read-only"},
		{"next: input", "5", "", "writes 5"},
		{"next: input, output: state", "5", "4", "demands 4, writes 5"},
		{"next: input, output: state", "5", "5", "read-only, demands 5"},
		{"next: input, output: state", "5", "unknown", "writes 5"},
		{"next: state + input", "5", "", ""},
		{"next: state + input", "0", "", "read-only"},
		{"next: state + input, output: state", "2", "3", "demands 3, writes 5"},
		{"when: state == null, next: input, output: state, else: {output: state}", "5", "null", "demands null, writes 5"},
		{"when: state == null, next: input, output: state, else: {output: state}", "5", "4", "read-only, demands 4"},
		{"when: state == null, next: input, output: state, else: {output: state}", "5", "unknown", "demands null, writes 5"},
		{"when: state != null, output: 1, else: {next: input, output: 2}", "5", "2", "demands null, writes 5"},
		{"when: state != null, output: 1, else: {next: input, output: 2}", "5", "1", "read-only"},
		{"when: '!(state == 1 || input == 2)', output: any, else: {next: 3, output: any}", "7", "any", ""},
		{"when: '!(state == 1 || input == 2)', output: any, else: {next: 3, output: any}", "7", "unknown", "demands 1, writes 3"},
		{"when: '!(state == 1 || input == 2)', output: any, else: {next: 3, output: any}", "2", "unknown", "writes 3"},
		{"when: state == input, next: 0", "3", "unknown", "demands 3, writes 0"},
		{"when: state == input", "3", "unknown", "read-only, demands 3"},
		{"when: input > state, next: input", "3", "unknown", ""},
		{"when: state, next: 0", "", "unknown", "demands true, writes 0"},
	} {
		l := loaderOf(t, modelHead+"operations:\n  - {f: go, "+c.op+"}\n")
		in, want := l.ops[0].decodeIn(value(t, c.in))
		if want != "" {
			t.Errorf("%s: %s is no input: want %s", c.op, c.in, want)
			continue
		}
		var out *fileOut
		switch c.out {
		case "unknown":
		case "any":
			out = &fileOut{any: true}
		default:
			out = &fileOut{v: value(t, c.out)}
		}
		var words []string
		if in.readOnly(out) {
			words = append(words, "read-only")
		}
		if v, ok := in.demands(out); ok {
			words = append(words, "demands "+v.(history.Value).Label())
		}
		if v, ok := in.writes(out); ok {
			words = append(words, "writes "+v.(history.Value).Label())
		}
		if got := strings.Join(words, ", "); got != c.want {
			t.Errorf("%s of %s with %s: %s, want %s", c.op, c.in, c.out, got, c.want)
		}
	}
}
