package table

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// PorcupineShape reports whether the first object of a text has the fields of
// Porcupine's Operation (github.com/anishathalye/porcupine, porcupine.go), and is
// none of an etcd report, which has them too.
func PorcupineShape(text string) bool {
	r := ingest.NewSource("", strings.TrimPrefix(ingest.AfterSpace(text, 0), "["), &ingest.Options{}).JSONFrom(0)
	es, _ := r.Object() // none if it is no object
	fields := map[string]history.Value{}
	for _, e := range es {
		fields[e.Key] = e.Value
	}
	in := fields["Input"]
	etcd := in.Get("Type") != history.Absent && in.Get("Key") == history.Absent && in.Get("Value") == history.Absent
	return !etcd && !slices.Contains([]history.Value{in, fields["Call"], fields["Output"], fields["Return"]}, history.Absent)
}

// porcupineWay ends the messages about operations whose fields have no names of
// the usual kind.
const porcupineWay = "; map the fields, as in --map process=ClientId,f=Input.Op,key=Input.Key,in=Input.Value,out=Output.Value,invoke=Call,return=Return"

// opNames are what people call the field that says what was done.
var opNames = []string{"op", "operation", "f", "fn", "func", "function", "method", "action", "command", "cmd", "type", "kind"}

// readPorcupine reads Porcupine's []Operation as Go prints it in JSON. Input and
// Output are the user's own types, so their fields are recognized by name.
func readPorcupine(src *tableSource, o *ingest.Options, rep *ingest.Report) (*history.Raw, error) {
	if !PorcupineShape(src.Text) {
		return nil, &history.Error{Path: src.Path, Msg: "the format table needs a mapping: --map process=client,f=op,in=value,invoke=start,return=end"}
	}
	p := &porcupineFields{src: src}
	if err := src.jsonObjects(true, p.see); err != nil {
		return nil, err
	}
	mapping, err := p.mapping()
	if err != nil {
		return nil, err
	}
	rep.Why += ", read with --map " + mapping
	h, err := readMapped(src, mapping, o, rep)
	if err == nil {
		h.Header.Model = evidentModel(h)
	}
	return h, err
}

// porcupineFields is what the operations of a file hold.
type porcupineFields struct {
	src      *tableSource
	in, out  []string      // the fields of Input and Output; of Output, without those that say nothing
	allOut   []string      // all fields of Output
	plainOut bool          // some Output is not a struct
	code     history.Value // the first operation that is neither a string nor mapped
	clients  bool          // some ClientId is not 0
	spans    [][2]int64    // calls and returns, while every ClientId is 0
}

func (p *porcupineFields) see(es []ingest.Entry, _ int) error {
	var span [2]int64
	for _, e := range es {
		switch e.Key {
		case "Input":
			p.in = addFields(p.in, e.Lit(), nil)
			if op := e.Lit().Get(pick(p.in, opNames...)); p.code == history.Absent && op.Kind() != history.KindString && p.src.Ops[string(op)] == "" {
				p.code = op.Value()
			}
		case "Output":
			p.out, p.allOut = addFields(p.out, e.Lit(), saysSuccess), addFields(p.allOut, e.Lit(), nil)
			p.plainOut = p.plainOut || e.Value != history.Null && e.Lit().Kind() != history.KindObject
		case "ClientId":
			p.clients = p.clients || e.Val() != history.Int(0)
		case "Call":
			span[0], _ = e.Whole()
		case "Return":
			span[1], _ = e.Whole()
		}
	}
	if !p.clients {
		p.spans = append(p.spans, span)
	}
	return nil
}

// addFields adds the names of the fields of v to a list, except those to skip.
func addFields(list []string, v history.Literal, skip func(string, history.Value) bool) []string {
	for key, value := range v.Members() {
		cursor := key.Cursor()
		if name, _ := cursor.Name(); !slices.Contains(list, name) && (skip == nil || !skip(name, value.Value())) {
			list = append(list, name)
		}
	}
	return list
}

// saysSuccess reports whether a field of Output only says that all went well.
func saysSuccess(name string, v history.Value) bool {
	switch word := history.WordOf(v); strings.ToLower(name) {
	case "err", "error":
		return word == history.WordBlank || word == history.WordNull || word == history.WordSuccess
	case "unknown", "timeout":
		return word == history.WordNo
	case "ok", "found", "exists":
		return word == history.WordYes
	}
	return false
}

// hasClients reports whether ClientId names processes. Porcupine only draws it, so
// many tests leave it at 0 for all their goroutines.
func (p *porcupineFields) hasClients() bool {
	algo.SortFunc(p.spans, func(a, b [2]int64) int { return slices.Compare(a[:], b[:]) })
	for i := 1; i < len(p.spans) && !p.clients; i++ {
		if p.spans[i][0] < p.spans[i-1][1] {
			return false
		}
	}
	return slices.Contains(p.src.firstNames(), "ClientId")
}

