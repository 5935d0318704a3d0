package combinations

// This file lists every setting of a check, so that a new one cannot escape the law.

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
)

// A setting has a name for each way in that takes it.
type setting struct {
	flag         string // of pinyon check
	option       string // a field of pinyon.Options, or of its Following
	engineOption string // a field of consistency.Options
	// whyNoFlag says why no request has the flag. If it is empty, some dimension must draw the flag.
	whyNoFlag string
}

const (
	onlyOutput = "it only chooses what is shown of a verdict"
	byTheWay   = "the way in sets it"
)

var settings = []setting{
	{flag: "model", option: "Model"},
	{flag: "level", option: "Level"},
	{flag: "oracle", option: "Oracles", engineOption: "Oracles"},
	{flag: "max-staleness", option: "MaxStaleness"},
	{flag: "require", option: "Require"},
	{flag: "allow", option: "Allow", engineOption: "Allow", whyNoFlag: "it only chooses which warnings keep a history from passing"},
	{flag: "format", option: "Format"},
	{flag: "map", option: "Map"},
	{flag: "keyed", option: "Keyed"},
	{flag: "order", option: "Order"},
	{flag: "strict", option: "Strict"},
	{flag: "init", option: "Init"},
	{flag: "ignore", option: "Ignore"},
	{flag: "async", option: "Async"},
	{flag: "nil-read", option: "NilRead"},
	{flag: "fail-cas", option: "FailCas"},
	{flag: "answer", option: "Answers"},
	{flag: "numeric", option: "Numeric"},
	{flag: "ties", option: "Ties"},
	{flag: "clock-error", option: "ClockError"},
	{flag: "key", option: "Key", engineOption: "OnlyKey"},
	{flag: "engine", option: "Engine", engineOption: "Engine"},
	{flag: "split", option: "NoSplit", engineOption: "NoSplit"},
	{flag: "anomalies", option: "Anomalies"},
	{flag: "durable", option: "Durable", whyNoFlag: "it needs final reads, which package lostwrites simulates"},
	{flag: "staleness", option: "Staleness"},
	{flag: "fail-fast", option: "FailFast", engineOption: "FailFast"},
	{flag: "budget", option: "Budget", engineOption: "Timeout"},
	{flag: "max-states", option: "MaxStates", engineOption: "MaxStates"},
	{flag: "workers", option: "Workers", engineOption: "Workers"},
	{flag: "debug", option: "Debug", engineOption: "Debug"},
	{flag: "keep-going", option: "Following.KeepGoing"},
	{flag: "pending-expires", option: "PendingExpires"},
	{flag: "sessions", option: "Sessions"},

	{option: "InitUnknown", whyNoFlag: "it is a value of --init"},
	{option: "Following.PendingExpires", whyNoFlag: "it is the default of PendingExpires"},
	{engineOption: "HasOnlyKey", whyNoFlag: "it comes with --key"},
	{flag: "together", option: "Together", whyNoFlag: "it comes with a second file"},
	{flag: "follow", option: "Following", whyNoFlag: byTheWay},
	{flag: "json", whyNoFlag: byTheWay},
	{flag: "proof", whyNoFlag: byTheWay},
	{option: "Stdin", whyNoFlag: byTheWay},
	{option: "Definitions", whyNoFlag: byTheWay},
	{flag: "model-command", whyNoFlag: "the programs run inside the test, and are named with --model"},
	{flag: "max-memory", option: "MaxMemory", engineOption: "MaxMemory", whyNoFlag: "no short history reaches it"},
	{flag: "dry-run", whyNoFlag: "it gives no verdict"},
	{flag: "help", whyNoFlag: "it gives no verdict"},
	{engineOption: "Known", whyNoFlag: "the pipeline sets it for --anomalies"},
	{engineOption: "Exhaustive", whyNoFlag: "the pipeline sets it for --require complete"},
	{engineOption: "ExhaustiveFor", whyNoFlag: "the pipeline sets it for --allow"},
	{engineOption: "Stricter", whyNoFlag: "the pipeline sets it when it tries another design"},
	{engineOption: "VariantAt", whyNoFlag: "package pipeline sets it for --level all"},
	{engineOption: "Bound", whyNoFlag: "package pipeline sets it for --level all"},

	{option: "NoAdvice", engineOption: "NoAdvice", whyNoFlag: onlyOutput},
	{option: "Progress", engineOption: "Progress", whyNoFlag: onlyOutput},
	{option: "ViolationFound", whyNoFlag: onlyOutput},
	{option: "Following.Violation", whyNoFlag: onlyOutput},
	{flag: "metrics", option: "Following.Totals", whyNoFlag: onlyOutput},
	{engineOption: "Mute", whyNoFlag: onlyOutput},
	{flag: "color", whyNoFlag: onlyOutput},
	{flag: "counterexample", whyNoFlag: onlyOutput},
	{flag: "expect", whyNoFlag: onlyOutput},
	{flag: "explain", whyNoFlag: onlyOutput},
	{flag: "html", whyNoFlag: onlyOutput},
	{flag: "junit", whyNoFlag: onlyOutput},
	{flag: "quiet", whyNoFlag: onlyOutput},
	{flag: "verbose", whyNoFlag: onlyOutput},
}

