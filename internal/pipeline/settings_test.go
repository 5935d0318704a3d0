package pipeline_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/internal/pipeline/settings"
	"pinyon/models"
)

func TestEverySettingIsInTheTable(t *testing.T) {
	var fields []string
	for _, typ := range []reflect.Type{reflect.TypeFor[pinyon.Options](), reflect.TypeFor[history.Header]()} {
		for field := range typ.Fields() {
			name := typ.Name() + "." + field.Name
			fields = append(fields, name)
			if field.IsExported() && !slices.Contains(settings.SettingFields(), name) {
				t.Errorf("%s needs a row in settings/table.go, so that a check which does not take it says so", name)
			}
		}
	}
	for _, name := range settings.SettingFields() {
		if !slices.Contains(fields, name) {
			t.Errorf("settings/table.go lists %s, which does not exist", name)
		}
	}
}

func TestIdleSettingsAreReported(t *testing.T) {
	const jepsen = `{:type :invoke :process 0 :f :write :value 1 :time 0}
{:type :ok :process 0 :f :write :value 1 :time 10}
{:type :invoke :process 1 :f :read :value nil :time 40}
{:type :ok :process 1 :f :read :value 1 :time 50}`
	ids := func(header string) string {
		return historyOfNodes(header, `a 0 "f":"generate","out":1`, `a 20 "f":"generate","out":2`)
	}
	const unique = `"model":"unique-ids"`
	register := historyOfNodes(`"model":"register"`,
		`a 0 "f":"write","in":1`, `a 20 "f":"read","out":1,"hints":{"final":1}`)
	clockError := new(5 * time.Nanosecond)
	for _, c := range []struct {
		text    string
		options pinyon.Options
		idle    string
	}{
		{jepsen, pinyon.Options{}, ""},
		{jepsen, pinyon.Options{ClockError: clockError}, "--clock-error"},
		{jepsen, pinyon.Options{Ties: "precede"}, "--ties"},
		{jepsen, pinyon.Options{ClockError: clockError, Ties: "precede", Order: "time"}, ""},
		{register, pinyon.Options{Engine: "brute", NoSplit: true, MaxStates: 100}, ""},
		{ids(unique), pinyon.Options{Engine: "auto", Workers: 1, FailFast: true, MaxStates: 100}, ""},
		{ids(unique), pinyon.Options{Sessions: "client"}, "--sessions client"},
		{ids(unique + `,"level":"sequential"`), pinyon.Options{}, "the header's level"},
		{ids(`"level":"sequential"`), pinyon.Options{Model: "unique-ids"}, "the header's level"},
		{ids(`"model":"counter","level":"sequential"`), pinyon.Options{Model: "unique-ids"}, ""},
		{ids(unique + `,"level":"sequential","source":"pinyon run: kvsingle"`), pinyon.Options{}, ""},
		{ids(unique + `,"oracle":"key-version"`), pinyon.Options{}, "the header's oracle"},
		{ids(unique + `,"oracle":"key-version"`), pinyon.Options{Oracles: []string{"none"}}, ""},
	} {
		r := checkTimed(t, c.text, allowing(c.options))
		idle := ""
		for _, w := range r.Report.Verdict.Warnings() {
			setting, _, _ := strings.Cut(w.Brief, " had no effect")
			idle += setting
		}
		if idle != c.idle || r.Kind != pinyon.Consistent || idle != "" && r.Report.Rules.ClockError != "0s" {
			t.Errorf("want a pass with the idle setting %q, got %v\n%s", c.idle, r, c.text)
		}
	}
}

func TestWaysInRefuseOtherSettings(t *testing.T) {
	refuses := func(name string, err error) {
		t.Helper()
		if !errors.Is(err, pinyon.ErrOptions) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err := pinyon.CheckRaw(t.Context(), &history.Raw{}, pinyon.Options{Order: "time"})
	refuses("Options.Order", err)
	_, err = pinyon.CheckRaw(t.Context(), &history.Raw{}, pinyon.Options{Model: "unique-ids", Level: "all"})
	refuses("--level", err)
	_, err = pinyon.CheckRaw(t.Context(), &history.Raw{}, pinyon.Options{Model: "unique-ids", Engine: "brute"})
	refuses("--engine", err)
	_, _, err = pinyon.VerifyFile(t.Context(), "history.jsonl", "proof.json", pinyon.Options{Engine: "brute"})
	refuses("Options.Engine", err)
	typed := &history.Of[models.RegisterIn, history.Value]{}
	_, err = pinyon.Check(t.Context(), typed, models.Register(history.Null), pinyon.Options{Ignore: []string{"read"}})
	refuses("Options.Ignore", err)
	typed.Header.InitialUnknown = true
	_, err = pinyon.Check(t.Context(), typed, models.Register(history.Null), pinyon.Options{})
	refuses("Header.InitialUnknown", err)
}

func TestABuiltInLevelCannotBeReplaced(t *testing.T) {
	level, _ := consistency.LookupLevel("sequential")
	level.Name = "linearizable"
	if err := pinyon.RegisterLevel(level); err == nil || !strings.Contains(err.Error(), "already exists") {
		t.Errorf("got %v", err)
	}
}
