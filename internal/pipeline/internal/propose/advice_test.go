package propose_test

// These tests act as a user who does only what Pinyon's messages say.

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// example is a log in a file, its verdict, and the answers that its author knows.
type example struct {
	path  string
	want  spec.Kind
	knows []string
}

// eachExample runs test on both variants of each log in testdata.
func eachExample(t *testing.T, test func(*testing.T, example)) {
	var sections []string
	for _, path := range []string{"testdata/logs.txt", "testdata/client_logs.txt"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		sections = append(sections, strings.Split(string(text), "\n-- ")[1:]...)
	}
	alternatives := regexp.MustCompile(`<<(.*?)//(.*?)>>`)
	for _, section := range sections {
		lines := strings.SplitN(section, "\n", 3)
		for choice, want := range map[string]spec.Kind{"$1": spec.Consistent, "$2": spec.Violation} {
			t.Run(lines[0]+"/"+want.String(), func(t *testing.T) {
				e := example{path: filepath.Join(t.TempDir(), "log"), want: want}
				for _, known := range word.FindAllString(lines[1], -1)[1:] {
					e.knows = append(e.knows, strings.Trim(known, "'"))
				}
				log := alternatives.ReplaceAllString(lines[2], choice) + "\n"
				if err := os.WriteFile(e.path, []byte(log), 0o600); err != nil {
					t.Fatal(err)
				}
				test(t, e)
			})
		}
	}
}

// optionsOf returns the options for answers. Each is a flag such as --init=0, or an assignment for --map.
func optionsOf(answers []string) (o pipeline.Options) {
	var mapping []string
	for _, answer := range answers {
		switch flag, value, _ := strings.Cut(answer, "="); flag {
		case "--model":
			o.Model = value
		case "--level":
			o.Level = value
		case "--max-staleness":
			o.MaxStaleness = value
		case "--order":
			o.Parse.Order = value
		case "--answer":
			o.Answers = value
		case "--init":
			o.InitUnknown = value == "unknown"
			o.Init, _ = history.ParseValue(value)
		case "--map":
			mapping = append(mapping, value)
		default:
			mapping = append(mapping, answer)
		}
	}
	o.Parse.Map = strings.Join(mapping, ",")
	return o
}

var (
	command     = regexp.MustCompile(`\n  pinyon check (.*)`)
	start       = regexp.MustCompile(`these flags are a start: (.*)`)
	question    = regexp.MustCompile(`cannot propose a command: (.*)`)
	flag        = regexp.MustCompile(`(--(?:model|level|order|init|answer|map)) ('[^']*'|[^\s),]+(?:,[^\s)]+)*)`)
	assignments = regexp.MustCompile(`'[^']*=[^']*'|[\w.:-]+=[^\s')]*`)
	word        = regexp.MustCompile(`'[^']*'|\S+`)
)

// flagsIn returns the flags that a text names, as answers.
func flagsIn(text string) (answers []string) {
	for _, m := range flag.FindAllStringSubmatch(text, -1) {
		answers = append(answers, m[1]+"="+strings.Trim(m[2], "'"))
	}
	return answers
}

// offers returns the answers that a question names.
func offers(asked string) []string {
	asked, _, _ = strings.Cut(asked, "its best guess fails") // what follows is an error, and no question
	asked = strings.ReplaceAll(asked+" ", " in --map", "")
	asked = strings.ReplaceAll(asked, ". ", " ")
	answers := flagsIn(asked)
	for _, found := range assignments.FindAllString(flag.ReplaceAllString(asked, ""), -1) {
		answers = append(answers, logtext.SplitEscaped(strings.Trim(found, "',"), ',')...)
	}
	return answers
}

// hasBlank reports whether the user must fill in a part of an answer.
func hasBlank(answer string) bool {
	return strings.Contains(answer, "NAME") || strings.Contains(answer, "COLUMN") || strings.Contains(answer, "VALUE")
}

// ask checks the log with some answers, and returns the error, which must be there.
func (e example) ask(t *testing.T, answers []string) string {
	_, err := pipeline.File(t.Context(), e.path, optionsOf(answers))
	if err == nil {
		t.Fatalf("with %q, a guess was applied without the user", answers)
	}
	return err.Error()
}

