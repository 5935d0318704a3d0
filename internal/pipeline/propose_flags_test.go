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
	"pinyon/internal/pipeline/internal/propose"
	"pinyon/internal/testkit/effort"
)

func tableFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// proposedOptions returns the flags that the error for a file proposes, and the whole message.
func proposedOptions(t *testing.T, path string) (o pipeline.Options, message string) {
	_, err := pipeline.File(t.Context(), path, pipeline.Options{})
	if err == nil {
		t.Fatal("a guess was applied without the user")
	}
	flag := func(name string) string {
		m := regexp.MustCompile(`\n  pinyon check.*? --` + name + ` ('[^']*'|\S+)`).FindStringSubmatch(err.Error())
		if m == nil {
			return ""
		}
		return strings.Trim(m[1], "'")
	}
	o = pipeline.Options{Model: flag("model"), Level: flag("level")}
	o.Parse.Map = flag("map")
	o.InitUnknown = flag("init") == "unknown"
	o.Init, _ = history.ParseValue(flag("init"))
	return o, err.Error()
}

// proposalCase is a log that is correct with good in place of @, and has a violation with bad.
type proposalCase struct{ name, good, bad, log string }

func TestProposedFlagsGiveTheRightVerdict(t *testing.T) {
	checkProposals(t, []proposalCase{
		{"replies with errors among them", "7", "12", `begin_ms,end_ms,client,cmd,key,arg,reply
1,2,a,INCRBY,n,2,(integer) 2
3,4,a,INCRBY,n,5,Timeout reading from socket
5,6,b,INCRBY,n,10,READONLY replica
7,8,b,GET,n,,@
`},
		{"a condition on a version", "412", "200", `t0,t1,worker,method,object,body,if_match,etag,status
1,2,a,PUT,k,x,,e1,200
3,4,a,PUT,k,y,e1,e2,200
5,6,b,PUT,k,z,e1,,@
`},
		{"a write only if absent", "412", "201", `t0,t1,worker,method,object,body,If-None-Match,status
1,2,a,PUT,k,x,*,201
3,4,b,PUT,k,y,*,@
`},
		{"a field named action, and an error without a status", "b", "c", `{"start":1,"end":2,"thread":1,"action":"Set","req":{"key":"k","value":"a"},"status":200}
{"start":3,"end":4,"thread":1,"action":"Set","req":{"key":"k","value":"b"},"error":"no answer"}
{"start":5,"end":6,"thread":2,"action":"Get","req":{"key":"k"},"status":200,"result":"a"}
{"start":7,"end":8,"thread":2,"action":"Get","req":{"key":"k"},"status":200,"result":"@"}
`},
		{"a store's own word for a missing key", "other", "k", `start,end,thread,op,key,value,status
1,2,a,upsert,k,x,SUCCESS
3,4,b,get,k,x,SUCCESS
5,6,b,get,@,,DocumentNotFound
`},
		{"a queue that is found empty", "receive,q,m,OK", "receive,q,,OK", `start,end,client,op,queue,body,status
1,2,a,send,q,m,OK
3,4,b,@
5,6,b,receive,q,,OK
`},
	})
}

func TestProposalsForLogsOfHTTP(t *testing.T) {
	checkProposals(t, []proposalCase{
		{"no HTTP response", "0", "200", `start,end,client,method,key,value,status
1,2,a,PUT,k,x,200
3,4,a,PUT,k,y,@
5,6,b,GET,k,x,200
`},
		{"a status of 0 for a success", "y", "x", `start,end,client,method,key,value,status
1,2,a,PUT,k,x,0
3,4,a,PUT,k,y,0
5,6,b,GET,k,@,0
`},
		{"curl", "000", "200", `start,client,method,key,value,http_code,time_connect,time_total
1798797600,1,PUT,k,x,200,0.001,0.004123
1798797603,1,PUT,k,y,@,0.001,0.304123
1798797607,2,GET,k,x,200,0.001,0.004123
`},
		{"nginx", "y", "x", `time,client,method,key,value,status,request_time,upstream_response_time
2027-01-01T10:00:00Z,1,PUT,k,x,200,0.004,0.003
2027-01-01T10:00:02Z,2,GET,k,y,200,0.002,0.001
2027-01-01T10:00:03Z,1,PUT,k,y,200,0.040,0.039
2027-01-01T10:00:07Z,2,GET,k,@,200,0.002,0.001
`},
		{"k6", "x", "y", `metric_name,timestamp,metric_value,method,status,key,vu,value
http_req_duration,1798797600,4.120000,PUT,200,a,1,x
http_req_duration,1798797603,3.520000,PUT,200,b,1,y
http_req_duration,1798797606,70.310000,PUT,0,a,1,z
http_req_duration,1798797609,2.120000,GET,200,a,2,@
`},
		{"JMeter", "y", "x", `timeStamp,elapsed,label,responseCode,threadName,success,Latency,key,value
1798797600003,9,put,200,users 1-1,true,2,k,x
1798797600014,41,put,200,users 1-1,true,2,k,y
1798797600022,44,get,200,users 1-2,true,3,k,x
1798797600171,45,get,200,users 1-2,true,2,k,@
`},
		{"a part of the call beside the whole", "y", "x", `start_ms,latency_ms,total_ms,client,op,key,value
3,2,9,a,put,k,x
14,2,41,a,put,k,y
22,3,7,b,get,k,x
71,2,4,b,get,k,@
`},
	})
}

