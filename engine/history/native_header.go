package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// nativeVersion is the one version of the native format that there is.
const nativeVersion = 1

const headerForm = `{"pinyon":"history","version":1}`

// headerField is an optional field of the header line, with what reads it and
// what writes it ("" where the header says nothing).
type headerField struct {
	name  string
	read  func(h *Header, v Value) error
	write func(h *Header) string
}

var headerFields = []headerField{
	{"model", readModel, textField("model", func(h *Header) *string { return &h.Model }).write},
	textField("level", func(h *Header) *string { return &h.Level }),
	{"oracle", readOracles, func(h *Header) string {
		if len(h.Oracles) == 1 {
			return String(h.Oracles[0]).Text()
		}
		return listText(h.Oracles)
	}},
	{"initial", func(h *Header, v Value) error { h.Initial = v; return nil },
		func(h *Header) string { return h.Initial.Text() }},
	flagField("initial_unknown", func(h *Header) *bool { return &h.InitialUnknown }),
	textField("nil_read", func(h *Header) *string { return &h.NilRead }, "unknown", "absent"),
	flagField("nil_read_assumed", func(h *Header) *bool { return &h.NilReadAssumed }),
	textField("fail_cas", func(h *Header) *string { return &h.FailCas }, "drop", "observe"),
	textField("answers", func(h *Header) *string { return &h.Answers }),
	textField("applied_answers", func(h *Header) *string { return &h.AppliedAnswers }),
	flagField("literal_keys", func(h *Header) *bool { return &h.LiteralKeys }),
	flagField("lacks_versions", func(h *Header) *bool { return &h.LacksVersions }),
	freeTextField("converted_from", func(h *Header) *string { return &h.ConvertedFrom }),
	flagField("unit_assumed", func(h *Header) *bool { return &h.UnitAssumed }),
	flagField("untimed", func(h *Header) *bool { return &h.Untimed }),
	flagField("order_assumed", func(h *Header) *bool { return &h.OrderAssumed }),
	flagField("split_at_timeouts", func(h *Header) *bool { return &h.SplitAtTimeouts }),
	textField("completions", func(h *Header) *string { return &h.Completions }, "jepsen"),
	{"ties", readTies, func(h *Header) string {
		if !h.HasTies && h.Ties == TiesConcurrent {
			return ""
		}
		return String(h.Ties.String()).Text()
	}},
	{"clock_error", readClockError, clockErrorText},
	{"pending_expires", readPendingExpires, func(h *Header) string { return nonZeroText(max(h.PendingExpires, 0)) }},
	textField("sessions", func(h *Header) *string { return &h.Sessions }, SessionsByClient, SessionsByProcess),
	{"nodes", func(h *Header, v Value) (err error) {
		h.Nodes, err = stringList(v, "a list of strings")
		h.Nodes = algo.Map(h.Nodes, redact.Node)
		return err
	}, func(h *Header) string { return listText(h.Nodes) }},
	{"seed", func(h *Header, v Value) error {
		if k := v.Kind(); !isIntegral(v) && k != KindString {
			return fmt.Errorf("must be an integer or a string, got %s", k)
		}
		h.Seed = withoutSecrets("", v)
		return nil
	}, func(h *Header) string { return h.Seed.Text() }},
	freeTextField("source", func(h *Header) *string { return &h.Source }),
	freeTextField("started", func(h *Header) *string { return &h.Started }),
	{"time_origin", func(h *Header, v Value) error {
		var ok bool
		if h.TimeOrigin, ok = v.Int64(); !ok {
			return fmt.Errorf("must be an int64, got %s", v.Kind())
		}
		return nil
	}, func(h *Header) string { return nonZeroText(h.TimeOrigin) }},
}

// nonZeroText writes a number, or leaves its field out if it is 0.
func nonZeroText(n int64) string {
	if n == 0 {
		return ""
	}
	return Int(n).Text()
}

// flagField is a field that is written only if it is true.
func flagField(name string, at func(*Header) *bool) headerField {
	return headerField{name, func(h *Header, v Value) error {
		var ok bool
		if *at(h), ok = v.Bool(); !ok {
			return fmt.Errorf("must be true or false, got %s", v.Kind())
		}
		return nil
	}, func(h *Header) string {
		if !*at(h) {
			return ""
		}
		return "true"
	}}
}

// textField is a field that holds a string, one of the choices if there are
// any.
func textField(name string, at func(*Header) *string, choices ...string) headerField {
	return headerField{name, func(h *Header, v Value) (err error) {
		*at(h), err = choice(v, choices...)
		return err
	}, func(h *Header) string {
		if *at(h) == "" {
			return ""
		}
		return String(*at(h)).Text()
	}}
}

// freeTextField is a textField that may quote a command or a URL, and so loses its secrets when it is read.
func freeTextField(name string, at func(*Header) *string) headerField {
	field := textField(name, at)
	field.read = func(h *Header, v Value) error {
		text, err := choice(v)
		*at(h) = redact.Recorded(text)
		return err
	}
	return field
}

func choice(v Value, choices ...string) (s string, err error) {
	if s, _ = v.Str(); v.Kind() != KindString {
		err = fmt.Errorf("must be a string, got %s", v.Kind())
	} else if len(choices) > 0 && !slices.Contains(choices, s) {
		err = fmt.Errorf("must be %s, got %q", strings.Join(choices, " or "), s)
	}
	return s, err
}

