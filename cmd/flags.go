package cmd

// This file has the flags that say how to read a history file, which check, report, verify, convert, oracles
// and bench share, and the handling of their file arguments.

import (
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/redact"
	"pinyon/models"
)

// readFlags holds the flags for reading a history; add has the help text of each. Where a flag is left empty,
// the setting comes from the history's header, or else from the defaults of its format, or else from the model.
type readFlags struct {
	init         string
	model        modelFlag
	modelCommand string
	answers      []string
	together     bool // all files are parts of one history
	numeric      string
	clockError   string

	options pinyon.Options // has the other flags, and parse completes it from those above
}

// add defines the flags on cmd, and binds them to f.
func (f *readFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.Var(&f.model, "model",
		"what the operations mean: a name from pinyon models, or a YAML file; for several models, "+
			"repeat it as 'KEYS=NAME' or 'op:OPERATIONS=NAME' (default: from the header; check can infer it)")
	fs.StringVar(&f.modelCommand, "model-command", "", cli.ModelCommandHelp)
	fs.BoolVar(&f.together, "together", false,
		"merge the files into one history, as for the logs of several nodes of one run")
	fs.StringSliceVar(&f.options.Ignore, "ignore", nil, "leave out the operations with these names, separated by commas")
	fs.StringVar(&f.options.Format, "format", "", "file format: a name from pinyon help formats (default: detected)")
	cli.AddJoined(fs, &f.options.Map, "map",
		"say which columns of a table hold what; in most formats, "+
			"op.OLD=NEW renames an operation (see pinyon help formats)")
	cli.AddChoice(fs, &f.options.Keyed, "keyed", "auto",
		"whether the values in an imported history are [key value] pairs, or have their key in the field key "+
			"(write field:NAME for another field)",
		"auto", "yes", "no", "field").IsValid = settings.NamesFields
	fs.StringVar(&f.init, "init", "",
		"the initial value of each object as JSON, or @FILE to read that from a file, or unknown "+
			"(default: from the header, the format or the model)")
	cli.AddChoice(fs, &f.options.NilRead, "nil-read", "",
		"what a read of null means (unknown if its result was not recorded, absent if there was no value)",
		"unknown", "absent")
	fs.StringArrayVar(&f.answers, "answer", nil,
		"say what results mean, as in 'try-lock:0=ok,*=refused'; "+
			"a meaning is ok, refused, ignored, duplicate, fail, info, number, old, value, "+
			"a part such as .0, or JSON such as null")
	cli.AddChoice(fs, &f.options.Ties, "ties", "",
		"how to order a return and a call that have the same timestamp (precede puts the return first)",
		"concurrent", "precede")
	cli.AddChoice(fs, &f.options.Order, "order", "", "what gives the order of events (time is their timestamps; "+
		"file is the order of the lines, which the native format refuses)", "file", "time")
	cli.AddChoice(fs, &f.options.FailCas, "fail-cas", "",
		"how to treat a failed compare-and-set (drop ignores it, observe checks that the value really differed)",
		"drop", "observe")
	cli.AddChoice(fs, &f.numeric, "numeric", "exact",
		"how to compare numbers such as 1 and 1.0 (exact tells them apart, equal does not)", "exact", "equal")
	fs.StringVar(&f.clockError, "clock-error", "",
		"assume that two clocks differ, or one steps back, by at most this much, such as 5ms")
	cli.AddPendingExpires(fs, &f.options.PendingExpires, "the header")
	cli.AddChoice(fs, &f.options.Sessions, "sessions", "",
		"whose calls form a session (with process, the default, a timeout ends the session; "+
			"with client, the session goes on)",
		"client", "process")
	fs.BoolVar(&f.options.Async, "async", false, "allow a client to have several calls in flight at once")
	fs.BoolVar(&f.options.Strict, "strict", false,
		"reject a history in which a process continues after an operation with an unknown outcome")
}

// readInitial returns the value that the argument of --init stands for. No value of JSON or EDN begins with "@", so
// that can mark the name of a file.
func readInitial(argument string) (history.Value, error) {
	path, isFile := strings.CutPrefix(argument, "@")
	if !isFile {
		v, err := initialValue(argument)
		if err == nil {
			return v, nil
		}
		const advice = `quote strings: --init '"a"'; name a file as --init @FILE`
		return v, cli.Usagef("--init %q is not JSON: %v (%s)", argument, err, advice)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return history.Absent, cli.Usagef("--init %q: cannot read the initial value: %v", argument, err)
	}
	v, err := initialValue(string(text))
	if err != nil {
		return v, cli.Usagef("--init %q: the file must hold one JSON value: %v", argument, err)
	}
	return v, nil
}

