package nodelog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/redact"
)

func TestLinesHaveTheTimeOfTheirArrival(t *testing.T) {
	log, write, _ := followedLog(t)
	redact.Learn("opensesame")
	bounds := []time.Time{{}} // line i arrives between bounds[i] and bounds[i+1]
	for _, text := range []string{"say opensesame\r\nhalf", " a line\n", "last words", ""} {
		time.Sleep(2 * arrivalPrecision)
		bounds = append(bounds, time.Now())
		write(text)
		log.Size()
	}
	log.EndLine()
	var lines []string
	for at, line := range log.TimedLines(KeptStart, KeptEnd) {
		if i := len(lines); at.Before(bounds[i]) || at.After(bounds[i+1]) {
			t.Errorf("%q has the time %v, want %v to %v", line, at, bounds[i], bounds[i+1])
		}
		lines = append(lines, line)
	}
	if !slices.Equal(lines[1:], []string{"say ***", "half a line", "last words"}) {
		t.Errorf("got %q", lines)
	}
}

func TestTimedLinesOfALongLog(t *testing.T) {
	log, write, _ := followedLog(t)
	long := []byte(strings.Repeat("x", BlockSize) + "\n")
	for range (logWindow + 2*KeptStart) / BlockSize {
		_, _ = log.Write(long)
	}
	write("the end\n")
	var lines []string
	var previous time.Time
	for at, line := range log.TimedLines(100, 100) {
		if at.Before(previous) {
			t.Errorf("time goes back at %q", line)
		}
		previous = at
		lines = append(lines, line)
	}
	if len(lines) != 3 || !strings.Contains(lines[1], "bytes are omitted") || lines[2] != "the end" {
		t.Errorf("got %q", lines)
	}
}