// takeFound returns the flag that says whether Output holds a value, and removes it
// from the values. A flag without a value is itself the result.
func (p *porcupineFields) takeFound() string {
	found := pick(p.allOut, "found", "exists")
	if p.out = slices.DeleteFunc(p.out, func(n string) bool { return n == found }); len(p.out) > 0 {
		return found
	}
	if flag := pick(p.allOut, "found", "exists", "ok"); flag != "" {
		p.out = []string{flag}
	}
	return ""
}

func (p *porcupineFields) mapping() (string, error) {
	f, key := pick(p.in, opNames...), pick(p.in, "key", "k")
	in := slices.DeleteFunc(p.in, func(n string) bool { return n == f || n == key })
	found := p.takeFound()
	switch {
	case f == "":
		return "", p.src.ErrorOn(1, "Porcupine operations: Input has no field such as Op that names the operation (Go marshals only exported fields)%s", porcupineWay)
	case len(in) > 1:
		return "", p.src.ErrorOn(1, "Porcupine operations: Input has several values (%s)%s", strings.Join(in, ", "), porcupineWay)
	case pick(p.out, "err", "error", "unknown", "timeout") != "":
		return "", p.src.ErrorOn(1, "Porcupine operations: Output reports errors (%s)%s, plus outcome=Output.FIELD and its words for ok=, fail= and info=", strings.Join(p.out, ", "), porcupineWay)
	case len(p.out) > 1 || len(p.out) == 1 && p.plainOut:
		return "", p.src.ErrorOn(1, "Porcupine operations: Output has several values (%s)%s, plus found= or outcome= for a flag", strings.Join(p.out, ", "), porcupineWay)
	case p.code != history.Absent:
		return "", p.src.ErrorOn(1, "Porcupine operations: unknown operation %s; map your constants to names, e.g. --map op.0=get,op.1=put", p.code.Text())
	}
	m := "f=Input." + f
	if p.hasClients() {
		m = "process=ClientId," + m
	}
	if key != "" {
		m += ",key=Input." + key
	}
	if len(in) > 0 {
		m += ",in=Input." + in[0]
	}
	if len(p.out) > 0 {
		m += ",out=Output." + p.out[0]
	} else if p.plainOut {
		m += ",out=Output"
	}
	if found != "" {
		m += ",found=Output." + found
	}
	return m + ",invoke=Call,return=Return", nil
}

// evidentModel returns the model that the names of the operations imply, or "".
func evidentModel(h *history.Raw) string {
	switch {
	case hasOnly(h, "get", "put", "set", "append", "delete"):
		return "kv"
	case hasOnly(h, "read", "write"):
		return "register"
	case hasOnly(h, "enqueue", "dequeue", "enq", "deq"):
		return "queue"
	}
	return ""
}

// hasOnly reports whether every operation of h has one of these names.
func hasOnly(h *history.Raw, names ...string) bool {
	return algo.All(algo.Identity(h.Len()), func(i int32) bool { return slices.Contains(names, h.F(int(i))) })
}

func isZero(v history.Value) bool { return v == history.String("") || v == history.Int(0) }

// readZeroValues accounts for Go having no null: a read of a missing key, or a
// removal from an empty collection, returns the zero value. The former makes it
// the default initial value, as in Porcupine's own models. The latter is null
// unless that value was ever added.
func (r *tableReader) readZeroValues(h *history.Raw) {
	added, null, zero := false, false, history.Absent
	for i := range h.Len() {
		added = added || isZero(h.In(i))
		if r.operationNamed(h.F(i)).Kind.Finds() {
			if null = null || h.Out(i) == history.Null; isZero(h.Out(i)) {
				zero = h.Out(i)
			}
		}
	}
	if null || zero == history.Absent {
		return
	}
	for i := range h.Len() {
		switch kind := r.operationNamed(h.F(i)).Kind; {
		case h.Out(i) != zero || !kind.Finds():
		case kind == opname.Read:
			r.rep.Defaults.Initial = zero
		case !added:
			op := h.Op(i)
			op.Out = history.Null
			h.Set(i, &op)
		}
	}
}

// pick finds the name that the list has of those wanted, in any case; "" where it
// has none.
func pick(list []string, wanted ...string) string {
	for _, w := range wanted {
		if i := slices.IndexFunc(list, func(n string) bool { return strings.EqualFold(n, w) }); i >= 0 {
			return list[i]
		}
	}
	return ""
}
