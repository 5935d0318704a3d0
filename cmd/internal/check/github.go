package check

// This file shows the results of check, run and report in GitHub Actions. Each history that did not pass
// becomes an error annotation, which GitHub displays at the line of the offending operation, and a section of
// the step summary, a Markdown file that GitHub displays on the page of the job.

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

const (
	maxAnnotations = 10   // GitHub shows no more errors for a step
	maxExplanation = 4000 // characters of one explanation
)

// An annotation is a line "::error PROPERTY=VALUE,...::DATA". These escape its two parts as GitHub requires.
var (
	escapeData     = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	escapeProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// onGitHub reports whether the command runs in GitHub Actions.
func onGitHub() bool { return os.Getenv("GITHUB_ACTIONS") == "true" }

// AnnotateGitHub annotates the results whose exitCode is not 0, and appends to the step summary. Outside GitHub
// Actions it does nothing. The annotations go to standard error, which GitHub also reads, so that standard
// output is the same everywhere.
func AnnotateGitHub(console *cli.Console, results []report.Input, exitCode func(*report.Input) int) {
	if !onGitHub() {
		return
	}
	var details strings.Builder
	failed := 0
	for i := range results {
		result := &results[i]
		if exitCode(result) == cli.ExitConsistent {
			continue
		}
		failed++
		if failed > maxAnnotations {
			continue
		}
		text := phrase.PrintableLines(fmt.Sprintf("%.*s", maxExplanation, failureText(result)))
		title := escapeProperty.Replace(phrase.Printable(result.Path) + " did not pass")
		fmt.Fprintf(console.Stderr, "::error %stitle=%s::%s\n", annotationPlace(result), title,
			escapeData.Replace(text))
		fmt.Fprintf(&details, "<pre><b>%s</b>\n%s</pre>\n\n", html.EscapeString(result.Path), html.EscapeString(text))
	}
	if failed > maxAnnotations {
		fmt.Fprintf(&details, "See the log for %d more.\n\n", failed-maxAnnotations)
	}
	if path := os.Getenv("GITHUB_STEP_SUMMARY"); path != "" {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
		if err == nil {
			_, err = fmt.Fprintf(file, "\n### Pinyon: %d of %d passed\n\n%s", len(results)-failed, len(results),
				&details)
			err = errors.Join(err, file.Close())
		}
		if err != nil {
			console.Say("cannot write the step summary: %v", err) // only a warning: the verdict stands
		}
	}
}

// failureText returns the error of a result, or else its text report.
func failureText(result *report.Input) string {
	if result.Err != nil {
		return result.Err.Error()
	}
	var b strings.Builder
	_ = report.Text(&b, result, report.Options{}) // writing to a strings.Builder cannot fail
	return strings.TrimSpace(b.String())
}

// annotationPlace returns the properties "file=PATH,line=N," of the annotation for a result, or "" for a
// history from standard input. The line is that of the syntax error, or of the operation with the impossible
// result, or else of the first operation of the violation, or else 1. The path is relative to the repository,
// if the file is in it.
func annotationPlace(result *report.Input) string {
	path := result.Path
	line := 0
	if malformed, ok := errors.AsType[*history.Error](result.Err); ok && malformed.Path != "" {
		path = malformed.Path
		line = malformed.Line
	} else if result.Err == nil && result.Raw != nil {
		path = result.Raw.Path
		// FirstViolation is the key that the report leads with, and Anomaly explains it by a few operations (Ops).
		if anomaly := result.Anomaly(result.FirstViolation()); anomaly != nil {
			for _, op := range anomaly.Ops {
				if op.Culprit || line == 0 { // the culprit is the operation with the impossible result
					path = cmp.Or(op.File, path) // File is set if the history was merged from several files
					line = int(op.Line)
				}
			}
		}
	}
	if result.Path == "-" {
		return ""
	}
	abs, _ := filepath.Abs(path)
	if rel, err := filepath.Rel(os.Getenv("GITHUB_WORKSPACE"), abs); err == nil && filepath.IsLocal(rel) {
		path = rel
	}
	path = phrase.PrintableLines(filepath.ToSlash(path))
	return fmt.Sprintf("file=%s,line=%d,", escapeProperty.Replace(path), max(line, 1))
}
