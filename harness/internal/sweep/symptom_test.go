package sweep

import (
	"slices"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
)

func TestSymptomOfACrashHasNothingOfItsRun(t *testing.T) {
	symptom := func(dir, message string) string {
		crashes := []report.Crash{{Message: "allowed", Allowed: true}, {Message: message}}
		text, _ := Symptom(&report.Input{
			Path:    dir + "/history.jsonl",
			Verdict: &spec.Verdict{Kind: spec.Consistent},
			Run:     &report.Run{Crashes: crashes},
		})
		return text
	}
	first := symptom("s-kill-seed1", "panic: 8e9e05c5 lacks index 12 of /x/s-kill-seed1/data-n1 at 0xc00ab")
	second := symptom("s-pause-seed22", "panic: fd42237 lacks index 4711 of /x/s-pause-seed22/data-n3 at 0xffe0")
	if want := "panic: N lacks index N of /x/RUN/data-nN at N"; first != want || second != want {
		t.Errorf("symptoms %q and %q, want %q", first, second, want)
	}
}

func TestFaultsBeforeAFailure(t *testing.T) {
	onFsync := faultnet.Step{Kind: faultnet.Kill, Trigger: faultnet.Trigger{On: faultnet.OnFsync}}
	faults := []nemesis.Evidence{
		{Kind: "kill", Step: onFsync, Applied: true, From: 30},
		{Action: "compact", Applied: true, From: 10},
		{Kind: "pause"},
		{Kind: "drop", Step: faultnet.Step{Kind: faultnet.Drop}, Applied: true, From: 50},
	}
	if got, want := FaultsBefore(faults, 40), []string{"compact", "kill on fsync"}; !slices.Equal(got, want) {
		t.Errorf("before the failure: %q, want %q", got, want)
	}
	want := []string{"compact", "kill on fsync", "partition"}
	if got := FaultsBefore(faults, 0); !slices.Equal(got, want) {
		t.Errorf("in the whole run: %q, want %q", got, want)
	}
}
