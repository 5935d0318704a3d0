package nemesis

import (
	"slices"
	"time"
	"unicode/utf8"

	"pinyon/engine/history/strictyaml"
	"pinyon/internal/lazyregexp"
)

// This file parses the YAML file in which users define their own faults as shell commands, for the flag --faults.
// commands.go runs them.

// Command is a fault that the user's own commands start and stop. Each is a line for sh, or for cmd.exe on Windows.
type Command struct {
	Name        string
	Start, Stop string
	Verify      string        // if it succeeds while the fault is in place, the fault has worked; "": none
	For         time.Duration // how long the fault lasts; 0: a random time, from the seed
}

// faultName matches the valid names of faults. Their length is checked separately.
var faultName = lazyregexp.New(`^[\pL\pN][\pL\pN_. -]*$`)

// ParseCommands reads a YAML file of faults; harness.ParseFaults shows its form.
func ParseCommands(path string, data []byte) (list []Command, err error) {
	// What and Has are phrases for error messages.
	file := &strictyaml.File{Path: path, Data: data, What: "a file of faults", Has: "the key faults"}
	root, err := file.Parse()
	if err != nil {
		return nil, err
	}
	if root.Form == strictyaml.Table {
		if err := file.KnownKeys(root, file.What, "faults"); err != nil {
			return nil, err
		}
	}
	faults := root.Get("faults")
	if faults == nil || faults.Form != strictyaml.List || len(faults.Items) == 0 {
		return nil, file.At(root, `expected "faults:" and a list of faults, each with a name, start and stop`)
	}
	for _, n := range faults.Items {
		f, err := parseFault(file, n)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(list, func(g Command) bool { return g.Name == f.Name }) {
			return nil, file.At(n, "a second fault is named %s; expected unique names", f.Name)
		}
		list = append(list, f)
	}
	return list, nil
}

// parseFault converts one element of the list of faults. strictyaml calls a YAML mapping a Table, and file.At makes
// an error with the position of a node.
func parseFault(file *strictyaml.File, n *strictyaml.Node) (f Command, err error) {
	if n.Form != strictyaml.Table {
		return f, file.At(n, "a fault must be a mapping with name, start and stop, got %s", n.Form)
	}
	if err := file.KnownKeys(n, "a fault", "name", "start", "stop", "for", "verify"); err != nil {
		return f, err
	}
	text := map[string]string{}
	for i, value := range n.Items {
		key := n.Keys[i].Text
		if value.Form != strictyaml.Scalar || value.Tag == "!!null" || value.Text == "" {
			return f, file.At(value, "%s must be a string, and not empty", key)
		}
		text[key] = value.Text // "stop: true" is a command, not a boolean
	}
	for _, key := range []string{"name", "start", "stop"} {
		if text[key] == "" {
			return f, file.At(n, "missing key %s; a fault needs name, start and stop", key)
		}
	}
	f = Command{Name: text["name"], Start: text["start"], Stop: text["stop"], Verify: text["verify"]}
	if !faultName().MatchString(f.Name) || utf8.RuneCountInString(f.Name) > 60 {
		return f, file.At(n.Get("name"),
			"a fault's name must be at most 60 letters, digits, spaces, dots, hyphens or underscores")
	}
	if text["for"] != "" {
		f.For, err = time.ParseDuration(text["for"])
		if err != nil || f.For < time.Millisecond || f.For > time.Hour {
			return f, file.At(n.Get("for"), "for must be a duration from 1ms to 1h, such as 5s")
		}
	}
	return f, nil
}
