package report

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// repeat is the command that repeats the check of the leading violation, or of
// everything where there is none.
func (in *Input) repeat() string {
	if p := in.FirstViolation(); p != nil && cmp.Or(p.Key, p.Culprit) != "" {
		return in.RepeatOf(p)
	}
	for i := range in.Verdict.Parts {
		p := &in.Verdict.Parts[i]
		if p.Kind == spec.Violation && cmp.Or(p.Key, p.Culprit) != "" {
			return in.RepeatOf(p)
		}
	}
	return in.Repeat
}

// quotedText matches the parts of a command that phrase.ShellWord has quoted.
var quotedText = lazyregexp.New(`\\'|'[^']*'`)

// RepeatOf is the command that repeats the check of one part.
func (in *Input) RepeatOf(p *spec.Part) string {
	if p.MayRestOnGaps { // the writes of other keys may be what leaves no room in the log
		return in.Repeat
	}
	// The user may have selected this part already.
	hasKey := strings.Contains(quotedText().ReplaceAllString(in.Repeat, ""), " --key ")
	if key := cmp.Or(p.Key, p.Culprit); key != "" && in.Repeat != "" && !hasKey {
		return in.Repeat + " --key " + keyArgument(key)
	}
	return in.Repeat
}

// keyArgument returns the shell word with which --key selects the key that has this label. The label of a string such
// as 12A has quotes, because it starts like a number. --key needs them only if the bare text could mean another key:
// another value, or keys that a model has joined with "+".
func keyArgument(label string) string {
	text, isString := history.ParseLabel(label).Str()
	if isString && phrase.ShellWord(text) == text && !strings.Contains(text, "+") && history.ParseLabel(text).Label() == label {
		return text
	}
	return phrase.ShellWord(history.Readable(label))
}

// pageCommand is the command that writes the page, named after a part.
func (in *Input) pageCommand(p *spec.Part) string { return in.Repeat + " --html " + pageFile(p) }

// PageCommandOf is the command that writes a page about one part alone, or "" if no command can select that part.
func (in *Input) PageCommandOf(p *spec.Part) string {
	if in.RepeatOf(p) == in.Repeat {
		return ""
	}
	return in.RepeatOf(p) + " --html " + pageFile(p)
}

// pageFile returns a name for the file of a page about a part.
func pageFile(p *spec.Part) string {
	file := cmp.Or(p.Key, p.Culprit)
	if len(file) > 40 || phrase.ShellWord(file) != file || strings.ContainsAny(file, "/:.") || file[0] == '-' {
		file = "report"
	}
	return file + ".html"
}
