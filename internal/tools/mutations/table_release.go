package main

// This file has the mutations for the rules of internal/tools/release, the command that makes a release. doc.go explains
// the columns of a row.

var _ = add([]mutation{
	by("internal/tools/release", "TestTags", "Release: only Pinyon's own imports change.", "internal/tools/release/module.go", `localModule+"/")`, "localModule)"),
	by("internal/tools/release", "TestAdapterModule", "Release: the adapters' module has no replace directive.", "internal/tools/release/adapters.go", `"-dropreplace"`, `"-droprequire"`),
	by("internal/tools/release", "TestFailureLeavesNothing", "Release: uncommitted changes are an error.", "internal/tools/release/main.go", `changed != ""`, "false"),
})
