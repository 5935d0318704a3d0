package recorder

// This file words a failure in the terms of the user's test. The checker speaks of the model's operations, such as
// "put", and of the command's flags, such as --level. The messages of a Go test should name the user's methods, as
// in "Store(1, 7)", and Go options, such as Options.Level.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// methods returns the name of the StepKind of each step. The site of a call is an index into the result.
func (s script) methods() []string {
	return algo.Map(slices.Concat(s.lanes...), func(step namedStep) string { return step.method })
}

// methodOf returns the name of the user's function that made a call.
func (f *failure) methodOf(op loggedOp[*Op, result]) string {
	return cmp.Or(op.in.Method, f.script.methods()[op.site])
}

// callText writes a call of a ready-made model as Go does, such as Store(1, 7).
func callText(method string, op *Op) string {
	if strings.Contains(method, " ") { // not a call of its own, like "end of WithLock"
		return method
	}
	if op.F == "txn" {
		return method + " " + op.In.Label()
	}
	var arguments []string
	if op.Key != "" {
		arguments = append(arguments, op.Key)
	}
	inputs, several := op.In.Elems()
	if !several && op.In != history.Absent {
		inputs = []history.Value{op.In}
	}
	arguments = append(arguments, algo.Map(inputs, history.Value.Label)...)
	return method + "(" + strings.Join(arguments, ", ") + ")"
}

// nullMeans has the word for the result null, by operation, unless that is "absent".
var nullMeans = map[string]string{
	"get-or-put": "stored", "dequeue": "empty", "pop": "empty", "peek": "empty", "acquire": "refused",
}

// callResultText is callText with the call's result, such as Load(1) = 7.
func callResultText(method string, op *Op, out history.Value) string {
	switch {
	case out == history.Absent:
		return callText(method, op)
	case op.F == "txn": // its result repeats its steps
		return method + " " + out.Label()
	case out == history.Null:
		return callText(method, op) + " = " + cmp.Or(nullMeans[op.F], "absent")
	}
	return callText(method, op) + " = " + out.Label()
}

// useMethodNames makes the explanation and the HTML report of a violation name the user's methods. It replaces the
// functions by which the subject writes an operation with its result (Text) and without (CallText). The saved
// history keeps the model's names, so that the command can read it.
func (f *failure) useMethodNames() {
	s := f.result.Report.Subject
	if s == nil || s.Origin == nil {
		return
	}
	renamed := func(modelText func(int32) string, withResult bool) func(int32) string {
		return func(x int32) string {
			// Origin gives the event numbers of x. If the model has split a call by key, its parts all have those.
			origin, _ := s.Origin(x)
			at := slices.IndexFunc(f.calls, func(op loggedOp[*Op, result]) bool { return op.callSeq == origin.Seq })
			if at < 0 {
				return modelText(x)
			}
			op := f.calls[at]
			switch method := f.methodOf(op); {
			case op.in.F == "txn":
				return method + ": " + strings.TrimPrefix(modelText(x), "txn ")
			case op.in.F == "list", op.in.F == "clear": // the model splits these into one operation for each key
				return method + strings.TrimPrefix(modelText(x), op.in.F)
			case withResult && op.retSeq != 0 && op.err == nil:
				return callResultText(method, op.in, op.out.value)
			default:
				return callText(method, op.in)
			}
		}
	}
	s.Text = renamed(s.Text, true)
	if s.CallText != nil {
		s.CallText = renamed(s.CallText, false)
	}
}

// recorderOptionNames has the field of pinyon.Options for each flag that the checker's texts mention.
var recorderOptionNames = map[string]string{
	"answer": "Options.Answers", "anomalies": "Options.Anomalies", "budget": "Options.Budget", "engine": "Options.Engine",
	"fail-cas": "Options.FailCas", "fail-fast": "Options.FailFast", "ignore": "Options.Ignore",
	"init": "Options.Init", "init unknown": "Options.InitUnknown", "key": "Options.Key", "level": "Options.Level",
	"max-memory": "Options.MaxMemory", "max-staleness": "Options.MaxStaleness", "max-states": "Options.MaxStates",
	"model": "Options.Model", "nil-read": "Options.NilRead", "numeric": "Options.Numeric",
	"allow":  "Options.Allow",
	"oracle": "Options.Oracles", "require": "Options.Require", "staleness": "Options.Staleness",
	"workers": "Options.Workers", "sessions": "Options.Sessions", "pending-expires": "Options.PendingExpires",
	"clock-error": "Options.ClockError", "ties": "Options.Ties",
}

// stressOptionNames is like recorderOptionNames, for pinyon.StressOptions.
var stressOptionNames = map[string]string{"level": "StressOptions.Level", "allow": "StressOptions.AllowUnchecked"}

// flagOrQuoted matches a flag, such as --level. It also matches quoted text as a whole, so that no flag is found
// inside the user's values.
var flagOrQuoted = lazyregexp.New(`"(?:[^"\\\n]|\\.)*"|\B--(?:init unknown|[a-z][a-z-]*)`)

// adviceToAllow matches the advice to accept some warnings.
var adviceToAllow = lazyregexp.New(`add --allow ([a-z,-]*[a-z])`)

// withGoOptions replaces the flags in a text of the checker by the options in names. A flag without
// an option can still be used on the saved history, so it is written with its command.
func withGoOptions(text string, names map[string]string) string {
	text = adviceToAllow().ReplaceAllString(text, `add "$1" to --allow`)
	return flagOrQuoted().ReplaceAllStringFunc(text, func(match string) string {
		flag, isFlag := strings.CutPrefix(match, "--")
		switch {
		case !isFlag:
			return match
		case names[flag] != "":
			return names[flag]
		case flag == "explain", flag == "json", recorderOptionNames[flag] != "":
			return "pinyon check " + match
		}
		return match // not a flag, but perhaps part of a drawn timeline, such as |--ok--|
	})
}
