package main

// This file has the mutations for the rules of the test harness that keep a password out of the output, even if
// the user put it in the wrong part of a URL, and that keep this from changing a verdict. doc.go explains the columns
// of a row.

const redactPackage = "harness/internal/redact"

var _ = add([]mutation{
	by("harness", "TestMisplacedSecretsAreRefusedAndHidden", "A URL with a parameter in its path or host is refused.",
		"harness/site.go", `if redact.HasStrayParameter(u) {`, `if false {`),
	by("harness", "TestMisplacedSecretsAreRefusedAndHidden", "A URL in a message ends before its first parameter.",
		"harness/internal/redact/urls.go", `end = min(end, at[0])`, `end = max(end, at[0])`),
	by(redactPackage, "TestStandInsKeepResultsEqualOrDifferent", "Different results get different stand-ins.",
		redactPackage+"/standins.go", `hash.Write(literal)`, ``),
	by(redactPackage, "TestStandInsLeaveWhatACheckInterprets", "A string that Pinyon has sent gets no stand-in.",
		redactPackage+"/standins.go", `if s.sent[tag] {`, `if false {`),
	by(redactPackage, "TestStandInsLeaveWhatACheckInterprets", "Numbers and the names of fields get no stand-ins.",
		redactPackage+"/standins.go", ` && !isNumberOrTime && !isFieldName`, ` && (true || isNumberOrTime || isFieldName)`),
})
