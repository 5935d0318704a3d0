package page

// This file packs the data of a page (data.go) as compressed JSON. A page has thousands of operations, edges and
// steps, and encoding them by reflection would take a fifth of its time. So these three types are written by hand, as
// their struct tags say. A test compares the result with that of encoding/json, and fails if a field is missing here.

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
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

// compressed returns d as JSON that gzip has compressed at this level. The long lists are encoded piece by piece,
// because growing a buffer for their megabytes takes as long as encoding them.
func (d *data) compressed(level int) ([]byte, error) {
	rest := *d
	rest.Ops = nil
	rest.Edges = nil
	rest.Scenes = nil
	otherFields, err := json.Marshal(&rest)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	z, err := gzip.NewWriterLevel(&b, level)
	if err != nil {
		return nil, err
	}
	// Writes to z cannot fail, since those to b cannot.
	z.Write([]byte("{"))
	writeListField(z, "ops", len(d.Ops), func(b []byte, i int) []byte { return d.Ops[i].appendJSON(b) })
	writeListField(z, "edges", len(d.Edges), func(b []byte, i int) []byte { return d.Edges[i].appendJSON(b) })
	z.Write([]byte(`"scenes":[`))
	for i, s := range d.Scenes {
		if i > 0 {
			z.Write([]byte(","))
		}
		if err := writeScene(z, s); err != nil {
			return nil, err
		}
	}
	z.Write([]byte("],"))
	z.Write(otherFields[1:]) // without its opening brace
	err = z.Close()
	return b.Bytes(), err
}

// writeScene writes s as a JSON object.
func writeScene(z *gzip.Writer, s scene) error {
	z.Write([]byte("{"))
	if s.Order != nil {
		order := *s.Order
		order.Steps = nil
		otherFields, err := json.Marshal(&order)
		if err != nil {
			return err
		}
		steps := s.Order.Steps
		z.Write([]byte(`"order":{`))
		writeListField(z, "steps", len(steps), func(b []byte, i int) []byte { return steps[i].appendJSON(b) })
		z.Write(append(otherFields[1:], ','))
	}
	s.Order = nil
	otherFields, err := json.Marshal(&s)
	if err != nil {
		return err
	}
	z.Write(otherFields[1:])
	return nil
}

// writeListField writes the field "name":[...] of a JSON object, and a comma. The list has n elements, and
// appendElement appends one of them to a buffer.
func writeListField(z *gzip.Writer, name string, n int, appendElement func(b []byte, i int) []byte) {
	const pieceSize = 16 << 10
	b := append(make([]byte, 0, pieceSize+pieceSize/4), `"`+name+`":[`...)
	for i := range n {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendElement(b, i)
		if len(b) >= pieceSize {
			z.Write(b)
			b = b[:0]
		}
	}
	z.Write(append(b, "],"...))
}

func (o *op) appendJSON(b []byte) []byte {
	// These two are strings, because a script would round large numbers.
	b = append(appendNumber(b, `{"id":"`, o.ID), '"')
	if o.Index != nil {
		b = append(appendNumber(b, `,"index":"`, *o.Index), '"')
	}
	b = appendOptionalString(b, `,"file":`, o.File)
	b = appendOptionalNumber(b, `,"line":`, int64(o.Line))
	b = appendString(b, `,"process":`, o.Process)
	b = appendString(b, `,"node":`, o.Node)
	b = appendString(b, `,"key":`, o.Key)
	b = appendString(b, `,"text":`, o.Text)
	b = appendString(b, `,"outcome":`, o.Outcome)
	b = appendOptionalString(b, `,"error":`, o.Error)
	if len(o.Hints) > 0 {
		b = appendString(b, `,"hints":[`, o.Hints[0])
		for _, hint := range o.Hints[1:] {
			b = appendString(b, ",", hint)
		}
		b = append(b, ']')
	}
	b = o.Time.appendJSON(append(b, `,"time":`...))
	b = o.Order.appendJSON(append(b, `,"order":`...))
	b = appendOptionalNumber(b, `,"behind":`, int64(o.Behind))
	b = appendOptionalNumber(b, `,"late":`, o.Late)
	b = appendOptionalNumber(b, `,"skipped":`, int64(o.Skipped))
	b = appendOptionalNumber(b, `,"place":`, int64(o.Place))
	if o.Point != nil {
		b = o.Point.appendJSON(append(b, `,"point":`...))
	}
	return append(b, '}')
}

func (p *point) appendJSON(b []byte) []byte {
	b = append(b, '{')
	if p.Time != nil {
		b = strconv.AppendFloat(append(b, `"time":`...), *p.Time, 'f', -1, 64)
	}
	if p.Time != nil && p.Order != nil {
		b = append(b, ',')
	}
	if p.Order != nil {
		b = strconv.AppendFloat(append(b, `"order":`...), *p.Order, 'f', -1, 64)
	}
	return append(b, '}')
}

func (e *opEdge) appendJSON(b []byte) []byte {
	b = appendNumber(b, `{"from":`, int64(e.From))
	b = appendNumber(b, `,"to":`, int64(e.To))
	b = appendString(b, `,"source":`, string(e.Source))
	b = appendOptionalString(b, `,"why":`, e.Why)
	return append(b, '}')
}

func (s *step) appendJSON(b []byte) []byte {
	b = appendNumber(b, `{"at":`, int64(s.At))
	b = appendOptionalString(b, `,"text":`, s.Text)
	b = appendString(b, `,"state":`, s.State)
	if s.Pending {
		b = append(b, `,"pending":true`...)
	}
	if s.Refused {
		b = append(b, `,"refused":true`...)
	}
	return append(b, '}')
}

// MarshalJSON implements json.Marshaler.
func (s span) MarshalJSON() ([]byte, error) { return s.appendJSON(nil), nil }

// appendJSON appends [from, to]. A script reads 1e999 as Infinity.
func (s span) appendJSON(b []byte) []byte {
	b = appendNumber(b, "[", s.from)
	if s.to == history.Never {
		return append(b, ",1e999]"...)
	}
	return append(appendNumber(b, ",", s.to), ']')
}

// appendNumber appends prefix as it is, and then n.
func appendNumber(b []byte, prefix string, n int64) []byte {
	return strconv.AppendInt(append(b, prefix...), n, 10)
}

// appendString appends prefix as it is, and then s as a JSON string. Nothing is escaped for HTML's sake, because the
// page has the data only in base64.
func appendString(b []byte, prefix, s string) []byte {
	b = append(b, prefix...)
	start := len(b)
	b = append(b, '"')
	copied := 0 // s[:copied] is in b
	for i := range len(s) {
		switch c := s[i]; {
		case c < ' ' || c > '~':
			encoded, _ := json.Marshal(s) // a string can always be encoded
			return append(b[:start], encoded...)
		case c == '"' || c == '\\':
			b = append(append(b, s[copied:i]...), '\\')
			copied = i
		}
	}
	b = append(b, s[copied:]...)
	return append(b, '"')
}

func appendOptionalNumber(b []byte, prefix string, n int64) []byte {
	if n == 0 {
		return b
	}
	return appendNumber(b, prefix, n)
}

func appendOptionalString(b []byte, prefix, s string) []byte {
	if s == "" {
		return b
	}
	return appendString(b, prefix, s)
}
