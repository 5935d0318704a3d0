package httpadapter

// This file reads a reply that is an HTML page: what a person sees of it, and the named fields that a form would send.

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"pinyon/internal/phrase"
)

// page is a parsed HTML document.
type page struct{ root *html.Node }

// parsePage returns nil unless the reply is HTML. Without a Content-Type, its first bytes decide, as in a browser.
func parsePage(r *reply) *page {
	contentType := r.header.Get("Content-Type")
	if contentType == "" {
		contentType = http.DetectContentType(r.body)
	}
	// PHP calls every reply HTML unless it is told otherwise.
	if !strings.Contains(strings.ToLower(contentType), "html") {
		return nil
	}
	if r.hasJSON() || !beginsWithHTML(r.body) {
		return nil
	}
	root, err := html.Parse(bytes.NewReader(bytes.TrimPrefix(r.body, byteOrderMark)))
	if err != nil { // it is nested too deeply, and is then compared as a text
		return nil
	}
	return &page{root}
}

// beginsWithHTML reports whether the first tag without a hyphen in a body is one of HTML. XML has data in attributes, which
// a page hides.
func beginsWithHTML(body []byte) bool {
	for tokens := html.NewTokenizer(bytes.NewReader(body)); ; {
		switch tokens.Next() {
		case html.ErrorToken:
			return false
		case html.DoctypeToken:
			return strings.HasPrefix(strings.ToLower(tokens.Token().Data), "html")
		case html.StartTagToken, html.SelfClosingTagToken:
			// A name with a hyphen may be that of a custom element, such as turbo-frame, or of one in XML.
			if tag := tokens.Token(); !strings.Contains(tag.Data, "-") {
				return tag.DataAtom != 0
			}
		case html.CommentToken:
			if bytes.HasPrefix(tokens.Raw(), []byte("<?xml")) && !bytes.Contains(body, []byte("<html")) {
				return false
			}
		}
	}
}

func attribute(n *html.Node, name string) (value string, exists bool) {
	at := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == name })
	if at < 0 {
		return "", false
	}
	return n.Attr[at].Val, true
}

func attributeOf(n *html.Node, name string) string {
	value, _ := attribute(n, name)
	return value
}

func hasAttribute(n *html.Node, name string) bool {
	_, exists := attribute(n, name)
	return exists
}

// elementsIn yields the elements below n, in the order of the document.
func elementsIn(n *html.Node) iter.Seq[*html.Node] {
	return func(yield func(*html.Node) bool) {
		for below := range n.Descendants() {
			if below.Type == html.ElementNode && !yield(below) {
				return
			}
		}
	}
}

// first returns the first element below n that matches, or nil.
func first(n *html.Node, matches func(*html.Node) bool) *html.Node {
	for element := range elementsIn(n) {
		if matches(element) {
			return element
		}
	}
	return nil
}

func isTag(names ...string) func(*html.Node) bool {
	return func(n *html.Node) bool { return n.Type == html.ElementNode && slices.Contains(names, n.Data) }
}

// fields returns the value of $fields: those of the inputs, text areas, menus and meta tags that have a name. If several
// have one name, the first counts. p may be nil.
func (p *page) fields() map[string]any {
	fields := map[string]any{}
	if p == nil {
		return fields
	}
	for n := range elementsIn(p.root) {
		name := attributeOf(n, "name")
		if _, isTaken := fields[name]; isTaken || name == "" || isChoice(n) && !hasAttribute(n, "checked") {
			continue
		}
		switch n.Data {
		case "meta":
			fields[name] = attributeOf(n, "content")
		case "input":
			fields[name] = attributeOf(n, "value")
		case "textarea":
			fields[name] = rawText(n)
		case "select":
			if option := chosenOption(n); option != nil && hasAttribute(option, "value") {
				fields[name] = attributeOf(option, "value")
			} else if option != nil {
				fields[name] = visibleText(option)
			}
		}
	}
	return fields
}

func inputType(n *html.Node) string { return strings.ToLower(attributeOf(n, "type")) }

// isChoice reports whether an element is a check box or a radio button.
func isChoice(n *html.Node) bool {
	return n.Data == "input" && (inputType(n) == "checkbox" || inputType(n) == "radio")
}

// chosenOption returns the option that a menu shows, or nil if it has none.
func chosenOption(menu *html.Node) *html.Node {
	isSelected := func(n *html.Node) bool { return n.Data == "option" && hasAttribute(n, "selected") }
	return cmp.Or(first(menu, isSelected), first(menu, isTag("option")))
}

func rawText(n *html.Node) (text string) {
	for child := range n.ChildNodes() {
		text += child.Data
	}
	return text
}

// shownBy returns the text that a node shows by itself, and the nodes below it that are shown too.
func shownBy(n *html.Node) (text string, below []*html.Node) {
	switch {
	case n.Type == html.TextNode:
		return n.Data, nil
	case n.Type == html.CommentNode, hasAttribute(n, "hidden"), isTag("script", "style", "template", "noscript", "iframe")(n):
		return "", nil
	case isChoice(n) && hasAttribute(n, "checked"):
		return "[x]", nil
	case isTag("input")(n) && !isChoice(n) && inputType(n) != "hidden" && inputType(n) != "password":
		return attributeOf(n, "value"), nil
	case isTag("select")(n) && chosenOption(n) != nil:
		return "", []*html.Node{chosenOption(n)}
	}
	return "", slices.Collect(n.ChildNodes())
}

