package main

// This file has the mutations for the rules of the public API of the root package, of pinyon verify on proofs that
// it checks by trying every order, and of compatibility with earlier releases. doc.go explains the columns of a
// row.

var _ = add([]mutation{
	by("", "TestErrorsAreNeverAPass", "A result without a verdict is not a pass.", "internal/pipeline/check.go", `&Result{Kind: spec.Unknown,`, `&Result{`),
	by("", "TestErrorsAreNeverAPass", "An option that cannot be honoured is an error.", "internal/pipeline/settings_takers.go", `if s.topic&(t.takes|t.tolerates) == 0 &&`, `if false && s.topic&(t.takes|t.tolerates) == 0 &&`),
	by("", "TestCheckHonoursHeaderAndOptions", "The header's oracles apply.", "internal/pipeline/options.go", `h.Header.Oracles, h)`, `nil, h)`),
	by("internal/pipeline/proof", "TestProofOfAnAnalysis", "The proof of an analysis must match on every key.", "internal/pipeline/proof/verify.go", `!reflect.DeepEqual(p, want)`, `!reflect.DeepEqual(p, p)`),
	by("internal/pipeline/proof", "TestSmallViolationsAreVerified", "A false claim of a violation is refused.", "engine/verify/exhaust.go", `case !ok:`, `case !ok || true:`),
	by("internal/pipeline/proof", "TestViolationsOfHintsAreVerified", "Trying every order respects the oracles.", "engine/verify/exhaust.go", `c.extra != nil &&`, `false &&`),
	by("internal/pipeline/proof", "TestOneSmallKeyIsEnough", "Only a verified violation excuses the other keys.", "engine/verify/check.go", `kind == spec.Violation && r.Answer == Accepted`, `r.Answer == Accepted`),
	by("engine/brute", "TestGivingUpIsNoVerdict", "A search that gives up has found no violation.", "engine/brute/brute.go", `case s.spent():`, `case false:`),
	by("engine/brute", "TestGivingUpIsNoVerdict", "A search of views that gives up has found no violation.", "engine/brute/views.go", `decide(r); r.work > maxWork {`, `decide(r); false {`),
	by("cmd", "TestRunKeepsItsFiles", "Files with equal names stay apart in a run's folder.", "internal/pipeline/definitions/definitions.go", `string(old) == text`, `old != nil`),
	by("cmd", "TestCompatRun", "The run.yaml of an earlier release is read.", "cmd/internal/run/rundir.go", `root.Get("flags")`, `root.Get("args")`),
	by("cmd", "TestCompatFlags", "Flags keep their names.", "cmd/flags.go", `&f.strict, "strict"`, `&f.strict, "pedantic"`),
	by("cmd", "TestCompatJSON", "JSON fields keep their names.", "consistency/report/json.go", `json:"nil_read`, `json:"null_read`),
	by("cmd", "TestCompatProofs", "The digest in old proofs stays valid.", "engine/verify/file.go", `h.Write(append(line, '\n'))`, `h.Write(line)`),
})
