package names

import "pinyon/harness/simulate"

func _() {
	use(
		simulate.Builtin, simulate.Call, simulate.CallKey, simulate.Clone[int], simulate.DefaultDepth,
		simulate.DefaultMaxStates, simulate.DefaultWalkDepth, simulate.Fail, simulate.OK, simulate.Return,
		simulate.Timeout,
	)
}

func _(v simulate.Counterexample) {
	use(v.Steps, v.State, v.History, v.Check)
}

func _(v simulate.Coverage) {
	use(v.Runs, v.Depth, v.Exhaustive, v.States, v.Histories, v.Tested, v.DeadEnds, v.Fired)
}

func _(v simulate.Event) {
	use(v.MarshalText, v.String)
}

func _(v simulate.LevelResult) {
	use(v.Level, v.Kind, v.Verdict, v.Reason, v.Steps)
}

func _(v simulate.Options) {
	use(v.Walks, v.Seed, v.Depth, v.MaxStates, v.Level, v.NilRead, v.Workers)
}

func _(v simulate.Protocol[int]) {
	use(v.Name, v.Doc, v.Model, v.Initial, v.Level, v.Init, v.Next, v.Labels, v.About, v.Run)
}

func _(v simulate.Result) {
	use(
		v.Protocol, v.Level, v.Kind, v.Verdict, v.Reason, v.Stopped, v.Random, v.Seed, v.Violations,
		v.Counterexample, v.Coverage, v.Levels, v.Strongest, v.String,
	)
}

func _(v simulate.Runner) {
	use(v.About, v.Run)
}

func _(v simulate.Step) {
	use(v.Actor, v.Label, v.Events)
}

func _(v simulate.Steps[int]) {
	use(v.Add)
}
