package page

// This file lays out the timeline of annotations, which are the user's own notes, such as "node 2 killed".
// They come from Options.Annotations, usually by way of Porcupine's API. Each becomes a box with its text.
// Time runs from left to right, and each lane, such as a client or a server, has its own rows. The layout is
// computed here in pixels, and the template annotations.html prints it as SVG, so it needs no script.

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// An Annotation is a note about a moment or an interval, such as a crash or a failed assertion.
type Annotation struct {
	Lane       string // whom it concerns, such as a client; annotations with the same Lane are drawn together
	Start, End int64  // on any clock; it is about a moment unless End is greater than Start
	Text       string
	Details    string // shown in the tooltip and in the list
	// TextColor and BackgroundColor are optional CSS colors, such as "#333" or "red".
	TextColor, BackgroundColor string
}

// The measures of the timeline, in pixels. annotations.css depends on the heights.
const (
	characterWidth = 8 // of the monospaced font, rounded up
	textPadding    = 6 // between the edge of a box and its text
	columnGap      = 6 // the least distance between the columns of two times
	rowHeight      = 28
	axisHeight     = 24
	tickDistance   = 180 // the least distance between two labels of the axis
	labelDistance  = 700 // between the repetitions of the text in a long box
)

// maxBoxText is how many bytes of text a box shows. Its tooltip, and the list of annotations below
// the timeline, have the rest.
const maxBoxText = 72

// timeline is what annotations.html draws.
type timeline struct {
	Width, Height int
	Origin        int64 // the first time, from which ticks count
	Rows          []timelineRow
	Ticks         []timelineTick
	Boxes         []annotationBox // in order of time
}

// timelineRow is one row of a lane. A lane has several if its annotations overlap.
type timelineRow struct {
	Lane  string
	First bool // it is the first row of its lane
	Y     int
}

// A timelineTick is a label on the time axis.
type timelineTick struct {
	X    int
	Text string
}

// An annotationBox is an annotation with its place on the timeline.
type annotationBox struct {
	Annotation
	Label       string // the text in the box
	When        string // its time or interval, in words
	X, Y, Width int
}

// LabelOffsets returns the horizontal offsets at which the box shows its text. A long box repeats the
// text, since its left edge may be scrolled out of sight.
func (box annotationBox) LabelOffsets() []int {
	offsets := []int{textPadding}
	for x := labelDistance; x+textWidth(box.Label) < box.Width; x += labelDistance {
		offsets = append(offsets, x)
	}
	return offsets
}

// textWidth estimates the width of a text in a box.
func textWidth(text string) (width int) {
	for _, character := range text {
		width += characterWidth
		if character >= '\u2e80' { // East Asian scripts and emoji are twice as wide
			width += characterWidth
		}
	}
	return width
}

// drawAnnotations returns the section of a page that shows all annotations, or "" if there are none.
func drawAnnotations(annotations []Annotation) (template.HTML, error) {
	if len(annotations) == 0 {
		return "", nil
	}
	t := timeline{Boxes: algo.Map(annotations, newAnnotationBox)}
	algo.SortStableFunc(t.Boxes, func(a, b annotationBox) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End))
	})
	t.placeInTime()
	t.placeInLanes()
	var section strings.Builder
	err := templates().ExecuteTemplate(&section, "annotations.html", t)
	return template.HTML(section.String()), err
}

// newAnnotationBox returns a box that is just wide enough for its text.
func newAnnotationBox(a Annotation) annotationBox {
	a.End = max(a.Start, a.End)
	box := annotationBox{Label: clip(a.Text, maxBoxText), When: fmt.Sprint(a.Start)}
	if a.End > a.Start {
		box.When = fmt.Sprintf("%d to %d", a.Start, a.End)
	}
	box.Width = textWidth(box.Label) + 2*textPadding
	generous := budgets[0] // annotations do not count toward the size of a page, so the loosest limits apply
	a.Lane = generous.Short(a.Lane)
	a.Text = generous.Long(a.Text)
	a.Details = generous.Long(a.Details)
	// The default colors stay the same in dark mode, because a caller who sets only one of the two
	// colors expects dark text on a light box.
	a.TextColor = colorOr(a.TextColor, "#1a1f26")
	a.BackgroundColor = colorOr(a.BackgroundColor, "#dce1e8")
	box.Annotation = a
	return box
}