func TestTrueAnswersLeadToTheRightVerdict(t *testing.T) {
	effort.Slow(t)
	eachExample(t, func(t *testing.T, e example) {
		answers := algo.Filter(e.knows, func(known string) bool { return known == "--level=read-your-writes" }) // unasked
		message := e.ask(t, answers)
		for !command.MatchString(message) {
			offered := offers(question.FindString(message))
			before := len(answers)
			for _, known := range e.knows {
				name, _, _ := strings.Cut(known, "=")
				fits := func(offer string) bool {
					return offer == known || hasBlank(offer) && strings.HasPrefix(offer, name+"=")
				}
				if slices.ContainsFunc(offered, fits) && !slices.Contains(answers, known) {
					answers = append(answers, known)
				}
			}
			if len(answers) == before {
				t.Fatalf("after %q, the message offers no true answer:\n%s", answers, message)
			}
			message = e.ask(t, answers)
		}
		o := optionsOf(flagsIn(command.FindString(message)))
		o.Allow = []string{"coarse-times", "lines-skipped"} // these are about the log, and not its mapping
		if log, _ := os.ReadFile(e.path); strings.Contains(string(log), "put,a,") && strings.Contains(string(log), "get,b,") {
			o.Allow = append(o.Allow, "nothing-changed") // the logs about absent keys read another key than they write
		}
		r, err := pipeline.File(t.Context(), e.path, o)
		if err != nil || r.Kind != e.want {
			t.Errorf("got %v, %v; want %v after\n%s", r.Kind, err, e.want, message)
		}
	})
}

// Whichever answer the user picks, Pinyon accepts it and does not ask the same again. Whatever it proposes can be run.
func TestEveryAnswerLeadsSomewhere(t *testing.T) {
	effort.Slow(t)
	eachExample(t, func(t *testing.T, e example) { e.tryAnswers(t, nil, nil) })
}

// tryAnswers follows each answer to the next question. earlier has the questions that led to the answers so far.
func (e example) tryAnswers(t *testing.T, answers, earlier []string) {
	message := e.ask(t, answers)
	if flags := command.FindString(message); flags != "" {
		e.runProposal(t, flagsIn(flags))
		return
	}
	asked := question.FindString(message)
	if asked == "" || slices.Contains(earlier, asked) || offers(asked) == nil && !start.MatchString(message) {
		t.Errorf("after %q, the advice leads nowhere:\n%s", answers, message)
		return
	}
	for _, answer := range slices.DeleteFunc(offers(asked), hasBlank) {
		if len(answers) < 3 {
			e.tryAnswers(t, append(slices.Clone(answers), answer), append(slices.Clone(earlier), asked))
		}
	}
}

// runProposal requires a verdict from proposed flags. If the check asks what a result means, each answer must give one.
// The answers so far may be untrue, so the check may also notice that they leave a key or a condition unmapped.
func (e example) runProposal(t *testing.T, flags []string) {
	optionsOf := func(flags []string) pipeline.Options {
		o := optionsOf(flags)
		o.Allow = []string{"keyless-operations", "column-guessed", "lines-skipped"}
		return o
	}
	_, err := pipeline.File(t.Context(), e.path, optionsOf(flags))
	if err == nil {
		return
	}
	_, readings, _ := strings.Cut(err.Error(), "Say which reading is right:")
	readings, _, _ = strings.Cut(readings, "Pinyon proposes:")
	answers := flagsIn(readings)
	if answers == nil {
		t.Errorf("%q fails: %v", flags, err)
	}
	for _, answer := range answers {
		if _, err := pipeline.File(t.Context(), e.path, optionsOf(append(slices.Clone(flags), answer))); err != nil {
			t.Errorf("%q fails with its own advice %s: %v", flags, answer, err)
		}
	}
}

