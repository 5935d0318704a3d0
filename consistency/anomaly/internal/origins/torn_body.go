package origins

// This file explains a corrupt object that was read from an S3 store. Pinyon's S3 adapter ends each body that it
// writes with a checksum. When a body that it reads fails the checksum, it records the text "torn: N bytes" as the
// result. To the checker that is a value that nobody wrote; this file gives it a more useful title and conclusion.
// The client for file systems does the same with the contents of files.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/internal/output"
	"pinyon/internal/taxonomy"
)

// TornBody is the title of a read from S3 whose body failed its checksum. No level allows it.
const TornBody = "torn body"

// HasBodies reports whether Pinyon's adapter for S3 or for file systems made a history. Those record a body that
// failed its checksum as "torn: N bytes".
func HasBodies(h *history.Header) bool {
	// Source names the command and the adapter that recorded the history.
	sources := []string{"pinyon probe: s3", "pinyon run: s3", fileProbe, "pinyon run: file-system"}
	return slices.Contains(sources, output.Unmarked(h.Source))
}

// fileProbe is the source of the histories that the probe of a file system records.
const fileProbe = "pinyon probe: file-system"

// missingFile is called for a read x of a value that nobody wrote. It returns a story if the probe of a file system
// found no file while it was being replaced, and otherwise nil.
func missingFile(e *cores.Explorer, x int32, value history.Value) *story.Story {
	if value != history.Null || e.Case.About == nil || output.Unmarked(e.Case.About.Header.Source) != fileProbe {
		return nil
	}
	s := story.New(e, taxonomy.NeverWritten, x, x)
	s.Title = "missing file"
	s.AnyStart = true
	s.Conclusion = "Opening the file failed with ENOENT. It existed from the start, and was only ever replaced by a " +
		"rename, during which the name must lead to the old file or to the new one."
	return s
}

// tornBody is called for a read x of a value that nobody wrote. It returns a story if that value is the S3
// adapter's mark of a torn body, and otherwise nil.
func tornBody(e *cores.Explorer, x int32, value history.Value) *story.Story {
	text, _ := value.Str()
	size, torn := strings.CutPrefix(text, "torn: ")
	if !torn || e.Case.About == nil || !HasBodies(&e.Case.About.Header) {
		return nil
	}
	s := story.New(e, taxonomy.NeverWritten, x, x)
	s.Title = TornBody
	s.AnyStart = true
	s.Conclusion = fmt.Sprintf("The store returned a body of %s that failed its own checksum. Every body that was "+
		"written ends in its SHA-256, so this one was cut short, mixed with another, or damaged.", size)
	return s
}
