package pipeline_test

import (
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/testkit/histgen"
)

// readSkew is a history in which the session reader sees a part of what writer wrote.
func readSkew(reader, writer string) string {
	return "rw-register serializable: " +
		writer + ` txn [["w","x",1],["w","y",2]] 10-20; ` +
		reader + ` txn [["r","x",null],["r","y",null]] =[["r","x",null],["r","y",2]] 5-25`
}

func TestTransactionsAreNamedAfterTheirSessions(t *testing.T) {
	for _, c := range []struct{ reader, writer, want string }{
		{`"T1"`, `"T2"`, "T1 saw only a part of T2"},
		{`"t1"`, `"t2"`, "t1 saw only a part of t2"},
		{`"tx1"`, `"tx2"`, "tx1 saw only a part of tx2"},
		{`"alice"`, `"bob"`, "alice saw only a part of bob"},
		{`1`, `2`, "p1 saw only a part of p2"},
		{`"T1"`, `0`, "T1 saw only a part of p0"},
		{`0`, `1`, "T2 saw only a part of T1"},
	} {
		r, a := plant(t, readSkew(c.reader, c.writer))
		if !strings.HasPrefix(a.Conclusion, c.want) || a.Ops[1].Label != strings.Fields(c.want)[0] {
			t.Errorf("reader %s, writer %s: want %q, got the label %q in\n%v", c.reader, c.writer, c.want, a.Ops[1].Label, r)
		}
	}
}

func TestTablesKeepTheirSessionNumbers(t *testing.T) {
	const log = `session,op,key,value
0,upsert,x,1
2,begin,,
1,begin,,
2,select,x,1
1,select,x,1
1,update,x,5
1,commit,,
2,update,x,6
2,commit,,
`
	r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
		Model: "rw-register", Level: "snapshot-isolation", Stdin: strings.NewReader(log),
		Map: "process=session,f=op,key=key,in=value,out=value",
	})
	if err != nil || !strings.Contains(r.String(), "The later of p1 and p2 changed key x") {
		t.Error(r, err)
	}
}