func checkProposals(t *testing.T, cases []proposalCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			for cell, want := range map[string]spec.Kind{c.good: spec.Consistent, c.bad: spec.Violation} {
				path := tableFile(t, strings.Replace(c.log, "@", cell, 1))
				o, message := proposedOptions(t, path)
				if r, err := fileAllowing(t.Context(), path, o); err != nil || r.Kind != want {
					t.Errorf("with %s: got %v, %v; want %v after\n%s", cell, r.Kind, err, want, message)
				}
			}
		})
	}
}

func TestNoProposalLeavesOutWhatItCannotCheck(t *testing.T) {
	for want, log := range map[string]string{
		"what condition means for put": "start,end,client,op,key,value,condition\n" +
			"1,2,a,put,k,x,size < 3\n",
		"which write made the version": "start,end,client,op,key,value,expected_version,version\n" +
			"1,2,a,put,k,x,,1\n3,4,a,put,k,x,,2\n5,6,a,put,k,y,1,3\n",
		"each client makes one call at a time": "start,took_ms,client,op,key,value\n" +
			"10:00:01,2,a,put,k,x\n10:00:01,3,a,put,k,y\n10:00:01,2,a,get,k,x\n",
		"the length of the whole call": "start_ms,latency_ms,elapsed_ms,op,key,value\n" +
			"11,2,13,put,k,x\n15,2,17,put,k,y\n19,2,21,get,k,x\n",
		"only a SELECT": "start,end,client,sql,result\n1,2,a,SELECT v FROM t WHERE id = 1 OR id = " +
			"2,5\n",
		"what stuck means for " +
			"put": "start,end,client,op,key,value,stuck\n1,2,a,put,k,x,true\n3,4,a,put,k,y,false\n",
		"what 2 on line 2 says":         "start,end,client,op,key,value,reply\n1,2,a,sadd,k,x,2\n",
		"may be several values":         "start,end,client,op,key,value\n1,2,a,rpush,k,x y\n3,4,a,lpop,k,x\n",
		"no two columns hold the times": "ts,ret,client,op,key,value\n1800000000,2,a,write,k,x\n",
		// With either reading of the error the file can be read, but only one passes.
		"Either it may have taken effect (info.put=E42 in --map), or it had no " +
			"effect": "start,end,client,op,key,value,error\n" +
			"1,2,a,put,k,x,E42\n3,4,b,get,k,x,\n",
		"what version means for put": "start,end,client,op,key,value,version\n" +
			"1,2,a,put,k,x,7\n3,4,b,put,k,y,6\n",
		"what consistency means": "start,end,client,op,key,value,consistency\n1,2,a,put,k,x,ALL\n" +
			"3,4,b,get,k,x,ONE\n5,6,b,get,k,,ONE\n",
		"what reply means for rpush": "start,end,client,op,key,value,reply\n1,2,a,rpush,k,x,1\n3,4,a,rpush,k,y,1\n",
		"some stores stop there":     "start,end,client,op,key,amount,result\n1,2,a,incr,k,1,1\n3,4,a,decr,k,5,0\n",
		"the operation frobnicate":   "start,end,client,op,key,value\n1,2,a,put,k,x\n3,4,a,frobnicate,k,x\n",
	} {
		if o, message := proposedOptions(t, tableFile(t, log)); o.Parse.Map != "" || !strings.Contains(message, want) {
			t.Errorf("want no command, and %q in\n%s", want, message)
		}
	}
}

