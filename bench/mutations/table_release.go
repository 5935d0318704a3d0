package main

var _ = add([]mutation{
	by("bench/release", "TestTags", "Release: only Pinyon's own imports change.", "bench/release/module.go", `localModule+"/")`, "localModule)"),
	by("bench/release", "TestAdapterModule", "Release: the adapters' module has no replace directive.", "bench/release/adapters.go", `"-dropreplace"`, `"-droprequire"`),
	by("bench/release", "TestFailureLeavesNothing", "Release: uncommitted changes are an error.", "bench/release/main.go", `changed != ""`, "false"),
})
