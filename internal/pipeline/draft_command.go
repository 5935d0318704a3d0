package pipeline

// This file finds the command to which a draft adds its mapping.

import (
	"context"

	"pinyon/internal/commandline"
	"pinyon/internal/pipeline/interpret"
)

// command returns the command that the user gave. A Go program gave none, so it gets one that asks the question of o
// about the history at path.
func command(ctx context.Context, o *Options, path string) commandline.Line {
	if given, ok := commandline.Given(ctx); ok {
		return given
	}
	line := commandline.Line{Command: "pinyon check", Args: append([]string{path}, o.Together...)}
	if o.InitUnknown {
		line = line.With("init", "unknown")
	}
	for _, flag := range [][2]string{
		{"model", o.Model}, {"model", o.Definitions.Model.Name}, {"level", o.Level}, {"max-staleness", o.MaxStaleness},
		{"init", o.Init.Text()}, {"nil-read", o.NilRead}, {"fail-cas", o.FailCas}, {"numeric", o.Numeric},
		{"ties", o.Ties}, {"order", o.Parse.Order}, {"keyed", o.Parse.Keyed}, {"answer", o.Answers},
		{"pending-expires", interpret.ExpiryText(o.PendingExpires)}, {"sessions", o.Sessions},
	} {
		line = line.WithDefault(flag[0], flag[1])
	}
	if o.MaxStaleness == "" {
		line = line.WithDefault("level", o.Definitions.Level.Name)
	}
	line = line.With("oracle", o.Oracles...).With("require", o.Require...).With("allow", o.Allow...)
	line = line.With("ignore", o.Ignore...)
	if !line.Has("oracle") {
		for _, oracle := range o.Definitions.Oracles {
			line = line.With("oracle", oracle.Name)
		}
	}
	if o.ClockError != nil {
		line = line.With("clock-error", o.ClockError.String())
	}
	if o.Key != nil {
		line = line.With("key", *o.Key)
	}
	for _, flag := range []struct {
		name string
		isOn bool
	}{
		{"together", len(o.Together) > 0}, {"async", o.Parse.Async}, {"strict", o.Parse.Strict},
		{"staleness", o.Staleness}, {"anomalies", o.Anomalies}, {"durable", o.Durable},
	} {
		if flag.isOn {
			line = line.WithSwitch(flag.name, true)
		}
	}
	return line
}