func TestFreeTextLeadsToTheGuide(t *testing.T) {
	const guide = "docs/guides/converting-a-log.md"
	if _, err := os.Stat("../../../../" + guide); err != nil {
		t.Error(err)
	}
	for _, log := range []string{
		"c1 [1ms, 2ms] put(k, v)\nc2 [3ms, 4ms] get(k) -> v\n",
		`{"start": 0, "log": [["call", 1, "put", 5], ["return", 1]]}`,
		`[[0,"invoke","read",null],[0,"ok","read",1]]`,
		`{"a": [{"op": "put", "value": 1}], "b": [{"op": "get", "value": 1}]}`,
	} {
		if message := exampleOf(t, log).ask(t, nil); !strings.Contains(message, guide) {
			t.Errorf("%s gets\n%s", log, message)
		}
	}
}

// exampleOf returns an example with a log, and without a verdict.
func exampleOf(t *testing.T, log string) example {
	e := example{path: filepath.Join(t.TempDir(), "log")}
	if err := os.WriteFile(e.path, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	return e
}

func TestWhatMessagesSay(t *testing.T) {
	const (
		steps = `{"session": 1, "steps": [{"op": "write", "key": "a", "rev": "r1"}]}
{"session": 2, "steps": [{"op": "read", "key": "a", "rev": "r1"}]}`
		wrapped = `{"seed": 1, "ops": [{"op": "put", "value": 1, "start": 1, "end": 2},
{"op": "get", "value": 1, "start": 3, "end": 4}]}`
		tuples      = `{"seed": 1, "log": [["call", 1, "write", 5], ["return", 1], ["call", 2, "read"], ["return", 2, 5]]}`
		shortSteps  = `{"sid": 1, "ops": [{"t": "w", "k": 1, "v": 5}]}` + "\n" + `{"sid": 2, "ops": [{"t": "r", "k": 1, "v": 5}]}`
		labels      = "client,op,key,start,end,completion,outcome\n0,put,k,1,2,Returned,ok\n1,get,k,3,4,Returned,zero\n"
		overlapping = "client,op,key,time,type,value\n1,get,x,1,req,\n1,put,x,2,req,7\n1,get,x,3,resp,7\n1,put,x,4,resp,\n"
		late        = "client,op,value,start,end\n1,put,7,1,2\n1,put,8,3,4\n2,get,7,5000,5001\n"
		zero        = "client,op,value,start,end\n1,put,7,1,2\n2,get,0,3,4\n"
	)
	for _, c := range []struct{ name, log, answers, want, unwanted string }{
		{"the fields of steps are columns", steps, "", "steps.key, steps.rev.", "pinyon check"},
		{"reads keep their results", steps, "--level=read-committed in.write=steps.rev", "out.read=steps.rev",
			"missing"},
		{"a doubt that does not matter here", "batch,client,op,value,start,end\n5,1,put,7,1,2\n5,2,get,7,3,4\n", "",
			"might for another file: it cannot tell what batch means", "cannot propose"},
		{"a name to skip is kept", zero + ",-,,,\n", "skip=-", "skip=|-", "cannot propose"},
		{"a status that comes with values", "op,value,status,start,end\nget,,SERVED,0,1\nput,7,200,2,3\nput,8,200,4,5\n" +
			"get,8,200,6,7\nget,7,SERVED,8,9\n", "--init=null", "ok.get=SERVED", "pinyon check"},
		{"only the values are given", zero, "in=value out=value", "pinyon check", "cannot propose"},
		{"clients without a known name", "rig,slot,op,value,start,end\n1,1,put,7,1,2\n", "--level=sequential",
			"join two columns", "pinyon check"},
		{"calls that overlap", "rig,thread,op,value,start,end\na,1,put,7,1,4\nb,1,get,7,2,3\n",
			"--model=kv f=op process=thread in=value out=value invoke=start return=end", "process=host+thread", "pinyon check"},
		{"a read of 0 is a value", zero, "", "pinyon check", "missing"},
		{"also beside deletes", zero + "1,delete,,5,6\n", "", "pinyon check", ",missing"},
		{"a unit that decides", late, "--max-staleness=1s", "unit of start? Either unit=ms", "pinyon check"},
		{"a unit that does not", late, "--max-staleness=1000h", "pinyon check", "cannot propose"},
		{"only rows is given", wrapped, "rows=ops", "pinyon check", "apply only"},
		{"only the client is given", zero, "process=client", "pinyon check", "names no column"},
		{"a file is not one operation", tuples, "--order=file", "must be converted", "pinyon check"},
		{"rows without names", tuples, "rows=log", "must be converted", "your answer"},
		{"a text in every row is no value", labels, "ok.get=zero", "the value of every put", "pinyon check"},
		{"a column that does not pair", overlapping, "pair=client", "pair=client+COLUMN", "no request awaits"},
		{"the name of the operation also pairs", overlapping, "pair=client+op", "pinyon check", "meant for"},
		{"steps with short names", shortSteps, "steps=ops", "no two columns hold the times", "name of the operation"},
		{"a header for rows of different lengths", "1\tR\tk\n2\tW\tk\tv\n", "header=client+op+key+value",
			"converting-a-log", "apply only"},
		{"rows that do not exist", wrapped, "rows=opps", "no field", "your answer"},
	} {
		t.Run(c.name, func(t *testing.T) {
			message := exampleOf(t, c.log).ask(t, strings.Fields(c.answers))
			if !strings.Contains(message, c.want) || strings.Contains(message, c.unwanted) {
				t.Errorf("want %q and not %q in\n%s", c.want, c.unwanted, message)
			}
		})
	}
}

// A verb inside a longer name is a guess, which must not decide the verdict.
func TestAVerbInsideALongerNameIsAQuestion(t *testing.T) {
	const head = "start,end,client,op,key,value\n1,2,a,put,k,x\n"
	for _, c := range []struct{ name, verb, rows string }{
		{"putobjecttagging", "put", "3,4,a,PutObjectTagging,k,t\n5,6,b,get,k,x\n"},
		{"set_expiry", "put", "3,4,a,set_expiry,k,100\n5,6,b,get,k,x\n"},
		{"set_default", "put", "3,4,a,set_default,k,y\n5,6,b,get,k,x\n"},
		{"delete_expired", "delete", "3,4,a,delete_expired,k,\n5,6,b,get,k,x\n"},
		{"getobjectattributes", "get", "3,4,a,get,k,x\n5,6,b,GetObjectAttributes,k,17\n"},
		{"write_failed", "put", "3,4,a,write_failed,k,y\n5,6,b,get,k,y\n"},
		{"get_size", "get", "3,4,b,get_size,k,1\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := exampleOf(t, head+c.rows)
			message := e.ask(t, nil)
			want := []string{"op." + c.name + "=" + c.verb, "skip=" + c.name, "op." + c.name + "=NAME"}
			if !slices.Equal(offers(question.FindString(message)), want) {
				t.Errorf("want the offers %q in\n%s", want, message)
			}
			e.tryAnswers(t, nil, nil)
		})
	}
	message := exampleOf(t, head+"3,4,a,get,k,x\n5,6,b,get_cached,k,x\n").ask(t, nil)
	if !command.MatchString(message) || !strings.Contains(message, "Assumed: yes (op.get_cached=get") {
		t.Errorf("a guess that does not matter must be proposed and listed, but got\n%s", message)
	}
}

