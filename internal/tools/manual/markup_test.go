package manual_test

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A block is a block of code on a page.
type block struct {
	line     int
	language string // "" if it has none, or is indented instead of fenced
	marker   string // the text of a comment on the line before
	body     string
}

var comment = regexp.MustCompile(`^<!-- (.*) -->$`)

// parse splits a page into its prose and its blocks.
func parse(text string) (prose string, found []block) {
	var open *block
	var before string
	for i, line := range strings.Split(text, "\n") {
		language, fence := strings.CutPrefix(strings.TrimSpace(line), "```")
		switch {
		case open != nil && fence:
			found, open = append(found, *open), nil
		case open != nil:
			open.body += line + "\n"
		case fence:
			open = &block{line: i + 1, language: language}
			if m := comment.FindStringSubmatch(before); m != nil {
				open.marker = m[1]
			}
		case before == "" && strings.HasPrefix(line, "    "):
			found = append(found, block{line: i + 1, body: line})
		default:
			prose += line + "\n"
		}
		before = strings.TrimSpace(line)
	}
	return prose, found
}

// Commands and output outside a console block have a marker on the line before:
// <!-- run by NAME -->, with a Go test or a script of .ci, or <!-- not run: REASON -->.
func TestMarkersOfTheDocs(t *testing.T) {
	known := runners(t)
	runner := regexp.MustCompile(`\bTest\w+|\.ci/[\w-]+`)
	eachPage(t, func(t *testing.T, page, text string) {
		_, found := parse(text)
		for _, b := range found {
			names := runner.FindAllString(b.marker, -1)
			switch {
			case strings.HasPrefix(b.marker, "not run: "):
			case strings.HasPrefix(b.marker, "run by ") && len(names) > 0:
				for _, name := range names {
					if !known[name] {
						t.Errorf("%s:%d: there is no test or script %s", page, b.line, name)
					}
				}
			case slices.Contains([]string{"", "sh", "bash", "shell", "text"}, b.language), b.language == "yaml" && b.marker != "":
				t.Errorf("%s:%d: fence this block, with <!-- run by TestName --> or <!-- not run: the reason --> on the line before", page, b.line)
			}
		}
	})
}

// runners returns the names of all Go tests and of the scripts of .ci.
func runners(t *testing.T) map[string]bool {
	known := map[string]bool{}
	test := regexp.MustCompile(`\nfunc (Test\w+)\(`)
	for _, path := range sourceFiles(t) {
		switch {
		case strings.HasPrefix(path, ".ci/"):
			known[path] = true
		case strings.HasSuffix(path, "_test.go"):
			for _, m := range test.FindAllStringSubmatch(readFile(t, path), -1) {
				known[m[1]] = true
			}
		}
	}
	return known
}

// Every file that a page links to is there, and so is the heading that a link names.
func TestLinksOfTheDocs(t *testing.T) {
	link, code := regexp.MustCompile(`\]\(([^)#:]*)(?:#([^)]*))?\)`), regexp.MustCompile("`[^`\n]*`")
	eachPage(t, func(t *testing.T, page, text string) {
		prose, _ := parse(text)
		for _, m := range link.FindAllStringSubmatch(code.ReplaceAllString(prose, ""), -1) {
			target, anchor := page, m[2]
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(page), m[1])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", page, m[1], err)
			} else if anchor != "" && !slices.Contains(anchors(readFile(t, target)), anchor) {
				t.Errorf("%s links to %s#%s, which is no heading there", page, m[1], anchor)
			}
		}
	})
}

var (
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
)

// anchors returns the anchors that GitHub gives the headings of a page.
func anchors(text string) []string {
	prose, _ := parse(text)
	var list []string
	for _, m := range heading.FindAllStringSubmatch(prose, -1) {
		plain := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		anchor := plain
		for n := 1; slices.Contains(list, anchor); n++ {
			anchor = fmt.Sprint(plain, "-", n)
		}
		list = append(list, anchor)
	}
	return list
}

func TestMarkupIsUnderstood(t *testing.T) {
	const page = "# 1. A `run`, [again](x.md)\n<!-- not run: why -->\n```sh\n# no heading\n```\n\n    indented\n\n## Use\n## Use\n"
	if got, want := anchors(page), []string{"1-a-run-again", "use", "use-1"}; !slices.Equal(got, want) {
		t.Errorf("anchors %q, want %q", got, want)
	}
	want := []block{{3, "sh", "not run: why", "# no heading\n"}, {line: 7, body: "    indented"}}
	if _, got := parse(page); !slices.Equal(got, want) {
		t.Errorf("blocks %+v, want %+v", got, want)
	}
}

func TestContentsOfTheDocs(t *testing.T) {
	const contents = "docs/README.md"
	linked := linkedPages(t, contents)
	for _, page := range pages {
		if strings.HasPrefix(page, "docs/") && page != contents && !linked[page] {
			t.Errorf("%s does not link %s", contents, page)
		}
	}
}

// The README leads to the pages that a newcomer needs, and leaves the others to the contents.
func TestReadmeLinksFewPages(t *testing.T) {
	const maxPages = 14
	linked := linkedPages(t, "README.md")
	if len(linked) > maxPages {
		t.Errorf("README.md links %d pages, want at most %d", len(linked), maxPages)
	}
	if !linked["docs/README.md"] {
		t.Error("README.md does not link the contents, docs/README.md")
	}
}

// linkedPages returns the set of the pages to which a page links, by their paths in the repository.
func linkedPages(t *testing.T, page string) map[string]bool {
	prose, _ := parse(readFile(t, page))
	linked := map[string]bool{}
	for _, m := range regexp.MustCompile(`\]\(([^)#:]+\.md)[)#]`).FindAllStringSubmatch(prose, -1) {
		linked[path.Join(path.Dir(page), m[1])] = true
	}
	return linked
}
