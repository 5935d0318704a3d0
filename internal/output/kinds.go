package output

// This file lists the kinds of output, and recognizes Pinyon's own files.

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"pinyon/internal/lazyregexp"
)

// Kind is a kind of output.
type Kind struct {
	name    string // with its article, for messages
	pattern string // matches the start of Pinyon's files of this kind
	// agrees, if set, must also accept the two groups of the pattern.
	agrees func(first, second string) bool

	isPlain   bool // never compressed, because its reader does not expect that
	isPrivate bool
	isInRun   bool
}

// The kinds of output whose paths users choose, or which go into a directory that users choose.
var (
	HTML = Kind{name: "an HTML report",
		pattern: `<!doctype html>\s*<html lang="en">\s*<head>\s*<meta charset="utf-8">\s*` +
			`<meta name="generator" content="pinyon">`}
	// Other tools add times or have other attributes, and do not name a test's class after its suite.
	JUnit = Kind{name: "a JUnit report",
		pattern: `<\?xml version="1.0" encoding="UTF-8"\?>\s*<testsuites tests="\d+" failures="\d+" errors="\d+">\s*` +
			`<testsuite name="([^"]*)" tests="\d+" failures="\d+" errors="\d+" skipped="\d+">\s*` +
			`<testcase classname="([^"]*)" name="[^"]*">`,
		// Earlier releases gave the class the very name of the suite.
		agrees: func(suite, class string) bool { return class == JUnitClass(suite) || class == suite }}
	Proof = Kind{name: "a proof", pattern: `\{\s*"version": \d+,\s*"digest": "[0-9a-f]{64}",\s*"model": `, isPlain: true}

	// These look like any history, apart from what [Kind.Mark] adds. Only "pinyon convert" writes that comment in EDN.
	Counterexample = Kind{name: "a counterexample", pattern: markedHeader + `a counterexample"`}
	Converted      = Kind{name: "a converted history", pattern: markedHeader + `a converted history"|; pinyon-history `}

	SweepSettings = Kind{name: "the settings of a sweep", pattern: `\{\s*"duration": ?"[^"]*",\s*"rate": ?[^,]*,\s*"mix":`}
	SweepPlan     = Kind{name: "the plan of a sweep",
		pattern: `\{(?:"shard":"\d+/\d+",.*)?"cases":(?:null|\[\]|\[\{"store":".*"faults":)`}
	SweepResults = Kind{name: "the results of a sweep", pattern: `\x{feff}?\s*\{"store": ?".*"faults":.*"seed":`}
	SlurmScript  = Kind{name: "the script of a sweep", pattern: `#!/bin/sh\ncd (?s:.*) sweep '?--shard=auto`}

	BenchTable    = Kind{name: "a table of a benchmark", pattern: `suite,case,model,level,asked,clients,`}
	BenchBaseline = Kind{name: "a baseline", pattern: `case,verdict,engine,states\r?\n`}
	BenchPlot     = Kind{name: "a plot of a benchmark",
		pattern: `<svg xmlns="[^"]*" width="\d+" height="\d+" viewBox="[ \d]*" font-family="sans-serif" font-size="\d+">\s*` +
			`<rect width="100%" height="100%" fill="#fff"/>\s*<text x="\d+" y="20" font-size="14">`}
)

var extension = lazyregexp.New(`([^./\\])\.[A-Za-z]+(\.gz)?$`)

// JUnitClass returns the class of the test cases in a suite, which is often named after a file. The class has neither
// the file's extension nor any other dot, because Jenkins takes all before the last dot for a package.
func JUnitClass(suite string) string {
	return strings.ReplaceAll(extension().ReplaceAllString(suite, "$1"), ".", "_")
}

// New is the kind of a file that cannot be recognized, and so replaces only an empty one.
var New = Kind{name: "an empty file", pattern: `\z`}

// InRun is the kind of a file that is known to be Pinyon's, such as one in the directory that it has made for a run.
// Whatever has that name is replaced.
var InRun = Kind{isInRun: true, isPlain: true}

// Private returns k for a file that only its owner may read, such as one that quotes the nodes' logs.
func (k Kind) Private() Kind {
	k.isPrivate = true
	return k
}

const (
	markPrefix   = "saved by pinyon as "
	markedHeader = `\{"pinyon":"history",.*"source":"(?:[^"\\]|\\.)*` + markPrefix
)

// Mark returns the field "source" for the header of a history of kind k, which is Counterexample or Converted. source
// is that of the original history. A field of its own would make the file unreadable to earlier releases.
func (k Kind) Mark(source string) string {
	if source = Unmarked(source); source != "" {
		source += ", "
	}
	return source + markPrefix + k.name
}

// Unmarked returns the source of a history without what [Kind.Mark] has added.
func Unmarked(source string) string {
	if original, _, isMarked := strings.Cut(source, markPrefix); isMarked {
		return strings.TrimSuffix(original, ", ")
	}
	return source
}

// whyKept returns the reason why an output of kind k must not take the place of p, or nil if it may.
func (k Kind) whyKept(p place) error {
	if p.info == nil {
		if _, err := os.Lstat(p.path); err == nil {
			return errors.New("it is a link that leads to no file; remove it, or choose another name")
		}
		return nil
	}
	if !p.info.Mode().IsRegular() {
		return errors.New("it is a directory or a disk; name a file")
	}
	file, err := os.OpenFile(p.path, os.O_RDWR, 0) // a file that is protected from writing is not replaced either
	if err != nil {
		return fmt.Errorf("%w; choose another name", errors.Unwrap(err))
	}
	defer file.Close()
	if p.info.Size() > 0 && !k.recognizes(file, usualHeader) && !k.recognizes(file, maxHeader) {
		return fmt.Errorf("it exists, and is not %s that Pinyon wrote; choose another name, or remove the file", k.name)
	}
	return nil
}

// These are the bytes in which an output shows its kind. The header of a history includes its initial value.
const usualHeader, maxHeader = 64 << 10, 16 << 20

// recognizes reports whether the first size bytes of file, which may be compressed, begin like an output of kind k.
func (k Kind) recognizes(file io.ReaderAt, size int64) bool {
	start, _ := io.ReadAll(io.NewSectionReader(file, 0, size))
	if unpacked, err := gzip.NewReader(bytes.NewReader(start)); err == nil {
		start, _ = io.ReadAll(io.LimitReader(unpacked, size))
	}
	match := regexp.MustCompile(`\A(?:` + k.pattern + `)`).FindSubmatch(start)
	return len(start) > 0 && match != nil && (k.agrees == nil || k.agrees(string(match[1]), string(match[2])))
}