// A user keeps a mapping for the next log, where the most lenient meaning of a no would hide a violation.
func TestAProposedNoIsARefusal(t *testing.T) {
	const (
		locks = "start,end,client,op,lock,ok\n1,2,a,lock,l,true\n3,4,b,lock,l,false\n5,6,a,unlock,l,true\n"
		puts  = "start,end,client,op,key,value,ok\n1,2,a,setnx,k,x,true\n3,4,b,setnx,k,y,false\n5,6,a,get,k,x,true\n"
	)
	for log, wrongRefusal := range map[string]string{locks: "7,8,b,lock,l,false\n", puts: "7,8,b,setnx,j,z,false\n"} {
		flags := command.FindString(exampleOf(t, log).ask(t, nil))
		r, err := pipeline.File(t.Context(), exampleOf(t, log+wrongRefusal).path, optionsOf(flagsIn(flags)))
		if err != nil || r.Kind != spec.Violation {
			t.Errorf("got %v, %v; want a violation with%s", r.Kind, err, flags)
		}
	}
}

func TestAConstantColumnIsAskedAboutOnlyIfItIsAnOption(t *testing.T) {
	const staleRead = "start,end,client,op,key,value,NAME\n1,2,a,put,k,x,CELL\n3,4,b,put,k,y,CELL\n5,6,a,get,k,x,CELL\n"
	for _, c := range []struct{ column, cell, want string }{
		{"run", "r1", "Not used: run."},
		{"attempt", "1", "Not used: attempt."},
		{"retries", "0", "Not used: retries."},
		{"retries", "1", "unused=retries"},
		{"consistency", "ONE", "unused=consistency"},
		{"mode", "fast", "unused=mode"},
	} {
		log := strings.NewReplacer("NAME", c.column, "CELL", c.cell).Replace(staleRead)
		message := exampleOf(t, log).ask(t, nil)
		if !strings.Contains(message, c.want) || strings.Contains(message, "key=key+") {
			t.Errorf("want %q and no longer key in\n%s", c.want, message)
		}
	}
}