// visibleText returns what a person sees of a node, on one line. n may be nil.
func visibleText(n *html.Node) string {
	var words []string
	var visit func(n *html.Node)
	visit = func(n *html.Node) {
		text, below := shownBy(n)
		words = append(words, strings.Fields(text)...)
		for _, child := range below {
			visit(child)
		}
	}
	if n != nil {
		visit(n)
	}
	return strings.Join(words, " ")
}

// mainPart returns the element that has the page's own content, without the menus around it, or else the body.
func (p *page) mainPart() *html.Node {
	isMain := func(n *html.Node) bool { return n.Data == "main" || attributeOf(n, "role") == "main" }
	hasID := func(id string) func(*html.Node) bool {
		return func(n *html.Node) bool { return attributeOf(n, "id") == id }
	}
	return cmp.Or(first(p.root, isMain), first(p.root, hasID("content")), first(p.root, hasID("main")), first(p.root, isTag("body")))
}

// gist returns the title, the first heading and the main part. A menu may name any data, such as the latest project.
func (p *page) gist() string {
	main := visibleText(p.mainPart())
	heading := visibleText(first(p.root, isTag("h1")))
	if strings.Contains(main, heading) {
		heading = ""
	}
	return phrase.JoinNonEmpty(" | ", visibleText(first(p.root, isTag("title"))), heading, main)
}

var isInline = isTag(strings.Fields("a abbr b bdi br button cite code data del em font i img input ins kbd label mark " +
	"option q s select small span strong sub sup textarea time tt u wbr")...)

// comparable makes an object of the visible text, so that one id or time does not make all of it noise. The text of each
// block is a field, which is named by the block's place, such as "#cart p.total". The rows of a table, the items of
// a list and articles are objects in a list, whose order does not count. clean is applied to each text.
func (p *page) comparable(clean func(string) string) map[string]any {
	fields := map[string]any{}
	addBlock(fields, "", p.root, clean)
	return fields
}

// addBlock adds the texts in a block, which has this place, to fields.
func addBlock(fields map[string]any, place string, block *html.Node, clean func(string) string) {
	var words []string
	count := map[string]int{} // of the blocks right below this one, by name
	var visit func(n *html.Node)
	visit = func(n *html.Node) {
		text, below := shownBy(n)
		words = append(words, strings.Fields(text)...)
		switch {
		case below == nil && !isTag("td")(n): // an empty cell still takes up its column
		case n == block || isInline(n) || isTag("html", "head", "body", "tbody")(n):
			for _, child := range below {
				visit(child)
			}
		case isTag("tr", "li", "article")(n):
			item := map[string]any{}
			addBlock(item, "", n, clean)
			// A finding names an item by this field.
			if heading := visibleText(first(n, isTag("h1", "h2", "h3", "h4"))); heading != "" {
				item["title"] = clean(heading)
			}
			appendTo(fields, phrase.JoinNonEmpty(" ", place, n.Data), item)
		default:
			name := nameOfBlock(n)
			count[name]++
			// Blocks with one class, such as cards, are a list, whose order does not count. Columns mean different things.
			isInList := name != n.Data && !isColumn(n)
			if count[name] > 1 && !isInList {
				name += fmt.Sprintf("(%d)", count[name])
			}
			if !strings.HasPrefix(name, "#") {
				name = phrase.JoinNonEmpty(" ", place, name)
			}
			addBlock(fields, name, n, clean)
		}
	}
	visit(block)
	addText(fields, cmp.Or(place, "text"), clean(strings.Join(words, " ")))
}

// isColumn reports whether a block is a cell, or a column of a grid as the usual style sheets name them. That includes
// the cards of a grid: as items of a list, they would share their noise, and an order's number would hide its balance.
func isColumn(n *html.Node) bool {
	hasClass := func(n *html.Node, names ...string) bool {
		return slices.ContainsFunc(strings.Fields(attributeOf(n, "class")), func(class string) bool {
			stem, _, _ := strings.Cut(class, "-")
			return slices.Contains(names, stem)
		})
	}
	return isTag("td", "th", "dd")(n) || hasClass(n, "col", "column", "cell") || hasClass(n.Parent, "row")
}

// nameOfBlock names an element by its id, or else by its tag and its first class. An id or a class with a digit may be
// that of one item, and would differ from round to round.
func nameOfBlock(n *html.Node) string {
	if id := attributeOf(n, "id"); id != "" && !hasDigit(id) {
		return "#" + id
	}
	if classes := slices.DeleteFunc(strings.Fields(attributeOf(n, "class")), hasDigit); len(classes) > 0 {
		return n.Data + "." + classes[0]
	}
	return n.Data
}

// addText adds the text of a block. If it has several words, each that could be a number or an id gets a field of its
// own, which is named after the word before it.
func addText(fields map[string]any, place, text string) {
	words := strings.Fields(text)
	for i, word := range words {
		if len(words) > 1 && mayVary(word) {
			name := "first"
			if i > 0 {
				name = "after " + words[i-1]
			}
			appendTo(fields, place+" "+name, word)
			words[i] = "_"
		}
	}
	if len(words) > 0 {
		appendTo(fields, place, strings.Join(words, " "))
	}
}
