package importers

// This file reads the watches of an etcd robustness report, for the model watch. Such a report is the directory in
// which etcd's own fault tests record what their clients saw. A watch is a subscription to the changes of a key or
// prefix. Each file client-*/watch.json is a sequence of objects {"Request", "Responses"}, one for each watch.
//
// Every watch becomes a process, with one operation "watch" for the request and one operation "events" for each
// response. Only responses have times, so the request takes the time of its first response.
//
// The helpers are in etcdreport.go. A result named why is the text of an error, or "".

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// etcdWatches is the state of readEtcdWatches.
type etcdWatches struct {
	ops *ingest.Intervals
	// src is the file being read.
	src *ingest.Source
	// fallbackTime stands in for the missing time of a response. It is later than every call in the report.
	fallbackTime int64
	// hasIsCreate says that some event in the report has the field IsCreate, so that its absence means false and
	// not unknown.
	hasIsCreate bool
	// watchCount counts the watches of src so far, to name their processes.
	watchCount int
}

// readEtcdWatches adds the watches in the files at paths to x, which holds the other operations of the report.
func readEtcdWatches(x *ingest.Intervals, paths []string, o *Options) error {
	r := etcdWatches{ops: x}
	for i := range x.H.Len() {
		r.fallbackTime = max(r.fallbackTime, x.H.Invoke(i)+1)
	}
	parts := make([]*ingest.Source, len(paths))
	for k, path := range paths {
		var err error
		if parts[k], err = openEtcdPart(path, o); err != nil {
			return err
		}
		r.hasIsCreate = r.hasIsCreate || strings.Contains(parts[k].Text, `"IsCreate"`)
	}
	for _, r.src = range parts {
		r.watchCount = 0
		if err := r.src.Objects(r.watch); err != nil {
			return err
		}
	}
	return nil
}

// watch adds the operations of one watch, given the fields of its object and the object's offset in the file.
func (r *etcdWatches) watch(fields []ingest.Entry, at int) error {
	get := func(name string) history.Value {
		if k := slices.IndexFunc(fields, func(e ingest.Entry) bool { return e.Key == name }); k >= 0 {
			return fields[k].Val()
		}
		return history.Null
	}
	request := get("Request")
	responses, ok := etcdList(get("Responses"))
	if request.Kind() != history.KindObject || !ok {
		return r.src.ErrorAt(at, "a watch of an etcd report needs a Request and a list of Responses")
	}
	// Refuse a request that sets any field but these, since the model would ignore its meaning.
	why := unknownField("watch", request, "Key", "Revision", "WithPrefix", "WithProgressNotify", "WithPrevKV")
	if why = cmp.Or(why, wrongEtcdField(request), wrongEtcdField(get("Responses"))); why != "" {
		return r.src.ErrorAt(at, "%s", why)
	}
	r.watchCount++
	process := history.String(fmt.Sprintf("%s/watch-%d", filepath.Base(filepath.Dir(r.src.Path)), r.watchCount))
	now := int64(0)
	for k, response := range responses {
		time, ok := response.Get("Time").Int64()
		if !ok || time == 0 {
			time = r.fallbackTime
		}
		now = max(now, time)
		if k == 0 {
			in := ingest.Object(
				"key", text(request.Get("Key")),
				"prefix", history.Bool(request.Get("WithPrefix") == history.True),
				"revision", number64(request.Get("Revision")))
			r.ops.Add(process, ingest.RawOp{F: "watch", In: in, Invoke: now, Return: now}, 0)
		}
		out, why := r.response(response)
		if why != "" {
			return r.src.ErrorAt(at, "response %d of this watch: %s", k+1, why)
		}
		r.ops.Add(process, ingest.RawOp{F: "events", Out: out, Invoke: now, Return: now}, 0)
	}
	return nil
}

// etcdList returns the elements of v, and whether v is valid: a list of objects, or omitted, or null.
func etcdList(v history.Value) ([]history.Value, bool) {
	list, ok := v.Elems()
	notObject := func(e history.Value) bool { return e.Kind() != history.KindObject }
	return list, ingest.OrNull(v) == history.Null || ok && !slices.ContainsFunc(list, notObject)
}

// response converts one response to the output of an operation "events", which is a list of changes. A progress
// notification, by which etcd says that all changes up to a revision were sent, becomes a last element with the
// field "bookmark".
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
			return out, "unknown type " + ingest.OrNone(e.Get("Type").Text()) +
				" of an event; expected put-operation or " +
				"delete-operation"
		}
		if r.hasIsCreate {
			fields = append(fields, "create", history.Bool(e.Get("IsCreate") == history.True))
		}
		if prev := e.Get("PrevValue"); prev.Kind() == history.KindObject {
			previous := ingest.Object("revision", number64(prev.Get("ModRevision")),
				"value", etcdValue(prev.Get("Value")))
			fields = append(fields, "prev", previous)
		}
		events[k] = ingest.Object(fields...)
	}
	if v.Get("IsProgressNotify") == history.True {
		events = append(events, ingest.Object("bookmark", number64(v.Get("Revision"))))
	}
	return history.Array(events...), ""
}