func TestAProposalMapsTheNode(t *testing.T) {
	const log = "start,end,op,key,value,NAMES\n1,2,put,k,x,a,n1\n3,4,get,k,x,b,n2\n5,6,get,k,x,a,n2\n"
	mapping := regexp.MustCompile(`[ ,]node=(\w+)`)
	for _, c := range []struct{ names, answers, want string }{
		{"client,node", "", "node"},
		{"client,node_id", "", "node_id"},
		{"client,Server", "", "Server"},
		{"client,replica", "", "replica"},
		{"host,node", "process=host", "node"},
		{"trace,node", "", "node"}, // the node is also the client
		{"client,zone", "node=zone", "zone"},
		{"client,node", "unused=node", ""},
		{"client,node", "key=key+node --init=null", ""},
		{"client,client_host", "", ""},
		{"client,replica_lag", "", ""},
	} {
		message := exampleOf(t, strings.Replace(log, "NAMES", c.names, 1)).ask(t, strings.Fields(c.answers))
		proposal := command.FindString(message)
		got := ""
		for _, match := range mapping.FindAllStringSubmatch(proposal, -1) {
			got += match[1]
		}
		if proposal == "" || got != c.want {
			t.Errorf("%v: the node is %q in\n%s", c, got, message)
		}
	}
}

func TestAColumnIsNotTheKeyJustBecauseItIsCalledOne(t *testing.T) {
	const retried = "start,end,client,op,NAMES,value,status\n1,,a,put,r1,k,x,timeout\n3,4,a,put,r1,k,x,ok\n" +
		"5,6,b,put,r2,j,y,ok\n7,8,b,get,r3,k,x,ok\n9,10,b,get,r4,j,y,ok\n"
	for _, id := range []string{"idempotency_key", "dedup_key", "request_key", "once_key"} {
		for _, key := range []string{"key", "account"} {
			log := strings.Replace(retried, "NAMES", id+","+key, 1)
			message := exampleOf(t, log).ask(t, flagsIn(" --init null"))
			if strings.Contains(message, "Pinyon proposes") || !strings.Contains(message, " Either ") {
				t.Errorf("%s and %s: want a question, got\n%s", id, key, message)
			}
			if !strings.Contains(message, "request="+id) {
				t.Errorf("%s is not offered as a request id in\n%s", id, message)
			}
		}
	}
}

