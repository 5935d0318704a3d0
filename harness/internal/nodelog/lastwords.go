package nodelog

import (
	"os"
	"slices"
	"strings"

	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// This file finds the line of a log that says why a process exited, for the message about a crash. That is rarely
// the last line, which tends to belong to a stack trace.

const (
	// MaxTail is how many bytes at the end of a log are read. It is large, because the stacks of all goroutines
	// follow a Go panic.
	MaxTail = 8 << 20
	// nearEndLines is how many unindented lines at the end are searched for an error. A server may survive such an
	// error, so an earlier one does not count.
	nearEndLines = 8
)

var (
	// panicLine matches what the runtimes of Go, Rust, Java, Python, C and C++, or Redis, print first when they
	// crash.
	panicLine = lazyregexp.New(`^(panic: |fatal error: |SIG[A-Z]+: |Exception in thread |` +
		`Traceback \(most recent|terminate called )|` +
		`panicked at |Assertion .* failed|ERROR: \w+Sanitizer|ASSERTION FAILED|crashed by signal`)
	// continuedLine matches those of these lines whose message is on the next line.
	continuedLine = lazyregexp.New(`panicked at .*:$|^terminate called after|ASSERTION FAILED`)
	// fatalLine matches an entry of zap, logrus, MongoDB, glog or PostgreSQL at a level that ends the process.
	fatalLine = lazyregexp.New(`"level": ?"(fatal|panic)"|\blevel=(fatal|panic)\b|"s":"F"|^F\d{4} |\bPANIC: `)
	// errorLine matches a severe error, which need not have ended the process.
	errorLine = lazyregexp.New(`\b(FATAL|PANIC)\b|(?i:^panic\b)`)
	// frameLine matches a frame of a stack trace, as Java, Node.js and Ruby print it.
	frameLine = lazyregexp.New(`^\s+(at |from )`)
)

// LinesOf returns the nonblank lines among the last MaxTail bytes of a file.
func LinesOf(f *os.File) []string {
	info, err := f.Stat()
	if err != nil {
		return nil
	}
	from := max(0, info.Size()-MaxTail)
	text := make([]byte, info.Size()-from)
	n, _ := f.ReadAt(text, from)
	return nonblankLines(text[:n])
}

func nonblankLines(text []byte) []string {
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return strings.TrimSpace(line) == ""
	})
}

// CauseOfDeath returns the line that best explains an exit. That is the last panic; or else the first fatal entry;
// or else, near the end, an error or the exception above a stack trace; or else the last line. No line may be empty.
func CauseOfDeath(lines []string) string {
	var heads []int // the indexes of the lines that are not indented
	for i, line := range lines {
		if line[0] != ' ' && line[0] != '\t' {
			heads = append(heads, i)
		}
	}
	for k, i := range slices.Backward(heads) {
		switch line := lines[i]; {
		case !panicLine().MatchString(line):
		case strings.HasPrefix(line, "Traceback") && k+1 < len(heads): // Python names the exception after the trace
			return phrase.OneLine(lines[heads[k+1]])
		case continuedLine().MatchString(line) && i+1 < len(lines):
			return phrase.OneLine(line + " " + lines[i+1])
		default:
			return phrase.OneLine(line)
		}
	}
	if i := slices.IndexFunc(lines, fatalLine().MatchString); i >= 0 {
		return phrase.OneLine(lines[i])
	}
	for _, i := range slices.Backward(heads[max(0, len(heads)-nearEndLines):]) {
		if errorLine().MatchString(lines[i]) || i+1 < len(lines) && frameLine().MatchString(lines[i+1]) {
			return phrase.OneLine(lines[i])
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return phrase.OneLine(lines[len(lines)-1])
}