// Each log is correct, but has a violation if one of its columns or clauses is left out.
func TestNoProposalDropsWhatExplainsAViolation(t *testing.T) {
	for _, c := range [][2]string{
		{"Is user a part of the key?", "op,user,key,value\n1,2,a,put,u,k,x\n3,4,b,put,v,k,y\n5,6,b,get,u,k,x"},
		{"what qty means", "op,key,qty,result\n1,2,a,incr,k,5,5\n3,4,a,incr,k,5,10"},
		{"changes says no but matched says yes", "op,key,value,matched,changes\n1,2,a,put,k,x,,\n3,4,a,replace,k,x,1,0"},
		{"what attempts means", "op,key,result,attempts\n1,2,a,incr,k,1,1\n3,4,a,incr,k,3,2"},
		{"what attempts means", "op,key,result,attempts\n1,2,a,incr,k,1,0\n3,4,a,incr,k,3,1"},
		{"what mode means", "op,lock,mode,status\n1,2,a,lock,l,shared,OK\n3,4,b,lock,l,shared,OK"},
		{"what at_revision means", "op,key,value,at_revision\n1,2,a,put,k,x,\n3,4,a,put,k,y,\n5,6,a,get,k,x,2"},
		{"what dry_run means", "op,key,value,dry_run\n1,2,a,put,k,x,\n3,4,a,delete,k,,true\n5,6,a,delete,k,,true\n" +
			"7,8,a,get,k,x,"},
		{"what requeue means", "op,body,tag,requeue\n1,2,a,send,x,,\n3,4,a,send,y,,\n5,6,b,receive,x,7,\n" +
			"7,8,b,nack,,7,false\n9,10,b,receive,y,8,\n11,12,b,nack,,8,false\n13,14,b,receive,,,"},
		{"tests one column twice", "sql,result\n1,2,a,UPDATE t SET v = 5 WHERE id = 2,UPDATE 1\n" +
			"3,4,a,SELECT v FROM t WHERE id = 1 AND id = 2,"},
	} {
		o, message := proposedOptions(t, tableFile(t, "start,end,client,"+c[1]+"\n"))
		if o.Parse.Map != "" || !strings.Contains(message, c[0]) {
			t.Errorf("want no command, and %q in\n%s", c[0], message)
		}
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

// Proposals no longer use these assignments, but mappings that users have saved do.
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

func TestAJepsenKeyFieldEarnsAWarning(t *testing.T) {
	path := tableFile(t, "{:process 0, :type :invoke, :f :write, :value 1, :key 7}\n"+
		"{:process 0, :type :ok, :f :write, :value 1, :key 7}\n")
	o := pipeline.Options{Model: "register"}
	o.Parse.Format = "jepsen-edn"
	d, err := pipeline.DryRun(t.Context(), path, o)
	if text := strings.Join(append(d.Notices, d.Warnings...), "\n"); err != nil ||
		!strings.Contains(text, "has the field :key") {
		t.Errorf("got %v and\n%s", err, text)
	}
}

func TestAProposalKeepsTheUsersRules(t *testing.T) {
	path := tableFile(t, "start,end,client,op,key,value\n1,2,a,put,k,x\n3,4,b,get,k,x\n")
	o := pipeline.Options{NilRead: "unknown", Numeric: "equal"}
	const want = " --nil-read unknown --numeric equal "
	if _, err := fileAllowing(t.Context(), path, o); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v; want %q", err, want)
	}
	if trial := pipeline.AdoptOptions(&propose.Draft{}, o); trial.NilRead != o.NilRead || trial.Numeric != o.Numeric {
		t.Errorf("a draft is tried with --nil-read %q and --numeric %q", trial.NilRead, trial.Numeric)
	}
}

func TestAProposalNamesTheTypeOfResponses(t *testing.T) {
	path := tableFile(t, "time,dir,id,client,op,key,value\n1,send,1,a,put,k,x\n2,recv,1,a,put,k,\n"+
		"3,send,2,a,get,k,\n4,recv,2,a,get,k,x\n")
	o, message := proposedOptions(t, path)
	if r, err := fileAllowing(t.Context(), path, o); err != nil || r.Kind != spec.Consistent {
		t.Errorf("got %v, %v after\n%s", r.Kind, err, message)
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

func TestAProposalAsksAboutARetryBeyondItsSample(t *testing.T) {
	effort.Slow(t)
	log := "start,end,client,op,key,value,request_id\n"
	for i := range 1100 {
		log += fmt.Sprintf("%d,%d,a,put,k,v%d,r%[3]d\n", 2*i, 2*i+1, i)
	}
	const read = "3002,3003,a,get,k,v1099,last\n"
	for rows, want := range map[string]string{
		read:                                     "Assumed: no (unused=request_id",
		"3000,3001,a,put,k,v1050,r1050\n" + read: "or yes (request=request_id",
	} {
		if _, message := proposedOptions(t, tableFile(t, log+rows)); !strings.Contains(message, want) {
			t.Errorf("want %q in\n%s", want, message)
		}
	}
}
