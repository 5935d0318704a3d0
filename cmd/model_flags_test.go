package cmd

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
)

// A command that takes a model must take a program too, and have every flag that it advises for a model it cannot find.
func TestCommandsHaveTheModelFlagsThatTheyAdvise(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = `{"pinyon":"history","version":1,"model":"program:register"}
{"process":0,"f":"get","out":null,"invoke":0,"return":1,"outcome":"ok"}
`
	if err := os.WriteFile("h.jsonl", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	run := func(words ...string) string {
		var out bytes.Buffer
		execute(words, strings.NewReader(""), &out, &out)
		return out.String()
	}
	// These are the arguments with which each command gets as far as its model.
	arguments := map[string]string{
		"check": "h.jsonl", "convert": "h.jsonl", "report": "h.jsonl", "verify": "h.jsonl h.jsonl",
		"bench": "hints h.jsonl", "oracles": "--suggest h.jsonl",
		"run": "--store kvsingle", "sweep": "--store kvsingle", "schedule": "--store kvsingle --faults kill",
	}
	for _, cmd := range (&app{&cli.Console{}}).command().Commands() {
		if cmd.Flags().Lookup("model") == nil {
			continue
		}
		words := strings.Fields(cmd.Name() + " " + arguments[cmd.Name()])
		if out := run(append(words, "--model-command", "./absent")...); !strings.Contains(out, "model program: ") {
			t.Errorf("%s does not try to start the program: %s", words, out)
		}
		for _, model := range []string{"program:register", "no-such-model"} {
			out := run(append(words, "--model", model)...)
			for _, flag := range regexp.MustCompile(`--([a-z-]+)`).FindAllStringSubmatch(out, -1) {
				if cmd.Flags().Lookup(flag[1]) == nil {
					t.Errorf("%s lacks %s, but says: %s", words, flag[0], out)
				}
			}
		}
	}
}
