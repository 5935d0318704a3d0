package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

func tableFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// eachTable calls test with both versions of each log in testdata/tables.txt, and with the options that read it.
func eachTable(t *testing.T, test func(t *testing.T, path string, o pipeline.Options, want spec.Kind)) {
	text, err := os.ReadFile("testdata/tables.txt")
	if err != nil {
		t.Fatal(err)
	}
	alternatives := regexp.MustCompile(`<<(.*?)//(.*?)>>`)
	flag := regexp.MustCompile(`--(\S+) ('[^']*'|\S+)`)
	for _, section := range strings.Split(string(text), "\n-- ")[1:] {
		lines := strings.SplitN(section, "\n", 3)
		flags := map[string]string{}
		var o pipeline.Options
		for _, m := range flag.FindAllStringSubmatch(lines[1], -1) {
			if flags[m[1]] = strings.Trim(m[2], "'"); m[1] == "allow" {
				o.Allow = append(o.Allow, m[2])
			}
		}
		o.Model, o.Level, o.Parse.Map, o.Parse.Order = flags["model"], flags["level"], flags["map"], flags["order"]
		o.InitUnknown = flags["init"] == "unknown"
		o.Init, _ = history.ParseValue(flags["init"])
		for i, want := range []spec.Kind{spec.Consistent, spec.Violation} {
			t.Run(lines[0]+"/"+want.String(), func(t *testing.T) {
				log := alternatives.ReplaceAllString(strings.TrimSuffix(lines[2], "\n"), fmt.Sprint("$", i+1))
				test(t, tableFile(t, log+"\n"), o, want)
			})
		}
	}
}

func TestMappingsGiveTheRightVerdict(t *testing.T) {
	effort.Slow(t)
	eachTable(t, func(t *testing.T, path string, o pipeline.Options, want spec.Kind) {
		if r, err := pipeline.File(t.Context(), path, o); err != nil || r.Kind != want {
			t.Errorf("got %v, %v; want %v", r.Kind, err, want)
		}
	})
}

// A draft with a hole does not run, and one without never gives the wrong verdict.
func TestUneditedDraftsGiveNoWrongVerdict(t *testing.T) {
	effort.Slow(t)
	drafted := regexp.MustCompile(`\n  pinyon check .* --map ('[^']*'|\S+)\n`)
	right := 0
	eachTable(t, func(t *testing.T, path string, o pipeline.Options, want spec.Kind) {
		o.Parse.Map = regexp.MustCompile(`optional=\w+`).FindString(o.Parse.Map) // without it, there are no rows
		_, err := pipeline.File(t.Context(), path, o)
		if strings.Contains(fmt.Sprint(err), "add --format table") {
			o.Parse.Format = "table"
			_, err = pipeline.File(t.Context(), path, o)
		}
		m := drafted.FindStringSubmatch(fmt.Sprint(err))
		if m == nil {
			t.Fatalf("there is no draft in: %v", err)
		}
		o.Parse.Map = strings.Trim(m[1], "'")
		r, err := pipeline.File(t.Context(), path, o)
		switch {
		case err != nil, r.Kind == spec.Vacuous:
		case strings.Contains(o.Parse.Map, "?"), r.Kind != want:
			t.Errorf("got %v with %s", r.Kind, o.Parse.Map)
		default:
			right++
		}
	})
	if right < 16 {
		t.Errorf("only %d drafts give a verdict as they are", right)
	}
}

func TestAValueUnderTwoVersionsIsRefused(t *testing.T) {
	path := tableFile(t, "s,e,p,op,k,v,expected,version\n1,2,a,put,k,x,,1\n3,4,a,put,k,x,,2\n5,6,a,put,k,y,1,3\n")
	o := pipeline.Options{Model: "kv"}
	o.Parse.Map = "invoke=s,return=e,process=p,f=op,key=k,in=v,out=v,if=expected,version=version"
	if _, err := pipeline.File(t.Context(), path, o); !strings.Contains(fmt.Sprint(err), "which write made the version") {
		t.Error(err)
	}
}

func TestALaterColumnOfOutcomesIsNotCalledMissing(t *testing.T) {
	path := tableFile(t, `{"s":1,"e":2,"op":"put","v":1,"status":"ok","code":200}`+"\n"+`{"s":3,"e":4,"op":"get","v":1}`)
	o := pipeline.Options{Model: "register"}
	o.Parse.Map = "invoke=s,return=e,f=op,in=v,out=v,outcome=status+code"
	d, err := pipeline.DryRun(t.Context(), path, o)
	if text := strings.Join(append(d.Notices, d.Warnings...), "\n"); err != nil || strings.Contains(text, "no row has") {
		t.Errorf("got %v and\n%s", err, text)
	}
}

