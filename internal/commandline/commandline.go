package commandline

import (
	"context"
	"slices"
	"strings"

	"pinyon/internal/phrase"
)

// Line is a command. Its methods return changed copies.
type Line struct {
	Command string   // the program and its subcommand, already quoted, such as "pinyon check"
	Args    []string // usually files
	flags   []flag
}

type flag struct {
	name string
	text string // as a shell reads it, with the value
}

// With adds a flag once for each of the values.
func (l Line) With(name string, values ...string) Line {
	for _, value := range values {
		l.flags = append(slices.Clip(l.flags), flag{name: name, text: "--" + name + " " + phrase.ShellWord(value)})
	}
	return l
}

// WithSwitch adds a flag that is either on or off.
func (l Line) WithSwitch(name string, isOn bool) Line {
	text := "--" + name
	if !isOn {
		text += "=false"
	}
	l.flags = append(slices.Clip(l.flags), flag{name: name, text: text})
	return l
}

// WithDefault adds a flag, unless the command has it already or the value is "".
func (l Line) WithDefault(name, value string) Line {
	if value == "" || l.Has(name) {
		return l
	}
	return l.With(name, value)
}

// Without removes flags.
func (l Line) Without(names ...string) Line {
	l.flags = slices.DeleteFunc(slices.Clone(l.flags), func(f flag) bool { return slices.Contains(names, f.name) })
	return l
}

// Only removes all flags but these.
func (l Line) Only(names ...string) Line {
	l.flags = slices.DeleteFunc(slices.Clone(l.flags), func(f flag) bool { return !slices.Contains(names, f.name) })
	return l
}

// Has reports whether the command has a flag.
func (l Line) Has(name string) bool {
	return slices.ContainsFunc(l.flags, func(f flag) bool { return f.name == name })
}

// Flags returns only the flags, quoted for a shell.
func (l Line) Flags() string { return phrase.Join(l.flags, " ", func(f flag) string { return f.text }) }

// String returns the command, quoted for a shell. The flags come last, so that more can be appended.
func (l Line) String() string {
	words := []string{l.Command}
	for _, arg := range l.Args {
		if arg != "-" && strings.HasPrefix(arg, "-") { // it would be taken for a flag
			arg = "./" + arg
		}
		words = append(words, phrase.ShellWord(arg))
	}
	if len(l.flags) > 0 {
		words = append(words, l.Flags())
	}
	return strings.Join(words, " ")
}

// PipeInto returns what to print before a command that reads the files. That is a pipe if one of them is standard
// input, because the command alone would wait for the keyboard.
func PipeInto(files ...string) string {
	if slices.Contains(files, "-") || slices.Contains(files, "/dev/stdin") {
		return "... | "
	}
	return ""
}

type givenKey struct{}

// NewContext returns a context for the work that the user has asked for with the command given. That takes the command
// through the public Go API, which has no place for it.
func NewContext(ctx context.Context, given Line) context.Context {
	return context.WithValue(ctx, givenKey{}, given)
}

// Given returns the command of NewContext. There is none if a Go program has asked for the work.
func Given(ctx context.Context) (given Line, ok bool) {
	given, ok = ctx.Value(givenKey{}).(Line)
	return given, ok
}
