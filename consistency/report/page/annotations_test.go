package page

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestAnnotationsKeepTheirOrderAndDoNotOverlap(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var drawn timeline
	for start := range int64(200) {
		drawn.Boxes = append(drawn.Boxes, newAnnotationBox(Annotation{
			Lane:  []string{"Server 2", "Server 10"}[random.IntN(2)],
			Start: start,
			End:   start + random.Int64N(9) - 3,
			Text:  strings.Repeat("x", random.IntN(30)),
		}))
	}
	drawn.placeInTime()
	drawn.placeInLanes()
	for i, a := range drawn.Boxes {
		if a.Width < len(a.Label)*characterWidth || a.X+a.Width > drawn.Width || a.Y+rowHeight > drawn.Height {
			t.Fatalf("%+v does not fit", a)
		}
		for _, b := range drawn.Boxes[i+1:] {
			if a.X+a.Width > b.X && (a.End < b.Start || a.Y == b.Y) {
				t.Fatalf("%+v overlaps %+v", a, b)
			}
		}
	}
	if first := drawn.Rows[0].Lane; first != "Server 2" {
		t.Errorf("the first lane is %s", first)
	}
}

func TestAnnotationsStayText(t *testing.T) {
	const markup = `"><script>`
	section, err := drawAnnotations([]Annotation{
		{Lane: markup, Text: markup, Details: markup, TextColor: markup, BackgroundColor: "url(other.svg)"},
		{Start: math.MinInt64, End: math.MaxInt64, BackgroundColor: "#FFCDD2"},
	})
	text := string(section)
	if err != nil || strings.Contains(text, "<script") || strings.Contains(text, "url(") {
		t.Errorf("%v: %s", err, text)
	}
	if !strings.Contains(text, `fill="#FFCDD2"`) {
		t.Errorf("the color is missing: %s", text)
	}
}
