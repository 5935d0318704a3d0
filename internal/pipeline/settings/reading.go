package settings

// This file answers the questions that reading a history has about the options.

import (
	"cmp"
	"os"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/strictyaml"
	"pinyon/engine/order"
	"pinyon/internal/lazyregexp"
)

// OverriddenFields tells, by the name of its flag, whether the options override each field of a header. Files that
// are merged may disagree only on such a field. While a proof is verified (Verifying), the proof supplies the
// level and the oracles.
func (o *Options) OverriddenFields() map[string]bool {
	d := &o.Definitions
	return map[string]bool{
		"model": d.HasModel(), "level": d.Level.Name != "" || o.Verifying, "oracle": d.Oracles != nil || o.Verifying,
		"init": o.Init != history.Absent || o.InitUnknown, "nil-read": o.NilRead != "", "fail-cas": o.FailCas != "",
		"ties": o.Ties != "", "clock-error": o.ClockError != nil, "pending-expires": o.PendingExpires != 0,
		"sessions": o.Sessions != "",
	}
}

// durationParameter matches a name that has a length of time as a parameter, such as eventual:t=5s or lease:ttl=1.5s.
var durationParameter = lazyregexp.New(`[:=,][ +]*[\d.]*[1-9][\d.]*(ns|us|µs|ms|s|m|h)`)

// MeasuresTime reports whether the options make the verdict depend on lengths of time, and not only on their order.
func (o *Options) MeasuresTime() bool {
	if o.Verifying { // the proof has settled how the times are read
		return false
	}
	d := &o.Definitions
	hasDuration := durationParameter().MatchString
	bound, _ := d.Level.StalenessBound()
	return bound != nil && bound.Time > 0 || o.ClockError != nil && *o.ClockError > 0 || o.PendingExpires > 0 ||
		hasDuration(d.Level.Name) || slices.ContainsFunc(levelsOfClasses(d.Level.Text()), hasDuration) ||
		o.MeasuresExactTime()
}

// MeasuresExactTime reports whether the model or an oracle has a length of time. Unlike a limit, such as a bound on
// staleness, that can make a history fail because it is too short as well as because it is too long.
func (o *Options) MeasuresExactTime() bool {
	hasDuration := durationParameter().MatchString
	isTimed := func(oracle order.Oracle) bool { return hasDuration(oracle.Name) }
	return !o.Verifying && (hasDuration(o.Model) || slices.ContainsFunc(o.Definitions.Oracles, isTimed))
}

// levelsOfClasses returns the level of each class. text is a level file that has been loaded, or is empty.
func levelsOfClasses(text string) (names []string) {
	file := strictyaml.File{Data: []byte(text)}
	root, err := file.Parse()
	if err != nil || root.Get("operations") == nil {
		return nil
	}
	for _, class := range root.Get("operations").Items {
		if level := class.Get("level"); level != nil {
			names = append(names, level.Text)
		}
	}
	return names
}

// CanReadAgain reports whether the history at path comes from files, and not from a pipe or from memory.
func (o *Options) CanReadAgain(path string) bool {
	isOther := func(path string) bool {
		info, err := os.Stat(path)
		return path == "-" || err != nil || !info.Mode().IsRegular()
	}
	return o.Parse.Content == nil && !isOther(path) && !slices.ContainsFunc(o.Together, isOther)
}

// SettleTimeouts writes into the header how late a pending operation can take effect, and whether it ends its session.
func (o *Options) SettleTimeouts(head *history.Header) {
	head.Sessions = cmp.Or(o.Sessions, head.Sessions)
	head.PendingExpires = max(0, cmp.Or(int64(o.PendingExpires), head.PendingExpires))
}