// initialValue parses the value of --init. That is JSON, or a value that only EDN (the notation of Jepsen's
// histories) can write, such as the keyword :free. An EDN symbol, which is a bare word, is refused, because it
// is more likely a JSON string whose quotes the shell has removed.
func initialValue(text string) (history.Value, error) {
	v, err := history.ParseValue(text)
	if err == nil {
		return v, nil
	}
	// Pinyon stores a value that JSON lacks as an object with a tag, such as {"$kw":"free"} or {"$sym":"a"}.
	edn, ednErr := importers.ParseEDN(text)
	if ednErr == nil && strings.Contains(edn.Text(), `{"$`) && !strings.Contains(edn.Text(), `{"$sym"`) {
		return edn, nil
	}
	return v, err
}

// parse validates the flags, and sets f.options from them. It starts the program of --model-command.
func (f *readFlags) parse(console *cli.Console, cmd *cobra.Command) (err error) {
	o := &f.options
	o.Stdin = cmd.InOrStdin()
	o.InitUnknown = f.init == "unknown"
	o.Answers = strings.Join(f.answers, ",")
	// The default "exact" is not passed on, because "pinyon verify" would let it override the proof's own setting.
	if f.numeric == "equal" {
		o.Numeric = f.numeric
	}
	if cmd.Flags().Changed("init") && !o.InitUnknown {
		if o.Init, err = readInitial(f.init); err != nil {
			return err
		}
	}
	if cmd.Flags().Changed("clock-error") {
		d, err := time.ParseDuration(f.clockError)
		if err != nil || d < 0 {
			return cli.Usagef("--clock-error %q: expected a duration such as 5ms", f.clockError)
		}
		o.ClockError = &d
	}
	if cmd.Flags().Changed("model-command") && f.modelCommand == "" { // as from an unset shell variable
		return cli.Usagef("--model-command is empty")
	}
	o.Model, err = console.StartModel(f.model.String(), f.modelCommand, o.Debug)
	return err
}

// modelFlag collects the occurrences of --model. An occurrence is either a rule that gives a model to some keys
// or operations, such as "dir/*=namespace", or the plain name of the model for everything else.
type modelFlag struct {
	rules    []string
	fallback []string // the latest plain name, as one element; nil if there is none
}

// String returns the value for pinyon.Options.Model.
func (m *modelFlag) String() string { return strings.Join(slices.Concat(m.rules, m.fallback), ", ") }

// Type returns the name of the flag's type, which pflag.Value requires.
func (m *modelFlag) Type() string { return "string" }

// Set adds one occurrence of the flag.
func (m *modelFlag) Set(flag string) error {
	// An "=" marks a rule, unless it belongs to a parameter of a model, as in queue:capacity=8. A time to live
	// counts as one even if its value is wrong, so that the error is about that value.
	_, notAModel := models.Lookup(flag)
	if notAModel != nil && strings.Count(flag, "=") > strings.Count(flag, ":ttl=") {
		m.rules = append(m.rules, flag)
	} else {
		m.fallback = []string{flag}
	}
	return nil
}

// histories returns the files that are to be checked as separate histories. With --together that is only the
// first, and the others go to f.options.Together, to be merged into it.
func (f *readFlags) histories(files []string) []string {
	if !f.together {
		return files
	}
	f.options.Together = files[1:]
	return files[:1]
}

// arity returns a test that accepts exactly n arguments, or at least n with --together.
func (f *readFlags) arity(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if f.together {
			return cobra.MinimumNArgs(n)(cmd, given)
		}
		return cobra.ExactArgs(n)(cmd, given)
	}
}

const maxMemoryHelp = "memory limit, such as 512MiB (default: half of the machine's or container's memory)"

// parseMaxMemory returns the bytes that the argument of --max-memory stands for, or 0 if the flag was not given.
func parseMaxMemory(argument string) (int64, error) {
	if argument == "" {
		return 0, nil
	}
	bytes, err := cli.ParseSize(argument)
	if err != nil {
		return 0, cli.Usagef("--max-memory: %v", err)
	}
	return bytes, nil
}

// formatNames lists the values of --format.
func formatNames() []string {
	return phrase.Each(importers.Formats(), func(i importers.FormatInfo) string { return i.Name })
}

// refuseSecretURLs refuses an argument that is a URL which may hold a secret, such as a password, where a
// subcommand expects a file. Reports name their files as they were given, so the secret would be written into
// them.
func refuseSecretURLs(cmd *cobra.Command, arguments []string) error {
	// The arguments of probe are URLs, and run refuses every URL with a message of its own.
	if cmd.Name() == "probe" || cmd.Name() == "run" {
		return nil
	}
	for _, argument := range arguments {
		_, err := os.Stat(argument)
		hasSecret := redact.Strict(argument) != argument // which masks the secrets in URLs
		if err != nil && hasSecret && strings.Contains(argument, "://") {
			return cli.Usagef("%s does not take a URL as an argument; for a store that is running, "+
				"use --url URL with pinyon run, or pinyon probe URL", cmd.CommandPath())
		}
	}
	return nil
}
