package main

func init() { add(releaseRules) }

var releaseRules = []mutation{
	by("bench/release", "TestTags", "Release: only Pinyon's own imports change.", "bench/release/module.go", `localModule+"/")`, "localModule)"),
	by("bench/release", "TestFailureLeavesNothing", "Release: uncommitted changes are an error.", "bench/release/main.go", `changed != ""`, "false"),
}
