package table_test

import (
	"cmp"
	"regexp"
	"strings"
	"testing"

	"pinyon/engine/history/importers"
	"pinyon/internal/testkit/compare"
)

const (
	statementMap  = "process=p,txn=t,f=f,key=k,in=v,out=v,outcome=s"
	statementHead = "p,t,f,k,v,s"
)

func TestStatements(t *testing.T) {
	for rows, want := range map[string]string{
		"1,1,commit,,,ok,5,6 1,1,append,x,1,ok,1,2": `1 txn([["append","x",1]]) = [["append","x",1]] ok @1..6`,
		"1,1,commit,,,ok,1,2 1,2,w,x,1,ok,3,4":      `1 txn([["w","x",1]]) info @3`,
		"1,1,w,x,1,ok,1,2 1,1,commit,,,timeout,3,":  `1 txn([["w","x",1]]) info @1`,
		"1,1,w,x,1,ok,1,2 1,1,commit,,,error,3,4":   `1 txn([["w","x",1]]) fail @1..4`,
		"1,1,commit,,,ok,1,2 1,1,w,x,1,ok,3,4":      "-:2: the transaction has more rows after this commit",
		"1,1,w,x,1,fail,1,2 1,1,commit,,,ok,3,4":    "-:2: this write is fail, but its transaction is ok",
		"1,,w,x,1,ok,1,2":                           `1 txn([["w","x",1]]) = [["w","x",1]] ok @1..2`, "1,1,w,,1,ok,1,2": "has no key", "1,1,w,x,,ok,1,2": "has no value",
	} {
		h, _, err := load(statementHead+",a,b\n"+lines(strings.Fields(rows)...), importers.Options{Map: statementMap + ",invoke=a,return=b"})
		if err != nil && !strings.Contains(err.Error(), want) ||
			err == nil && !strings.Contains(compare.Show(h), want) {
			t.Errorf("%s: %v, want %s", rows, err, want)
		}
	}
}

// Each case is the rows of session 1, as txn:statement:key:value:outcome:result, and its transactions.
func TestStatementLogs(t *testing.T) {
	for rows, want := range map[string]string{
		"1:START_TRANSACTION 1:INSERT:x:1 1:select-for-update:y:::2 1:DELETE:x 1:COMMIT;":                                 "create x 1, r y 2, delete x null: ok",
		"1:w:x:1 1:commit:::fail 1:rollback":                                                                              "w x 1: fail",
		"1:w:x:1 1:commit:::timeout 1:rollback":                                                                           "w x 1: info",
		"1:w:x:1 1:commit 1:rollback":                                                                                     "w x 1: ok",
		"1:w:x:1 1:commit:::fail 1:commit":                                                                                "w x 1: info",
		"1:w:x:1 1:rollback 1:w:x:2 1:commit:::fail 1:w:x:3 1:commit":                                                     "w x 1: fail; w x 2: fail; w x 3: ok",
		"1:begin 1:w:x:1:fail 1:begin 1:w:x:2 1:commit 1:begin 1:w:x:3":                                                   "w x 1: fail; w x 2: ok; w x 3: info",
		":w:x:1 1:w:x:2 1:commit :r:x:::2":                                                                                "w x 1: ok; w x 2: ok; r x 2: ok",
		"1:w:x:1 2:begin 2:w:x:2 2:commit":                                                                                "w x 1: ok; w x 2: ok",
		":begin :r:x 7:w:x:1 :r:y :commit":                                                                                "r x null, w x 1, r y null: ok",
		"7:w:x:1 :commit:::fail :rollback :w:x:2":                                                                         "w x 1: fail; w x 2: ok",
		":w:x:1 :begin :set_transaction :w:x:2 :w:y:2 :rollback :r:x:::1":                                                 "w x 1: ok; w x 2, w y 2: fail; r x 1: ok",
		":w:x:1 :w:y:1 :commit :w:x:2 :rollback :w:x:3":                                                                   "w x 1, w y 1: ok; w x 2: fail; w x 3: info",
		":begin :delete:x:::0 :update:y:1::false :insert:z:1::0 :delete:z:::1 :end":                                       "delete x false, read-missing y null, delete-existing z null: ok",
		":begin :scan:{} :select:{}:::[] :select::{} :commit":                                                             "scan {} [], scan {} [], scan {} []: ok",
		":begin :insert:x:1::t :insert:x:2::f :insert:y:3::INSERT_0_0 :update:y:4::UPDATE_0 :delete:x:::DELETE_1 :commit": "create x 1, read-missing y null, delete-existing x null: ok",
		":begin :insert:x:1 :insert:y:1:fail :commit::::ROLLBACK":                                                         "create x 1, create y 1: fail",
		":begin :insert:x:1::maybe :commit":                                                                               "does not say whether",
		`:begin :insert:9:1 :scan:{}:::"[[""9""|1]]" :commit`:                                                             "write both alike",
		":begin::NULL :select:x:::NULL :commit":                                                                           "add nil=NULL",
		":insert:x:1 :select:x:::1":                                                                                       "create x 1: ok; r x 1: ok",
		":begin :commit :w:x:1 :commit":                                                                                   "may have committed by themselves",
		":begin :update:x:1::0 :commit":                                                                                   "may or may not mean",
		":begin :rollback_to_savepoint_a :commit":                                                                         "names no savepoint that is in force",
		":begin :scan:x :commit":                                                                                          "has no range",
		":w:x:1 :r:x:::1":                                                                                                 "w x 1: ok; r x 1: ok",
	} {
		text := "p,t,f,k,v,s,o\n"
		for _, row := range strings.Fields(rows) {
			text += "1," + strings.NewReplacer(":", ",", "_", " ", "|", ",").Replace(row) + strings.Repeat(",", 5-strings.Count(row, ":")) + "\n"
		}
		mappings := []string{"txn=t,"}
		if !regexp.MustCompile(`(^| )\d`).MatchString(rows) && regexp.MustCompile("begin|commit|select").MatchString(rows) {
			mappings = append(mappings, "")
		}
		for _, txn := range mappings {
			h, _, err := load(text, importers.Options{Map: txn + "process=p,f=f,key=k,in=v,out=o,outcome=s",
				Statements: true})
			var got []string
			for i := 0; err == nil && i < h.Len(); i++ {
				steps := string(cmp.Or(h.OutLiteral(i), h.InLiteral(i)))
				got = append(got, strings.NewReplacer("],[", ", ", "[[", "", `"`, "", ",", " ").Replace(strings.TrimSuffix(steps, "]]"))+": "+h.Outcome(i).String())
			}
			if all := strings.Join(got, "; "); all != want && (err == nil || !strings.Contains(err.Error(), want)) {
				t.Errorf("%s with %q: %s, error %v; want %s", rows, txn, all, err, want)
			}
		}
	}
}

func TestCommitsOfOtherModelsAreNoStatements(t *testing.T) {
	h, _, err := load(lines("p,f,k,v,a,b", "1,commit,,,1,2", "1,truncate,x,1,3,4"), importers.Options{Map: "process=p,f=f,key=k,in=v,out=v,invoke=a,return=b", Statements: true})
	if err != nil || h.Len() != 2 || h.F(0) != "commit" {
		t.Fatal(err, h)
	}
	if h, _, err = load(lines("p,f,k,v", "1,put,x,1"), importers.Options{Map: "process=p,f=f,key=k,in=v,out=v", Statements: true}); err != nil || h.F(0) != "put" {
		t.Errorf("without times or commits: %v", err)
	}
}
