package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon"
)

func TestFlagsMustNameWhatTheFileHas(t *testing.T) {
	const (
		mapping = "f=op,in=value,invoke=start,return=end,"
		table   = "op,value,start,end,note\nput,1,1,2,\n"
		objects = `{"op":"put","value":1,"start":1,"end":2}` + "\n" +
			`{"op":"put","value":2,"start":3,"end":4,"trace":{"id":7}}` + "\n"
		events = "{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n"
	)
	for _, c := range []struct {
		log     string
		options pinyon.Options
		refusal string
	}{
		{table, pinyon.Options{Map: mapping + "unused=note"}, ""},
		{table, pinyon.Options{Map: mapping + "unused=note|nots"}, `"nots" of unused=; did you mean "note"`},
		{table, pinyon.Options{Map: "unused=nots"}, `"nots" of unused=`},
		{objects, pinyon.Options{Map: mapping + "unused=trace.id"}, ""},
		{objects, pinyon.Options{Map: mapping + "unused=trace.span"}, `"trace.span" of unused=`},
		{events, pinyon.Options{Map: "unused=node"}, ""},
		{events, pinyon.Options{Map: "pending=-1"}, "apply only to a table"},
		{events, pinyon.Options{Keyed: "field:tenant"}, `no operation has a field "tenant"`},
		{events, pinyon.Options{Keyed: "field:"}, "expected one of auto, yes, no, field, field:NAME"},
		{events, pinyon.Options{Keyed: "field"}, `no operation has a field "key"`},
		{table, pinyon.Options{Map: mapping + "unused=note", Keyed: "field"}, `no operation has a field "key"`},
	} {
		path := filepath.Join(t.TempDir(), "log")
		if err := os.WriteFile(path, []byte(c.log), 0o600); err != nil {
			t.Fatal(err)
		}
		c.options.Model = "register"
		_, err := pinyon.CheckFile(t.Context(), path, c.options)
		if (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("--map %q --keyed %q: got %v; want %q", c.options.Map, c.options.Keyed, err, c.refusal)
		}
	}
}
