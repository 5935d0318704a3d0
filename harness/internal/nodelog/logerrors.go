package nodelog

import (
	"bytes"
	"io"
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

// ReportsSeriousError reports whether a line of a log is a panic, a fatal error or a failed assertion.
func ReportsSeriousError(line []byte) bool {
	lower := bytes.ToLower(line)
	hasWord := slices.ContainsFunc(errorWords, func(word []byte) bool { return bytes.Contains(lower, word) })
	if !hasWord && !bytes.HasPrefix(line, []byte("F")) && !bytes.HasPrefix(line, []byte("SIG")) {
		return false
	}
	return panicLine().Match(line) || fatalLine().Match(line) || survivableErrorLine().Match(line) ||
		errorLine().Match(line) && !sessionErrorLine().Match(line)
}

// Scanner finds the serious errors in one log.
type Scanner struct {
	follower *Follower
	patterns []*regexp.Regexp     // those of the claim
	found    func(message string) // gets each error as one line without secrets
	// opening is the first line of an error whose message is on a later line, or nil. It waits for that line until the
	// end of the next scan, and waited says that one scan has ended since.
	opening []byte
	waited  bool
}

// NewScanner returns a scanner that begins at the start of a log. patterns match errors besides the usual ones.
func NewScanner(log *Log, patterns []*regexp.Regexp, found func(message string)) *Scanner {
	return &Scanner{follower: log.Follow(io.SeekStart), patterns: patterns, found: found}
}

// Scan reads the lines that are new.
func (s *Scanner) Scan() {
	s.follower.Poll(s.read)
	if s.opening != nil && s.waited {
		s.report(s.opening)
	}
	s.waited = s.opening != nil
}

// read handles one line. It chooses the same words as CauseOfDeath, so that a crash is not reported twice.
func (s *Scanner) read(line []byte) {
	traceback := []byte("Traceback")
	switch {
	case len(bytes.TrimSpace(line)) == 0:
	case bytes.HasPrefix(s.opening, traceback): // Python names the exception after the indented trace
		if line[0] != ' ' && line[0] != '\t' {
			s.report(line)
		}
	case s.opening != nil:
		s.report(slices.Concat(s.opening, []byte(" "), line))
	case ReportsSeriousError(line):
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
func (s *Scanner) report(message []byte) {
	s.found(s.follower.Quote(message))
	s.opening = nil
}
