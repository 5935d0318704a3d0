package importers

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// etcdWatches reads the client-*/watch.json of a report, each a run of objects
// {"Request", "Responses"}, for the model watch. Every watch becomes a process with
// one operation "watch" and an operation "events" for each response. Only responses
// have times.
type etcdWatches struct {
	x   *intervals
	src *source
	// end stands in for a missing time: no write is later.
	end int64
	// creates: the report has IsCreate, so its absence means false.
	creates bool
	n       int // watches of src so far
}

func readEtcdWatches(x *intervals, paths []string, o *Options) error {
	r := etcdWatches{x: x}
	for i := range x.h.Len() {
		r.end = max(r.end, x.h.Invoke(i)+1)
	}
	parts := make([]*source, len(paths))
	for k, path := range paths {
		var err error
		if parts[k], err = openEtcdPart(path, o); err != nil {
			return err
		}
		r.creates = r.creates || strings.Contains(parts[k].text, `"IsCreate"`)
	}
	for _, r.src = range parts {
		r.n = 0
		if err := r.src.objects(r.watch); err != nil {
			return err
		}
	}
	return nil
}

func (r *etcdWatches) watch(es []entry, at int) error {
	get := func(name string) history.Value {
		if k := slices.IndexFunc(es, func(e entry) bool { return e.key == name }); k >= 0 {
			return es[k].val()
		}
		return history.Null
	}
	request := get("Request")
	responses, ok := etcdList(get("Responses"))
	if request.Kind() != history.KindObject || !ok {
		return r.src.errorAt(at, "a watch of an etcd report needs a Request and a list of Responses")
	}
	if why := unknownField("watch", request, "Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV"); why != "" {
		return r.src.errorAt(at, "%s", why)
	}
	r.n++
	process := history.String(fmt.Sprintf("%s/watch-%d", filepath.Base(filepath.Dir(r.src.path)), r.n))
	now := int64(0)
	for k, response := range responses {
		time, ok := response.Get("Time").Int64()
		if !ok || time == 0 {
			time = r.end
		}
		if now = max(now, time); k == 0 {
			in := object("key", text(request.Get("Key")), "prefix", history.Bool(request.Get("WithPrefix") == history.True), "revision", number64(request.Get("Revision")))
			r.x.add(process, rawOp{F: "watch", In: in, Invoke: now, Return: now}, 0)
		}
		out, why := r.response(response)
		if why != "" {
			return r.src.errorAt(at, "response %d of this watch: %s", k+1, why)
		}
		r.x.add(process, rawOp{F: "events", Out: out, Invoke: now, Return: now}, 0)
	}
	return nil
}

// etcdList returns the elements of a list of objects, which may be left out.
func etcdList(v history.Value) ([]history.Value, bool) {
	list, ok := v.Elems()
	return list, orNull(v) == history.Null || ok && !slices.ContainsFunc(list, func(e history.Value) bool { return e.Kind() != history.KindObject })
}

func (r *etcdWatches) response(v history.Value) (out history.Value, why string) {
	events, ok := etcdList(v.Get("Events"))
	if !ok {
		return out, "Events must be a list of objects"
	}
	for k, e := range events {
		fields := []any{"revision", e.Get("Revision"), "key", text(e.Get("Key"))}
		switch kind, _ := e.Get("Type").Str(); {
		case e.Get("Revision").Kind() != history.KindInt:
			return out, "an event needs a Revision"
		case kind == "put-operation":
			fields = append(fields, "value", etcdValue(e.Get("Value")))
		case kind == "delete-operation":
			fields = append(fields, "type", history.String("delete"))
		default:
			return out, "unknown type " + orNone(e.Get("Type").Text()) + " of an event; expected put-operation or delete-operation"
		}
		if r.creates {
			fields = append(fields, "create", history.Bool(e.Get("IsCreate") == history.True))
		}
		if prev := e.Get("PrevValue"); prev.Kind() == history.KindObject {
			fields = append(fields, "prev", object("revision", number64(prev.Get("ModRevision")), "value", etcdValue(prev.Get("Value"))))
		}
		events[k] = object(fields...)
	}
	if v.Get("IsProgressNotify") == history.True {
		events = append(events, object("bookmark", number64(v.Get("Revision"))))
	}
	return history.Array(events...), ""
}
