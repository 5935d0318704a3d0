// Command release turns the current commit into a release: three local tags, static
// binaries and a file-system module proxy. It pushes nothing, creates no tags if a
// build fails, and warns if there is no LICENSE file.
//
//	go run ./internal/tools/release [-out DIR] [-targets OS/ARCH,...] VERSION MODULE-PATH
//
// # Making a release
//
// At the root of a clone with no uncommitted changes, where HOST/PATH is where the
// repository is hosted:
//
//	PINYON_THOROUGH=1 go test -count=1 ./internal/tools/release
//	go run ./internal/tools/release v0.3.0 HOST/PATH
//	git push origin v0.3.0 v0.3.0-src kvstores/adapters/v0.3.0
//
// The test installs a release in every way, and is part of .ci/run. That and .ci/deep should pass first.
// Afterwards run .ci/baseline on the -src tag, so that later versions go on opening its files
// (testdata/compat/README.md). Versions are v0.x.y or v1.x.y, without a suffix.
// A release consists of:
//
//	v0.3.0-src                tag: the current commit, with "module pinyon"
//	v0.3.0                    tag: a child commit on no branch, with HOST/PATH in go.mod and imports
//	kvstores/adapters/v0.3.0  tag: that child again, for the module of the store adapters
//	dist/v0.3.0/pinyon_*      archives for Linux, macOS and Windows, on amd64 and arm64
//	dist/v0.3.0/SHA256SUMS    their checksums
//	dist/v0.3.0/proxy         the tags as a module proxy
//
// Only the child commit has the hosted module path, so go install ...@main does not
// work. Run Pinyon's own tests and benchmarks on a branch or the -src tag.
//
// # Installing without a public host
//
// From a private or local git repository, released as git.example/pinyon.git (the
// suffix tells Go to use git without asking the host), once the tags are pushed to it, here to /srv/git/pinyon.git:
//
//	git config --global url.file:///srv/git/.insteadOf https://git.example/
//	GOPRIVATE=git.example/pinyon.git go install git.example/pinyon.git/cmd/pinyon@v0.3.0
//
// From the proxy directory, with dependencies from your usual proxy:
//
//	GOPROXY=file://$PWD/dist/v0.3.0/proxy,$(go env GOPROXY) GONOSUMDB=HOST/PATH \
//		go install HOST/PATH/cmd/pinyon@v0.3.0
//
// # How it works
//
// The source calls its module "pinyon", a path that go install cannot fetch. To rehost a module is to replace that
// path, in go.mod and in all imports, by the hosted path HOST/PATH. The store adapters are a nested module, in the
// directory adaptersDir, and are released together with the main module.
//
// All work happens in a temporary clone, whose directory is the parameter tree of most functions.
//
// Read main.go first.
package main
