//go:build unix

package manual_test

// This file tests that keys, values and times get from a history to the model of each kit, and back, unchanged.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/phrase"
)

// An oddCase is a key with its value. All texts are JSON.
type oddCase struct {
	key       string // by default, the value as a string
	value     string
	plus, sum string // if given, a number to add to the value, and the result
	differs   string // if given, a result that must not pass for the value
	refusedBy []kit  // the kits that must give no verdict, because their language would round a number
}

var withoutDecimals = []kit{javascript, rust}

var oddCases = []oddCase{
	{key: `"__proto__"`, value: oddValue},
	{key: `"constructor"`, value: `false`, differs: `0`},
	{key: `"all"`, value: `""`},
	{key: `"\"\\ ,:]}"`, value: `":12345678901234567890,1e5\"\\"`},
	{key: `"é\ud83d\ude00"`, value: `"é"`, differs: `"e\u0301"`},
	{key: `"\u0085\u2028\u2029"`, value: `{"\u2028":"a\u0085b\u2028c\u2029"}`},
	{key: `"\r\n\u0000"`, value: `"\r\n\u000b\f\u001c\u001d\u001e\u007f\ufeff"`},
	{key: `"$inc"`, value: `{"$inc":{"n":1}}`},
	{key: `"$set"`, value: `[{"$set":{"_id":{"$oid":"a"}}}]`},
	{key: `"$kw"`, value: `{"$map":[[{"$kw":"a"},{"$set":[1,2]}]]}`},

	{value: `{"10.10":[10.10,-0.0,1.0,1e2,1e-7,1.5e-70]}`},
	{value: `0.30000000000000004`, differs: `0.3`},
	{value: `0.10000000000000000001`, differs: `0.1`, refusedBy: withoutDecimals},
	{value: `9007199254740993`, differs: `9007199254740992`},
	{value: `[-9007199254740993.0,18446744073709551616,1e30]`},
	{value: `1` + strings.Repeat("0", 70), refusedBy: []kit{rust}},
	{value: `1.5e70`, refusedBy: []kit{javascript}},
	{value: `1e400`, refusedBy: withoutDecimals},
	{value: `1e-400`, differs: `0`, refusedBy: withoutDecimals},

	{value: `0.25`, plus: `0.75`, sum: `1`},
	{value: `10.10`, plus: `0.20`, sum: `10.30`, refusedBy: withoutDecimals},
	{value: `1000.10`, plus: `-1000.05`, sum: `0.05`, refusedBy: withoutDecimals},
	{value: `9007199254740991`, plus: `2`, sum: `9007199254740993`, refusedBy: []kit{javascript}},
	{value: `9007199254740995`, plus: `-9007199254740994`, sum: `1`},
	{
		value: `123456789012345678901234567890.01`, plus: `0.01`, sum: `123456789012345678901234567890.02`,
		refusedBy: withoutDecimals,
	},
}

// oddHistory returns a correct history for the programs named store in testdata/programs/keys. The value of each case
// occurs in it as an initial state, an input and a result.
func oddHistory(cases ...oddCase) string {
	const origin int64 = 1798797600000000001 // a Unix time, as the recorders write it
	var initial, lines []string
	call := func(f, key, in, out string) {
		const format = `{"process":0,"f":%q,"key":%s,"in":%s,"out":%s,"invoke":%d,"return":%d,"outcome":"ok"}`
		lines = append(lines, fmt.Sprintf(format, f, key, in, out, 10*len(lines), 10*len(lines)+5))
	}
	call("time", `"now"`, "null", fmt.Sprint(origin))
	for _, c := range cases {
		key := cmp.Or(c.key, fmt.Sprintf("%q", c.value))
		initial = append(initial, key+":"+c.value)
		call("get", key, "null", c.value)
		call("put", key, "null", "null")
		call("put", key, c.value, c.value)
		if c.plus != "" {
			call("add", key, c.plus, c.sum)
		}
		call("get", key, "null", cmp.Or(c.sum, c.value))
	}
	return fmt.Sprintf(`{"pinyon":"history","version":1,"time_origin":%d,"initial":{%s}}`+"\n%s\n",
		origin, strings.Join(initial, ","), strings.Join(lines, "\n"))
}

func TestValuesOfTheKits(t *testing.T) {
	forEachKit(t, kits, func(t *testing.T, k kit, dir string) {
		if err := buildCommand(); err != nil {
			t.Fatal(err)
		}
		store := k.serviceProgram("store")
		writeIn(t, dir, store.file, readFile(t, "testdata/programs/keys/"+store.file))
		runIn(t, dir, store.build, 0)
		// With "applies" Pinyon compares the results, and otherwise the kit does.
		for _, applies := range []bool{true, false} {
			program := fmt.Sprintf(`%s '{"name":"store","reads":["get"],"needs":["times"],"applies":%t}'`, store.run, applies)
			testOddCases(t, k, dir, "pinyon check history.jsonl --model-command "+phrase.ShellWord(program))
		}
	})
}

// testOddCases runs a command that checks history.jsonl, on oddCases.
func testOddCases(t *testing.T, k kit, dir, check string) {
	const consistent, violation, modelFailed = 0, 1, 65
	var accepted []oddCase
	for _, c := range oddCases {
		command := check + " # " + c.value // the comment is for the message of a failure
		if slices.Contains(c.refusedBy, k) {
			writeIn(t, dir, "history.jsonl", oddHistory(c))
			wantText(t, runIn(t, dir, command, modelFailed), "is not exact", "as a string")
			continue
		}
		accepted = append(accepted, c)
		if c.differs != "" {
			writeIn(t, dir, "history.jsonl", strings.Replace(oddHistory(c), `"out":`+c.value, `"out":`+c.differs, 1))
			runIn(t, dir, command, violation)
		}
	}
	writeIn(t, dir, "history.jsonl", oddHistory(accepted...))
	runIn(t, dir, check, consistent)
}

func TestKitActsLikePython(t *testing.T) {
	forEachKit(t, []kit{python}, func(t *testing.T, _ kit, dir string) {
		writeIn(t, dir, "like_python.py", readFile(t, "testdata/programs/keys/like_python.py"))
		runIn(t, dir, "python3 like_python.py", 0)
	})
}

// The guide's two blocks of JavaScript are a model and a test, which here gets a stand-in for its database.
func TestLedgerOfTheGuide(t *testing.T) {
	forEachKit(t, []kit{javascript}, func(t *testing.T, k kit, dir string) {
		if err := buildCommand(); err != nil {
			t.Fatal(err)
		}
		code := blocks("js").FindAllString(readFile(t, serviceGuide), -1)
		unfenced := strings.NewReplacer("```js\n", "", "```", "")
		writeIn(t, dir, "ledger.mjs", unfenced.Replace(code[0]))
		for cents, status := range map[string]int{"1030": 0, "1029": 1} {
			database := `const sql = { query: async () => ({ rows: [{ cents: "` + cents + `" }] }) };` + "\n"
			k.recordWith(t, dir, database+unfenced.Replace(code[1]))
			runIn(t, dir, "pinyon check history.jsonl --model-command 'node ledger.mjs'", status)
		}
	})
}