func TestTheNumberOfATrialIsNotProposedAsTheValue(t *testing.T) {
	e := example{path: filepath.Join(t.TempDir(), "log.csv")}
	const log = "trial,client,op,key,start_ms,end_ms\n1,a,write,d1,0,4\n1,a,write,d1,10,14\n1,a,read,d1,20,23\n" +
		"2,a,write,d2,30,34\n2,a,read,d2,40,44\n"
	if err := os.WriteFile(e.path, []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	if message := e.ask(t, nil); !strings.Contains(message, "no column seems to hold the value") {
		t.Error(message)
	}
}

func TestAValueThatNeverChangesIsNotOffered(t *testing.T) {
	const log = "NAME,client,op,key,seq,start,end\n7,a,put,k,1,0,1\n7,a,put,k,2,2,3\n7,a,get,k,1,4,5\n" +
		"8,a,put,j,1,6,7\n"
	for _, c := range []struct{ name, answers, want string }{
		{"payload", "", "payload never changes within a key"},
		{"payload", "unused=seq", "payload never changes within a key"},
		{"trial", "in.put=seq", "unused=trial"},
		{"trial", "in.put=seq out.get=seq", "unused=trial"},
	} {
		message := exampleOf(t, strings.Replace(log, "NAME", c.name, 1)).ask(t, strings.Fields(c.answers))
		if !strings.Contains(message, c.want) || regexp.MustCompile(`(in|out)\.\w+=`+c.name).MatchString(message) {
			t.Errorf("%v: got\n%s", c, message)
		}
	}
}

func TestAStatedValueThatNeverChangesGetsANote(t *testing.T) {
	const log = "trial,op,key,start,end\n7,put,k,0,1\n7,put,k,2,3\n7,get,k,4,5\n8,put,j,6,7\n"
	message := exampleOf(t, log).ask(t, []string{"in.put=trial"})
	if !strings.Contains(message, "- trial never changes within a key") {
		t.Error(message)
	}
}

func TestAnOracleDoesNotVouchForALabel(t *testing.T) {
	e := exampleOf(t, "client,op,key,data,version,start_ms,end_ms\n"+
		"a,put,k,run-1,1,0,4\na,put,k,run-2,2,20,24\nb,get,k,run-2,1,30,34\n")
	o := optionsOf([]string{"hint.version=version"})
	o.Oracles = []string{filepath.Join(t.TempDir(), "writes.yaml")}
	const oracle = "oracle: writes\nversion: 1\nfields: {version: int}\norder_by: {write: version}\n"
	if err := os.WriteFile(o.Oracles[0], []byte(oracle), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := pipeline.File(t.Context(), e.path, o)
	if err == nil || !strings.Contains(err.Error(), "Which column has the value of put?") {
		t.Error(err)
	}
}

func TestARowThatMayBeCutOffGetsNoProposal(t *testing.T) {
	const rows = "op=put key=k value=1 start=0 end=1\nop=get key=k value=1 start=2 end=3\n"
	for log, want := range map[string]string{
		rows + "op=get key=k val":                 "line 3 has no start",
		"op,key,value,start,end,error\nput,k,1,0": "may have been cut off",
	} {
		if message := exampleOf(t, log).ask(t, nil); !strings.Contains(message, want) || command.MatchString(message) {
			t.Errorf("want %q and no command in\n%s", want, message)
		}
	}
}

func TestRequestsThatEachThreadCounts(t *testing.T) {
	const log = "host,thread,request_id,op,key,amount,result,start_ms,end_ms\n" +
		"a,1,1,incr,n,1,1,0,5\na,2,1,incr,n,1,2,1,8\nb,1,1,incr,n,1,3,9,10\nb,1,2,get,n,,READ,20,22\n"
	const answer = "request=thread+host+request_id"
	for read, want := range map[string]spec.Kind{"3": spec.Consistent, "2": spec.Violation} {
		e := exampleOf(t, strings.Replace(log, "READ", read, 1))
		if message := e.ask(t, nil); !strings.Contains(message, "each client has ids of its own ("+answer) {
			t.Fatal(message)
		}
		flags := command.FindString(e.ask(t, []string{answer, "--init=null"}))
		if r, err := pipeline.File(t.Context(), e.path, optionsOf(flagsIn(flags))); err != nil || r.Kind != want {
			t.Errorf("got %v, %v; want %v with%s", r.Kind, err, want, flags)
		}
	}
}

func TestATrialThatReusesAKeyIsNotOfferedAsTheValue(t *testing.T) {
	const log = "trial,client,op,key,version,start_ms,end_ms\n1,t,put,k,1,0,4\n1,t,put,k,2,10,14\n1,t,get,k,1,20,23\n" +
		"2,t,put,k,3,100,104\n2,t,put,k,4,110,114\n2,t,get,k,3,120,123\n"
	for _, answers := range []string{"", "hint.version=version", "unused=version", "in.put=version"} {
		message := exampleOf(t, log).ask(t, strings.Fields(answers))
		if command.MatchString(message) || regexp.MustCompile(`(in|out)\.\w+=trial`).MatchString(message) {
			t.Errorf("with %q: got\n%s", answers, message)
		}
	}
}

func TestQuestionsThatTheNamesOfColumnsLeaveOpen(t *testing.T) {
	const (
		trials = "trial,client,op,key,version,start_ms,end_ms\n1,w,put,k,101,0,5\n1,r,get,k,101,10,15\n" +
			"2,w,put,k,102,20,25\n2,r,get,k,101,30,35\n"
		ownKeys = "trial,client,op,key,version,start_ms,end_ms\n1,w,put,a,1,0,5\n1,r,get,a,,10,15\n" +
			"2,w,put,b,1,20,25\n2,r,get,b,,30,35\n"
		servers = ",client,op,key,value,start_ms,end_ms\nmain,1,put,x,a,0,5\ncopy,1,get,x,a,10,15\n"
		places  = ",worker,op,key,value,start_ms,end_ms\nh1,1,put,x,a,0,5\nh1,1,put,x,b,10,15\nh2,1,get,x,a,30,35\n"
		gtids   = "client,op,key,value,gtid,start_ms,end_ms\nw,put,x,a,0-1-9,0,5\nw,put,x,b,0-1-10,6,7\nr,get,x,b,0-1-10,8,9\n"
		hashes  = "client,op,key,body,etag,if_match,status,start_ms,end_ms\na,put,k,A,7fc5,,200,0,5\n" +
			"a,put,k,B,9d5e,7fc5,200,6,7\na,put,k,A,,9d5e,timeout,8,9\n"
	)
	for _, c := range []struct{ log, flag, want string }{
		{trials, "", "Which column has the value of put? Either in.put=version in --map, or in.put=trial"},
		{trials, "hint.version=version", "Either in.put=trial in --map (but the number of a trial would hide stale reads), or in.put=version"},
		{strings.Replace(trials, "version", "index", 1), "unused=index", "or in.put=index"},
		{trials + "3,w,put,k,103,28,40\n3,r,get,k,103,50,55\n", "hint.version=version", "or in.put=version"},
		{ownKeys, "hint.version=version", "no column seems to hold the value"},
		{"hostname" + places, "--level=sequential", "yes (process=hostname+worker in --map)"},
		{"region" + places, "--level=sequential", "yes (process=region+worker in --map)"},
		{"rack" + places, "--level=sequential", "process=worker+rack"},
		{gtids, "", "one of hint.index=gtid,hint.applied=gtid, unused=gtid"},
		{"db" + servers, "", "Is db a part of the key? Either no (node=db in --map if it names the server"},
		{"db_host,client,op,key,value,start_ms,end_ms\neu,1,put,x,a,0,5\nus,1,put,x,b,10,15\neu,1,get,x,a,20,25\n", "",
			"yes (key=db_host+key"},
		{"op,key,value,status,start_ms,end_ms\nput,x,a,200,0,5\nget,x,a,200,6,7\nget,x,,304,10,15\n", "",
			"Either the row does not show the result (info.get=304 in --map), or nothing was found (missing.get=304 in --map)."},
		{"slot,request_id,op,key,amount,result,start_ms,end_ms\n1,1,incr,n,1,1,0,5\n2,1,incr,n,1,2,1,8\n", "",
			"if each client has ids of its own, first name it (process=COLUMN in --map)"},
		{"op,key,value,status,start_ms,end_ms\nput,x,a,ok,0,1\nlookup,x,,found,2,3\nlookup,y,,not_found,4,5\n", "",
			"ok.lookup=found,missing.lookup=not_found"},
		{"client,op,key,value,status,start_ms,end_ms\na,begin,,,ok,0,1\na,write,x,5,ok,2,3\na,commit,,,ok,4,5\n" +
			"a,begin,,,ok,6,7\na,read,x,,found,8,9\na,read,y,,not_found,10,11\na,commit,,,ok,12,13\n",
			"--level=strict-serializable",
			"ok.read=found,missing.read=not_found"},
		{hashes, "", "If it is right, run the flags below to see what to do"},
	} {
		message := exampleOf(t, c.log).ask(t, strings.Fields(c.flag))
		if !strings.Contains(message, c.want) || command.MatchString(message) || strings.Contains(message, "=trial,") {
			t.Errorf("want %q and no command in\n%s", c.want, message)
		}
	}
}
