// Package docs lies in the directory of Pinyon's manual. It embeds the pages that the pinyon command prints, so that
// the program needs no files beside it. go run ./internal/tools/levels generates those pages.
//
// The tests of the manual itself are in internal/tools/manual.
package docs
