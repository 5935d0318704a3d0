package harness

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"

	"pinyon/internal/lazyregexp"
)

// This file finds panics, fatal errors and failed assertions in a node's log while the node runs. A server may survive
// them, as when only one thread dies, and no crash then draws attention to the log.

var (
	// survivableErrorLine matches serious errors beyond panicLine, fatalLine and errorLine: a panic that Go's HTTP
	// server has recovered from, failed assertions and checks in their many spellings, and a fatal entry of NATS.
	survivableErrorLine = lazyregexp.New(`\bpanic serving |(?i:\bassert(ion)? ?(failed|failure|error))|` +
		`\bCheck failed: |\[FTL\]`)
	// sessionErrorLine matches PostgreSQL's level FATAL, which ends only one session, and is routine during a restart.
	sessionErrorLine = lazyregexp.New(`\bFATAL:  `)

	// errorWords has a word, in lowercase, of every line that the built-in patterns match, apart from those that begin
	// with "F" or "SIG". Looking for them first is far cheaper than running the patterns on each line of a busy log.
	errorWords = [][]byte{
		[]byte("panic"), []byte("fatal"), []byte("assert"), []byte("exception in"), []byte("traceback"),
		[]byte("terminate called"), []byte("sanitizer"), []byte("crashed by"), []byte(`"s":"f"`),
		[]byte("check failed"), []byte("[ftl]"),
	}
)

// reportsSeriousError reports whether a line of a log is a panic, a fatal error or a failed assertion.
func reportsSeriousError(line []byte) bool {
	lower := bytes.ToLower(line)
	hasWord := slices.ContainsFunc(errorWords, func(word []byte) bool { return bytes.Contains(lower, word) })
	if !hasWord && !bytes.HasPrefix(line, []byte("F")) && !bytes.HasPrefix(line, []byte("SIG")) {
		return false
	}
	return panicLine().Match(line) || fatalLine().Match(line) || survivableErrorLine().Match(line) ||
		errorLine().Match(line) && !sessionErrorLine().Match(line)
}

// compileLogErrors compiles the patterns that a claim adds.
func compileLogErrors(claim Claim) (patterns []*regexp.Regexp, err error) {
	for _, text := range claim.LogErrors {
		pattern, err := regexp.Compile(text)
		if err != nil {
			return nil, fmt.Errorf(`the claim of %s has %q in "log_errors": %w`, claim.Name, text, err)
		}
		patterns = append(patterns, pattern)
	}
	return patterns, nil
}

// logScanner finds the serious errors in one log.
type logScanner struct {
	follower *logFollower
	patterns []*regexp.Regexp     // those of the claim
	found    func(message string) // gets each error as one line without secrets
	// opening is the first line of an error whose message is on a later line, or nil. It waits for that line until the
	// end of the next scan, and waited says that one scan has ended since.
	opening []byte
	waited  bool
}

// scan reads the lines that are new.
func (s *logScanner) scan() {
	s.follower.poll(func(line []byte) (done bool) {
		s.read(line)
		return false
	})
	if s.opening != nil && s.waited {
		s.report(s.opening)
	}
	s.waited = s.opening != nil
}

// read handles one line. It chooses the same words as causeOfDeath, so that a crash is not reported twice.
func (s *logScanner) read(line []byte) {
	traceback := []byte("Traceback")
	switch {
	case len(bytes.TrimSpace(line)) == 0:
	case bytes.HasPrefix(s.opening, traceback): // Python names the exception after the indented trace
		if line[0] != ' ' && line[0] != '\t' {
			s.report(line)
		}
	case s.opening != nil:
		s.report(slices.Concat(s.opening, []byte(" "), line))
	case reportsSeriousError(line):
		if bytes.HasPrefix(line, traceback) || continuedLine().Match(line) {
			s.opening = bytes.Clone(line)
			s.waited = false
		} else {
			s.report(line)
		}
	case slices.ContainsFunc(s.patterns, func(pattern *regexp.Regexp) bool { return pattern.Match(line) }):
		s.report(line)
	}
}

// report passes on an error whose message is complete.
func (s *logScanner) report(message []byte) {
	s.found(s.follower.quote(message))
	s.opening = nil
}