func stringList(v Value, expected string) ([]string, error) {
	elems, _ := v.Elems()
	if v.Kind() != KindArray {
		return nil, fmt.Errorf("must be %s, got %s", expected, v.Kind())
	}
	var list []string
	for _, e := range elems {
		if e.Kind() != KindString {
			return nil, fmt.Errorf("must be %s, got %s in the list", expected, e.Kind())
		}
		s, _ := e.Str()
		list = append(list, s)
	}
	return list, nil
}

func listText(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return Array(algo.Map(list, String)...).Text()
}

// readModel also accepts several models: a list of PATTERN=MODEL, or an object of
// models by pattern.
func readModel(h *Header, v Value) error {
	members, isObject := v.Members()
	if isObject {
		v = Array(algo.Map(members, func(m Member) Value { return m.Value })...)
	} else if v.Kind() == KindString {
		v = Array(v)
	}
	rules, err := stringList(v, "a string")
	for i := 0; err == nil && i < len(members); i++ {
		pattern, _ := members[i].Key.Str()
		rules[i] = pattern + "=" + rules[i]
	}
	h.Model = strings.Join(rules, ", ")
	return err
}

func readOracles(h *Header, v Value) (err error) {
	if v.Kind() == KindString {
		v = Array(v)
	}
	h.Oracles, err = stringList(v, "a string or a list of strings")
	return err
}

func readTies(h *Header, v Value) error {
	s, err := choice(v, TiesConcurrent.String(), TiesPrecede.String())
	if h.HasTies = true; s == TiesPrecede.String() {
		h.Ties = TiesPrecede
	}
	return err
}

func readClockError(h *Header, v Value) error {
	const expected = "must be a non-negative integer (nanoseconds), or an object with one per node"
	good := func(v Value) (int64, error) {
		n, ok := v.Int64()
		if !ok {
			return 0, fmt.Errorf("%s, got %s", expected, v.Kind())
		}
		if n < 0 || n > MaxTime {
			return 0, fmt.Errorf("%s, got %d", expected, n)
		}
		return n, nil
	}
	ms, byNode := v.Members()
	if !byNode || v.Kind() != KindObject {
		n, err := good(v)
		h.ClockError.All = n
		return err
	}
	h.ClockError.ByNode = map[string]int64{}
	for _, m := range ms {
		n, err := good(m.Value)
		if err != nil {
			return err
		}
		node, _ := m.Key.Str()
		h.ClockError.ByNode[node] = n
	}
	h.ClockError.hideSecrets()
	return nil
}

func readPendingExpires(h *Header, v Value) error {
	n, ok := v.Int64()
	if !ok || n < 0 {
		return fmt.Errorf("must be a non-negative integer (nanoseconds), got %s", v.Text())
	}
	h.PendingExpires = n
	return nil
}

func clockErrorText(h *Header) string {
	c := h.ClockError
	if c.ByNode == nil {
		return nonZeroText(c.All)
	}
	member := func(node string) string { return String(node).Text() + ":" + Int(c.ByNode[node]).Text() }
	return "{" + phrase.Join(algo.SortedKeys(c.ByNode), ",", member) + "}"
}

// readHeader reads the header line. The version comes first: a later version
// may have fields that this one does not know.
func readHeader(line string, h *Header) error {
	ms, next, err := parseRawMembers(line, skipSpace(line, 0), 0)
	if err = cmp.Or(err, atEnd(line, next)); err != nil {
		return err
	}
	byName := map[string]rawMember{}
	for _, m := range ms {
		byName[m.name] = m
	}
	switch m, ok := byName["pinyon"]; {
	case !ok:
		return syntax(0, "the header line is missing; the first line must be %s, plus optional fields", headerForm)
	case m.value != String("history"):
		return syntax(m.valueAt, `"pinyon" must be "history", got %s; not a history file`, m.value.Text())
	}
	switch m, ok := byName["version"]; {
	case !ok:
		return syntax(0, `the field "version" is missing from the header; it must be %d`, nativeVersion)
	case m.value != Int(nativeVersion):
		return syntax(m.valueAt, "the version must be %d, got %s (unsupported)", nativeVersion, m.value.Text())
	}
	for _, m := range ms {
		if m.name == "pinyon" || m.name == "version" {
			continue
		}
		i := slices.IndexFunc(headerFields, func(f headerField) bool { return f.name == m.name })
		if i < 0 {
			names := append([]string{"pinyon", "version"}, algo.Map(headerFields, func(f headerField) string { return f.name })...)
			return syntax(m.nameAt, "unknown field %q in the header; %s", m.name, suggest(m.name, names))
		}
		if err := headerFields[i].read(h, m.value); err != nil {
			return syntax(m.valueAt, "%q %v", m.name, err)
		}
	}
	return nil
}

// appendHeader appends the header line of h.
func appendHeader(b []byte, h *Header) []byte {
	b = append(b, headerForm[:len(headerForm)-1]...)
	for _, f := range headerFields {
		b = appendField(b, f.name, f.write(h))
	}
	return append(b, "}\n"...)
}

// appendField appends a member to an object that has one already; an empty
// text leaves it out.
func appendField(b []byte, name, text string) []byte {
	if text == "" {
		return b
	}
	return append(append(append(append(b, `,"`...), name...), `":`...), text...)
}

// atEnd refuses anything but white space from at on.
func atEnd(s string, at int) error {
	if at = skipSpace(s, at); at < len(s) {
		return syntax(at, "unexpected %s after the object; each line holds one object", near(s, at))
	}
	return nil
}
