package redact

// This file holds the secrets that the process knows, and hides them in each kind of text. A secret is never
// forgotten, so the runs of a sweep also hide each other's.

import (
	"bufio"
	"errors"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
)

var (
	learning sync.Mutex // held while learned is replaced
	learned  atomic.Pointer[Set]
)

// Known returns the secrets that the process knows by now.
func Known() *Set {
	if set := learned.Load(); set != nil {
		return set
	}
	learned.CompareAndSwap(nil, newSet(nil, inVariables(os.Environ())))
	return learned.Load()
}

// Learn adds to the secrets of the process. It must be called before the start of a program that may print them.
func Learn(secrets ...string) {
	learning.Lock()
	defer learning.Unlock()
	learned.Store(Known().with(secrets, inVariables(os.Environ())))
}

// Message returns a quotation without secrets, and with each URL cut down to its harmless parts.
func Message(text string) string { return maskFreeText(maskCredentials(Known().Hide(Text(text)))) }

// Log returns whole lines of a log without secrets. Unlike Message, it hides only the credentials of a URL: Text drops
// all up to the next space, which in a log of JSON may be most of an entry.
func Log(lines string) string {
	secrets := Known()
	var hidden strings.Builder
	hidden.Grow(len(lines))
	for line := range strings.Lines(lines) {
		text, complete := strings.CutSuffix(line, "\n")
		hidden.WriteString(maskCredentials(secrets.Hide(text)))
		if complete {
			hidden.WriteByte('\n')
		}
	}
	return hidden.String()
}

// Own returns a message of Pinyon's, or a flag of the user's, without secrets and without the credentials of URLs. A
// match that may be a coincidence stays, so that the password "postgres" does not spoil --target pinyon-postgres.
func Own(text string) string { return maskCredentials(mask(text, Known().findDistinctive(text))) }

// Command is Own for a command line. It also hides the values that the command itself names as secrets, however
// ordinary they look.
func Command(text string) string { return maskNamed(Own(text)) }

// Strict is Command, but also cuts each URL down to its harmless parts.
func Strict(text string) string { return Command(Text(text)) }

// Name is Command for the name of a note, of which a model may read any word. Its URLs may have a secret of any form
// in their user part or their parameters. Unlike Strict, it keeps the text around those.
func Name(text string) string { return Command(mask(text, findUnescaped(text, findInURLs))) }

// Recorded returns the free text of a history without secrets. It is Name, but hides all that follows a secret's name.
func Recorded(text string) string {
	return maskFreeText(Own(mask(text, findUnescaped(text, findInURLs))))
}

// Field is Recorded for the value of a field, whose name may mark all of it as a secret.
func Field(name, value string) string {
	if namedArgument().MatchString(name) && isNamedSecret(name, value) {
		return Mask
	}
	return Recorded(value)
}

// Cell is Recorded for a cell of a table, which counts as following the name of its column.
func Cell(column, text string) string {
	if hidden, keepsName := strings.CutPrefix(Recorded(column+"="+text), column+"="); keepsName {
		return hidden
	}
	return Mask
}

// maxRelayedLine is the number of bytes after which Relay drops the rest of a line.
const maxRelayedLine = 64 << 10

// Relay passes each line of a log to write, without secrets, until the log ends. It waits for the end of a line, since
// a program may write a secret in two pieces. Of a very long line it passes only the start.
func Relay(log io.Reader, write func(line string)) {
	lines := bufio.NewReaderSize(log, maxRelayedLine)
	for {
		line, err := lines.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			write(safeStart(string(line)) + "[the rest of a long line is left out]\n")
		} else if len(line) > 0 {
			write(Message(string(line)))
		}
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = lines.ReadSlice('\n')
		}
		if err != nil {
			return
		}
	}
}

// safeStart is Message for an unfinished line. It drops the last word, which may be a URL whose password cannot be
// recognized without the "@" that follows it.
func safeStart(line string) string {
	start := Message(line[:SafeBreak(line)])
	return start[:strings.LastIndexAny(start, " \t\r")+1]
}

// breakMargin is more than the length of a fragment whose every byte has been escaped several times.
const breakMargin = 512

// SafeBreak returns a position near the end of a long, unfinished line that is inside no secret, however the line goes
// on.
func SafeBreak(line string) int {
	position := max(0, len(line)-breakMargin)
	for _, m := range merged(line, Known().find(line)) {
		// A line that is nothing but secrets must be broken too. Both of its parts are long enough to be found.
		if 0 < m.start && m.start < position && position < m.end {
			return m.start
		}
	}
	return position
}