// plainColor matches the CSS colors that are accepted. It excludes url(),
// with which a color could refer to another document.
var plainColor = lazyregexp.New(`^(#[0-9a-fA-F]{3,8}|[a-zA-Z]+|(rgb|hsl)a?\([0-9 ,.%/]+\))$`)

// colorOr returns color if that is acceptable, and else otherwise.
func colorOr(color, otherwise string) string {
	if plainColor().MatchString(color) {
		return color
	}
	return otherwise
}

// placeInTime sets X and Width of the boxes, the width of the timeline, and its ticks.
//
// The axis keeps the order of times but not their distances: it stretches wherever a box needs room
// for its text. Each distinct time gets a column, from left to right. The column is as wide as the
// widest annotation of that moment, or has no width. The box of an interval reaches from the right
// edge of its start's column to the left edge of its end's column. So an interval that begins when
// another ends does not overlap it.
func (t *timeline) placeInTime() {
	endingAt := map[int64][]*annotationBox{}
	var times []int64
	for i := range t.Boxes {
		box := &t.Boxes[i]
		endingAt[box.End] = append(endingAt[box.End], box)
		times = append(times, box.Start, box.End)
	}
	algo.Sort64(times)
	t.Origin = times[0]
	rightEdge := map[int64]int{} // by time, for the columns that are placed
	for _, time := range slices.Compact(times) {
		// Move the column to the right until every interval that ends here has room for its text.
		left := t.Width + columnGap
		columnWidth := 0
		for _, box := range endingAt[time] {
			if box.Start == time {
				columnWidth = max(columnWidth, box.Width)
			} else {
				left = max(left, rightEdge[box.Start]+box.Width)
			}
		}
		for _, box := range endingAt[time] {
			if box.Start == time {
				box.X = left
			} else {
				box.X = rightEdge[box.Start]
				box.Width = left - box.X
			}
		}
		t.Width = left + columnWidth
		rightEdge[time] = t.Width
		t.addTick(left, time)
	}
	t.Width = max(t.Width+columnGap, t.Ticks[len(t.Ticks)-1].X+tickDistance)
}

// addTick labels a time on the axis, if there is room.
func (t *timeline) addTick(x int, time int64) {
	if len(t.Ticks) > 0 && x < t.Ticks[len(t.Ticks)-1].X+tickDistance {
		return
	}
	text := "+" + phrase.Number(time-t.Origin)
	if time-t.Origin < 0 { // the difference overflowed int64, but it fits uint64
		text = fmt.Sprint("+", uint64(time-t.Origin))
	}
	t.Ticks = append(t.Ticks, timelineTick{X: x, Text: text})
}

// placeInLanes sets Y of the boxes, the rows, and the height of the timeline.
// Each box takes the first row of its lane that has room.
func (t *timeline) placeInLanes() {
	lanes := algo.GroupBy(algo.Identity(len(t.Boxes)), func(i int32) string { return t.Boxes[i].Lane })
	algo.SortFunc(lanes, func(a, b []int32) int { return compareLanes(t.Boxes[a[0]].Lane, t.Boxes[b[0]].Lane) })
	t.Height = axisHeight
	for _, lane := range lanes {
		var filledTo []int // by row of this lane: the right edge of its last box
		for _, i := range lane {
			box := &t.Boxes[i]
			row := slices.IndexFunc(filledTo, func(x int) bool { return x <= box.X })
			if row < 0 {
				row = len(filledTo)
				filledTo = append(filledTo, 0)
				t.Rows = append(t.Rows, timelineRow{Lane: box.Lane, First: row == 0, Y: t.Height + row*rowHeight})
			}
			filledTo[row] = box.X + box.Width
			box.Y = t.Height + row*rowHeight
		}
		t.Height += len(filledTo) * rowHeight
	}
}

// compareLanes sorts names alphabetically, but "Server 2" before "Server 10".
func compareLanes(a, b string) int {
	const digits = "0123456789"
	return cmp.Or(
		cmp.Compare(strings.TrimRight(a, digits), strings.TrimRight(b, digits)),
		cmp.Compare(len(a), len(b)),
		cmp.Compare(a, b),
	)
}