func TestAnUnmappedConditionEarnsAWarning(t *testing.T) {
	for cell, want := range map[string]bool{"*": true, "": false} {
		path := tableFile(t, "s,e,p,op,k,v,if_none_match\n1,2,a,put,k,x,"+cell+"\n3,4,a,get,k,x,\n")
		o := pipeline.Options{Model: "kv"}
		o.Parse.Map = "invoke=s,return=e,process=p,f=op,key=k,in=v,out=v"
		r, err := fileAllowing(t.Context(), path, o)
		text := pipeline.Explain(&r.Report)
		if err != nil || strings.Contains(text, "if_none_match may hold a condition") != want {
			t.Errorf("with the cell %q: %v\n%s", cell, err, text)
		}
	}
}

func TestAssignmentsForAllOperations(t *testing.T) {
	for last, want := range map[string]spec.Kind{
		"put,k,y,*,412": spec.Consistent, "put,k,y,*,200": spec.Violation,
		"get,j,,,Gone": spec.Consistent, "get,k,,,Gone": spec.Violation,
	} {
		path := tableFile(t, "s,e,p,op,k,v,none,status\n1,2,a,put,k,x,*,200\n3,4,b,"+last+"\n")
		o := pipeline.Options{Model: "kv"}
		o.Parse.Map = "invoke=s,return=e,process=p,f=op,key=k,in.put=v,out.get=v,if-absent=none,outcome=status," +
			"ok=200|412,missing=Gone"
		if r, err := fileAllowing(t.Context(), path, o); err != nil || r.Kind != want {
			t.Errorf("after %s: got %v, %v; want %v", last, r.Kind, err, want)
		}
	}
}

func TestDryRunListsColumnsThatSomeOperationsDrop(t *testing.T) {
	path := tableFile(t, "s,e,p,op,k,v,applied\n1,2,a,setnx,k,x,true\n3,4,a,put,k,y,false\n5,6,a,get,k,y,\n")
	o := pipeline.Options{Model: "kv"}
	o.Parse.Map = "invoke=s,return=e,process=p,f=op,key=k,in.setnx=v,in.put=v,out.get=v,out.setnx=applied"
	d, err := pipeline.DryRun(t.Context(), path, o)
	if err != nil || len(d.Unused) != 1 || !strings.HasPrefix(d.Unused[0].Text, "applied in the rows of put ") {
		t.Errorf("got %+v, %v", d.Unused, err)
	}
}

func TestAFieldCanBeRenamedOrDropped(t *testing.T) {
	path := tableFile(t, `{"pinyon":"history","version":1}
{"process":0,"f":"put","in":{"key":"k","val":"a","$x":2},"out":{"revision":2},"invoke":1,"return":2,"outcome":"ok"}
`)
	for mapping, want := range map[string]string{
		"field.val=value":           `--map 'field.$x='`,
		"field.val=value,field.$x=": "",
		"field.val=value,field.y=":  "no input or output has a field of that name",
	} {
		o := pipeline.Options{Model: "etcd"}
		o.Parse.Map = mapping
		if _, err := fileAllowing(t.Context(), path, o); (err == nil) != (want == "") || err != nil &&
			!strings.Contains(err.Error(), want) {
			t.Errorf("with %s: got %v; want %q", mapping, err, want)
		}
	}
}

func TestADryRunListsAJepsenKeyFieldAsUnused(t *testing.T) {
	path := tableFile(t, "{:process 0, :type :invoke, :f :write, :value 1, :key 7}\n"+
		"{:process 0, :type :ok, :f :write, :value 1, :key 7}\n")
	o := pipeline.Options{Model: "register"}
	o.Parse.Format = "jepsen-edn"
	d, err := pipeline.DryRun(t.Context(), path, o)
	if text := fmt.Sprint(d.Unused); err != nil || !strings.Contains(text, "[key]") {
		t.Errorf("got %v and\n%s", err, text)
	}
}

