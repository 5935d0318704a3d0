package page

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
	"io/fs"
	"iter"
	"strings"
	"sync"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// MaxSize is the size in bytes that no page or index exceeds, apart from Options.Annotations.
const MaxSize = 1_000_000

// Options add what a history does not record about its run. All are optional.
type Options struct {
	Store  string // the store that was tested
	Facts  []Fact // such as the load
	Record string // the command that records such a history again
	// Annotations are all drawn, on a timeline of their own, which does not count towards
	// MaxSize. If the history has no operations, the page shows only them.
	Annotations []Annotation
	// Timeline yields the nodes' logs, merged with the faults, earliest line first. The page of a run that has failed
	// shows the lines around the failure. It may be read several times.
	Timeline iter.Seq[report.TimelineLine]
	// TimedOut marks, by their index in the history, operations that timed out but were recorded with a made-up
	// return. They are drawn as pending. It may be nil.
	TimedOut map[int]bool
}

// Fact is one line under "How it was recorded".
type Fact struct{ Name, Value string }

// Write writes the page for a checked history, whatever its verdict.
func Write(w io.Writer, in *report.Input, o Options) error {
	if in.Verdict == nil || in.Subject == nil {
		return cmp.Or(in.Err, errors.New("the history has not been checked"))
	}
	timeline, err := drawAnnotations(o.Annotations)
	if err != nil {
		return err
	}
	if timeline != "" && in.Verdict.Counts == (spec.Counts{}) {
		return renderWithin(MaxSize+len(timeline), w, "annotations_alone.html", func(limits) (any, error) {
			return document{Title: "Annotations", Timeline: timeline}, nil
		})
	}
	r := newRun(in)
	r.timedOut = o.TimedOut
	return renderWithin(MaxSize+len(timeline), w, "page.html", func(l limits) (any, error) {
		doc, err := newBuilder(r, l).document(o)
		doc.Timeline = timeline
		return doc, err
	})
}

// renderWithin writes a template with the most generous limits that fit size bytes.
func renderWithin(size int, w io.Writer, name string, content func(limits) (any, error)) error {
	for _, l := range budgets {
		c, err := content(l)
		if err != nil {
			return err
		}
		var b bytes.Buffer
		if err := templates().ExecuteTemplate(&b, name, c); err != nil {
			return err
		}
		if text := phrase.WithoutControls(b.String()); len(text) <= size {
			_, err = io.WriteString(w, text)
			return err
		}
	}
	return fmt.Errorf("the page exceeds %d bytes", size)
}

//go:embed assets/*.html assets/*.css assets/*.js
var assets embed.FS

var templates = sync.OnceValue(func() *template.Template {
	style, script := joined("assets/*.css"), "\"use strict\";\n"+joined("assets/*.js")+"start();\n"
	policy := fmt.Sprintf("default-src 'none'; style-src %s; script-src %s; base-uri 'none'; form-action 'none'", hash(style), hash(script))
	return template.Must(template.New("").Funcs(template.FuncMap{
		"style":  func() template.CSS { return template.CSS(style) },
		"script": func() template.JS { return template.JS(script) },
		"policy": func() string { return policy },
		"number": phrase.Number[int],

		"unbroken": unbroken,
	}).ParseFS(assets, "assets/*.html"))
})

// joined concatenates embedded files, with the line ends that a browser hashes.
func joined(pattern string) string {
	var texts [][]byte
	names, _ := fs.Glob(assets, pattern)
	for _, name := range names {
		text, _ := assets.ReadFile(name) // embedded, and just listed
		texts = append(texts, text)
	}
	return strings.ReplaceAll(string(bytes.Join(texts, nil)), "\r\n", "\n")
}

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