// The read is a few nanoseconds stale, which the bound allows, but it claims to have applied the write.
func TestValueThatContradictsHintsIsNotBlamedOnTheBound(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"put","key":"x","in":1,"invoke":0,"return":1,"outcome":"ok","hints":{"index":1}}
{"process":0,"f":"put","key":"x","in":2,"invoke":2,"return":3,"outcome":"ok","hints":{"index":2}}
{"process":1,"f":"get","key":"x","out":1,"invoke":4,"return":5,"outcome":"ok","hints":{"applied":3}}
`
	for oracle, title := range map[string]string{
		"applied-index": "value and hint disagree", "applied-index:reads=at-least": "stale read, older than its own hints say",
	} {
		r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{
			MaxStaleness: "200ms", Oracles: []string{oracle}, Stdin: strings.NewReader(text),
		})
		if err != nil || !strings.Contains(r.String(), title) {
			t.Error(r, err)
		}
	}
}

func TestTransactionsOfOneSessionAreToldApart(t *testing.T) {
	r, a := plant(t, `rw-register: "T2" txn [["w","x",1]]; "T2" txn [["r","x",null]] =[["r","x",null]]`)
	if a.Ops[0].Label != "T2 (line 2)" || a.Ops[1].Label != "T2 (line 3)" || strings.Contains(r.String(), "T1") {
		t.Error(r)
	}
}

func TestOnlyAnOpenFailureSuggestsATimeout(t *testing.T) {
	for failure, rolledBack := range map[string]bool{
		"rolled back": true, "rolled back: lock timeout": true, "ROLLBACK": true, "transaction aborted": true,
		"": false, "connection aborted": false, "no answer to rollback": false,
	} {
		write := histgen.Shorthand(0, `0 txn [["w","x",7]] fail`)
		write = strings.Replace(write, `"outcome"`, `"error":"`+failure+`","outcome"`, 1)
		text := `{"pinyon":"history","version":1,"model":"rw-register"}` + "\n" +
			write + histgen.Shorthand(1, `1 txn [["r","x",null]] =[["r","x",7]]`)
		r, _ := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
		said := r.String()
		if strings.Contains(said, "was rolled back") != rolledBack || strings.Contains(said, "timeout") == rolledBack {
			t.Errorf("error %q:\n%s", failure, said)
		}
	}
}

// Each of these histories passes with some initial value, which would hide its bug.
func TestInitialValueHidesNoBug(t *testing.T) {
	for _, line := range []string{
		`register: 0 read =1; 1 write 1`,
		`register: 0 read =2; 1 write 1; 1 write 2`,
		`register: 0 read@a =2; 1 write@a 2; 0 read@b =7`,
		`register: 0 write 0 fail; 1 read =0`,
		`kv: 0 put@a 5; 1 get@b =5`,
		`kv: 0 get@a =7; 0 put@b 8 fail; 1 get@b =8`,
		`queue: 0 dequeue =2; 1 enqueue 1; 1 enqueue 2`,
		`queue: 0 enqueue 1; 1 dequeue =1; 1 dequeue =1`,
		`counter: 0 add 5; 1 read =10`,
		`counter: 0 add 1; 0 add 10; 0 add 100; 0 add 1000; 1 read =1001`,
		`counter-bounds: 0 add 3; 0 add 4; 1 read =4`,
		`counter-bounds: 0 add 3; 0 add 4; 1 read =10`,
		`rw-register read-committed: 0 txn [["w",0,2],["w",0,3]]; 1 txn [["r",0,null]] =[["r",0,2]]`,
		`rw-register: 0 txn [["w","x",2]]; 1 txn [["r","y",null]] =[["r","y",2]] 0-12`,
	} {
		if r, _ := plant(t, line); strings.Contains(r.String(), "--init") {
			t.Errorf("%s:\n%v", line, r)
		}
	}
}

func TestGivenInitialValueIsNotQuestioned(t *testing.T) {
	const read = `{"process":0,"f":"read","out":7,"invoke":1,"return":2,"outcome":"ok"}` + "\n"
	for header, flag := range map[string]history.Value{`,"initial":1`: history.Absent, ``: history.Int(1)} {
		text := `{"pinyon":"history","version":1,"model":"register"` + header + "}\n" + read
		r, _ := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Init: flag, Stdin: strings.NewReader(text)})
		if r.Kind != pinyon.Violation || strings.Contains(r.String(), "--init") {
			t.Error(r)
		}
	}
}

// On key a, only hints and times disagree. Key b has a stale read.
func TestKeyWithAWrongResultLeads(t *testing.T) {
	r, a := plant(t, "kv linearizable key-version: 0 put@a 1 version~3; 1 put@a 2 version~2"+
		"; 0 put@b 1 version~1; 0 put@b 2 version~2; 2 get@b =1 version~1")
	if len(r.Report.Verdict.Parts) != 2 || a.Name != anomaly.StaleRead || a.Key != "b" {
		t.Error(r)
	}
}

func TestSentencesNameWhatExplainsTheViolation(t *testing.T) {
	const outdatedSwap = `kv: 0 put 1; 1 put 2; 0 cas [1,3] info; 2 get =3`
	for _, c := range []struct {
		line, phrase string
		said         bool
	}{
		{outdatedSwap, `Only "cas 1 to 3" can have written the value that "get = 3" saw`, true},
		{outdatedSwap, `before "cas 1 to 3" was called, so the value was no longer 1.`, true},
		// Here the cas may have run before "put 2".
		{`kv: 0 put 1; 0 cas [1,3] info; 1 put 2; 3 get =2; 2 get =3`, "no longer 1", false},
		{`register: 0 write 1; 0 write 2; 0 write 3; 1 read =1`, "also missed 1 other write, which is not shown", true},
		{`register: 0 write 1; 0 write 2; 1 read =1`, "also missed", false},
		{`queue: 0 enqueue 1; 0 enqueue 2; 1 dequeue =2`, `is impossible: it should have returned 1.`, true},
	} {
		if r, _ := plant(t, c.line); strings.Contains(r.String(), c.phrase) != c.said {
			t.Errorf("%s: saying %q should be %v:\n%v", c.line, c.phrase, c.said, r)
		}
	}
}

// A weaker level that holds would read as a contradiction of the sentence that other keys fail too.
func TestWeakerLevelIsNotNamedBesideOtherFailures(t *testing.T) {
	const stale = "kv: 0 put@a 1; 0 put@a 2; 1 get@a =1; 0 put@b 1; 0 put@b 2; 2 get@b ="
	if r, _ := plant(t, stale+"1"); !strings.HasSuffix(r.String(), "The other key fails as well.") {
		t.Error(r)
	}
	if r, _ := plant(t, stale+"2"); !strings.Contains(r.String(), "The other key passes. For the whole history, the") {
		t.Error(r)
	}
}