func TestADraftKeepsTheUsersRules(t *testing.T) {
	path := tableFile(t, "start,end,client,op,key,value\n1,2,a,put,k,x\n3,4,b,get,k,x\n")
	o := pipeline.Options{NilRead: "unknown", Numeric: "equal"}
	const want = " --nil-read unknown --numeric equal "
	if _, err := fileAllowing(t.Context(), path, o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v; want %q", err, want)
	}
}

func TestMappedTablesAreNotMisread(t *testing.T) {
	const plain = "invoke=s,return=e,process=p,f=op,key=k,in=v,out=v"
	const paired = "type=type,pair=id,invoke=t,return=answer.t,process=p,f=op,key=k,in.put=v,out.get=answer.v"
	// The get returns the value of a put whose response has the given type.
	pairs := func(response string) string {
		return "t,type,id,p,op,k,v,st\n1,invoke,1,a,put,k,x,\n2," + response + ",1,a,put,k,x,\n" +
			"3,invoke,2,b,get,k,,\n4,ok,2,b,get,k,x,\n"
	}
	const statuses = "s,e,p,op,k,v,st\n1,2,a,put,k,x,0\n3,4,b,get,k,x,0\n"
	const spaces = "s=1 e=2 p=a op=put k=k v=a b\ns=3 e=4 p=a op=get k=k v=a c\n"
	for _, c := range []struct {
		name, mapping, log string
		violation          bool
		warning, refusal   string
	}{
		{name: "a title like logfmt", mapping: plain, log: "# a=1 b=2 c=3\nd=4 e=5 f=6\n" + statuses},
		{name: "a response that is ok", mapping: paired, log: pairs("ok")},
		{name: "a plain response", mapping: paired, log: pairs("response")},
		{name: "a failed response", mapping: paired, log: pairs("fail"), violation: true},
		{name: "a failure without a status", mapping: paired + ",outcome=answer.st", log: pairs("fail"),
			violation: true},
		{name: "an unknown response", mapping: paired, log: pairs("nope"), refusal: "not a known type of response"},
		{name: "words for an operation", mapping: plain + ",outcome=st,ok=0,fail.put=0", log: statuses, violation: true},
		{name: "words for no operation", mapping: plain + ",outcome=st,ok=0,fail.putt=0", log: statuses,
			warning: "no row has the operation of fail.putt="},
		{name: "a space in logfmt", mapping: plain, log: spaces, warning: "v on line 1 is read only up to"},
		{name: "a mapped word in logfmt", mapping: plain + ",node=word1", log: spaces},
		{name: "an empty cell in logfmt", mapping: plain, log: "s=1 e=2 p=a op=get k=k v=\n", refusal: "add nil="},
		{name: "an empty cell as null", mapping: plain + ",nil=", log: "s=1 e=2 p=a op=get k=k v=\n"},
		{name: "counts that go up in time", mapping: plain, log: "s,e,p,op,k,v\n5,6,a,incr,k,2\n1,2,b,incr,k,1\n",
			warning: "is read as its amount"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := pipeline.Options{Model: "kv"}
			o.Parse.Map = c.mapping
			r, err := fileAllowing(t.Context(), tableFile(t, c.log), o)
			if err != nil || c.refusal != "" {
				if err == nil || c.refusal == "" || !strings.Contains(err.Error(), c.refusal) {
					t.Fatalf("got the error %v; want %q", err, c.refusal)
				}
				return
			}
			text := pipeline.Explain(&r.Report)
			isWarned := strings.Contains(text, "no row has") || strings.Contains(text, "is read ")
			if (r.Kind == spec.Violation) != c.violation || isWarned != (c.warning != "") ||
				!strings.Contains(text, c.warning) {
				t.Errorf("got %v; want the warning %q in\n%s", r.Kind, c.warning, text)
			}
		})
	}
}

func TestADraftAsksAboutTheLastRow(t *testing.T) {
	effort.Slow(t)
	var log strings.Builder
	for i := range 12_000 {
		fmt.Fprintf(&log, `{"start":%d,"end":%d,"op":"put","value":{"%d":1},"status":"ok"}`+"\n", 2*i, 2*i+1, i)
	}
	log.WriteString(`{"start":30000,"end":30001,"op":"put","value":1,"status":"ok","dry_run":true}` + "\n")
	if _, err := pipeline.File(t.Context(), tableFile(t, log.String()), pipeline.Options{}); !strings.Contains(fmt.Sprint(err), "?=dry_run") {
		t.Error(err)
	}
}