func settingOf(flag string) setting {
	return settings[slices.IndexFunc(settings, func(s setting) bool { return s.flag == flag })]
}

// options returns the options that correspond to the request's flags.
func (q *request) options() (o pinyon.Options) {
	for _, log := range q.logs[1:] {
		o.Together = append(o.Together, log.name)
	}
	for _, flag := range q.flags {
		if flag == (field{"init", "unknown"}) {
			o.InitUnknown = true
			continue
		}
		name := strings.TrimPrefix(settingOf(flag.name).option, "Following.")
		option := reflect.ValueOf(&o).Elem().FieldByName(name)
		if !option.IsValid() {
			option = reflect.ValueOf(&o.Following).Elem().FieldByName(name)
		}
		setOption(option, flag.value)
	}
	return o
}

func (q *request) engineOptions() (o consistency.Options) {
	for _, flag := range q.flags {
		setOption(reflect.ValueOf(&o).Elem().FieldByName(settingOf(flag.name).engineOption), flag.value)
	}
	o.HasOnlyKey = o.OnlyKey != ""
	return o
}

// setOption sets a field from the text of its flag.
func setOption(option reflect.Value, text string) {
	switch target := option.Addr().Interface().(type) {
	case *bool:
		*target = true
	case *string:
		*target = text
	case **string:
		*target = &text
	case *[]string:
		*target = append(*target, text)
	case *time.Duration:
		*target = must(time.ParseDuration(text))
	case **time.Duration:
		*target = new(must(time.ParseDuration(text)))
	case *history.Value:
		*target = parseValue(text)
	default:
		option.SetInt(must(strconv.ParseInt(text, 10, 64)))
	}
}

func exportedFields[T any]() (names []string) {
	for f := range reflect.TypeFor[T]().Fields() {
		if f.IsExported() {
			names = append(names, f.Name)
		}
	}
	return names
}

func TestEverySettingIsKnown(t *testing.T) {
	compare := func(kind string, names []string, nameOf func(setting) string) {
		for _, name := range names {
			if !slices.ContainsFunc(settings, func(s setting) bool { return nameOf(s) == name }) {
				t.Errorf("the law does not know %s%s: add it to settings, and let a dimension draw it", kind, name)
			}
		}
		for _, s := range settings {
			if name := nameOf(s); name != "" && !slices.Contains(names, name) {
				t.Errorf("settings lists %s%s, which does not exist", kind, name)
			}
		}
	}
	var help bytes.Buffer
	execute([]string{"check", "--help"}, strings.NewReader(""), &help, &help)
	var flags []string
	flagLine := regexp.MustCompile(`(?m)^  (?:-\w,|   ) --([\w-]+)`)
	for _, match := range flagLine.FindAllStringSubmatch(help.String(), -1) {
		flags = append(flags, match[1])
	}
	options := exportedFields[pinyon.Options]()
	for _, name := range exportedFields[pinyon.Following]() {
		options = append(options, "Following."+name)
	}
	compare("the flag --", flags, func(s setting) string { return s.flag })
	compare("pinyon.Options.", options, func(s setting) string { return s.option })
	compare("consistency.Options.", exportedFields[consistency.Options](), func(s setting) string {
		return s.engineOption
	})
}

func TestEverySettingIsDrawn(t *testing.T) {
	t.Chdir(t.TempDir())
	r := rand.New(rand.NewPCG(1, 1))
	isDrawn := map[string]bool{}
	for range 2000 {
		for _, flag := range newRequest(draw{}.complete(r), nil).flags {
			isDrawn[flag.name] = true
		}
	}
	for _, s := range settings {
		if s.whyNoFlag == "" && !isDrawn[s.flag] {
			t.Errorf("no dimension draws the setting %+v", s)
		}
	}
}
