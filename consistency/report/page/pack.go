package page

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"html/template"
	"strconv"

	"pinyon/engine/history"
)

// omitRepeatedTexts clears the text of each step that has the same text as its operation, as most do. The script
// then shows that of the operation.
func (d *data) omitRepeatedTexts() {
	for _, s := range d.Scenes {
		if s.Order == nil {
			continue
		}
		for i := range s.Order.Steps {
			if step := &s.Order.Steps[i]; step.Text == d.Ops[step.At].Text {
				step.Text = ""
			}
		}
	}
}

// asScriptString returns packed data as a string literal in base64. A template would write the same for the bytes
// themselves, but would search all of it for characters to escape, of which base64 has none.
func asScriptString(packed []byte) template.JS {
	return template.JS(`"` + base64.StdEncoding.EncodeToString(packed) + `"`)
}

// packed returns d as compressed JSON. The quickest compression takes a fraction of the usual time, and is enough
// unless the page comes near MaxSize.
func (d *data) packed() ([]byte, error) {
	quick, err := d.compressed(gzip.BestSpeed)
	if err != nil || len(quick) <= MaxSize/2 { // in the page it grows by a third, as base64
		return quick, err
	}
	return d.compressed(gzip.DefaultCompression)
}

// compressed returns d as JSON that gzip has compressed at this level.
func (d *data) compressed(level int) ([]byte, error) {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, level) // only an invalid level is an error
	encoder := json.NewEncoder(z)
	encoder.SetEscapeHTML(false) // the page has the data only in base64
	err := errors.Join(encoder.Encode(d), z.Close())
	return b.Bytes(), err
}

// MarshalJSON writes [from, to]. A script reads 1e999 as Infinity.
func (s span) MarshalJSON() ([]byte, error) {
	b := append(make([]byte, 0, 48), '[') // room for any two numbers, since a page has thousands of spans
	b = strconv.AppendInt(b, s.from, 10)
	if s.to == history.Never {
		return append(b, ",1e999]"...), nil
	}
	b = strconv.AppendInt(append(b, ','), s.to, 10)
	return append(b, ']'), nil
}
