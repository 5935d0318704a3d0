// Package tools has no code of its own. Its subdirectories hold the tools that maintain Pinyon, none of which is
// part of the product. Run them at the root of a clone:
//
//	go test ./internal/tools/lint       checks the rules for imports, comments and the layout of the repository
//	go test ./internal/tools/manual     checks the links and the examples of the manual
//	go run ./internal/tools/mutations   breaks one rule of the code at a time, and requires that a test fails
//	go run ./internal/tools/levels      generates the manual's pages and charts of the consistency levels
//	go run ./internal/tools/release     makes the tags and archives of a release
//
// The other generated tables of the manual need the private data of a package, so that package's tests write them,
// through internal/testkit/manual.
package tools
