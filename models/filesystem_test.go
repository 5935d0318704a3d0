package models_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// The start and the end of many histories of close-to-open.
const (
	rewritten = `n1 open; n1 truncate 0; n1 write [0,"ab"]; n1 close; `
	reread    = `; n9 open; n9 read ="ab"`
)

// objectRules are, by model: a rule, a history (see objectHistory), and the name of
// its anomaly, or "" if it is consistent.
var objectRules = map[string][][3]string{
	"namespace": {
		{"a lookup that nobody explains", `n1 lookup "a" =null; n2 lookup "a" =7`, "phantom entry"},
		{"a name created twice", `n1 create "a" =7 @0-5; n2 create "a" =8 @1-6`, "name created twice"},
		{"a name never touched", `n1 lookup "a" =7; n1 unlink "b"; n1 create "c" ="EEXIST"`, ""},
		{"concurrent creates", `n1 create "a" =7 @0-5; n2 create "b" =8 @0-5; n3 create "a" =9 @0-5 #e`, ""},
		{"a rename that replaces", `n1 create "a" =7; n1 create "b" =8; n1 rename ["a","b"]; n2 lookup "b" =7; n2 lookup "a" =null`, ""},
		{"a rename onto a hard link", `n1 create "a" =7; n1 link "b" =7; n1 rename ["a","b"]; n2 lookup "a" =7`, ""},
		{"hard links from before the recording", `n1 readdir =[["a",7],["b",7]]; n1 rename ["a","b"]; n2 lookup "a" =7`, ""},
		{"hard links that show only afterwards", `n1 rename ["a","b"]; n2 lookup "a" =7; n2 lookup "b" =7`, ""},
		{"a kept name with another inode", `n1 create "a" =7; n1 link "b" =7; n1 rename ["a","b"]; n2 lookup "a" =99`, "wrong inode"},
		{"a kept name that was no link", `n1 rename ["a","b"]; n1 rename ["b","c"]; n2 lookup "c" =8; n2 lookup "a" =7`, "wrong inode"},
		{"a kept name that comes back", `n1 rename ["a","b"]; n2 lookup "a" =null; n2 lookup "a" =7`, "phantom entry"},
		{"a rename onto another file", `n1 readdir =[["a",7],["b",8],["c",7]]; n1 rename ["a","b"]; n2 lookup "a" =7`, "phantom entry"},
		{"a new file has no earlier link", `n1 create "a" =7; n1 rename ["a","b"]; n2 lookup "a" =7`, "phantom entry"},
		{"a link elsewhere", `n1 link "x"; n1 link "y" info; n1 create "a"; n1 create "b"; n1 rename ["a","b"]; n2 lookup "a" =true`, "phantom entry"},
		{"a rename across directories", `n1 create "a" =7; n1 rename ["a","b","e"]; n2 lookup "b" =7 #e`, ""},
		{"a rename seen in one directory only", `n1 create "a" =7; n1 rename ["a","b","e"] info; n2 lookup "a" =null; n2 lookup "b" =null #e`, "missing entry"},
		{"a rename that is not atomic", `n1 lookup "b" =null #e; n1 rename ["a","b","e"] @15-90; n2 lookup "b" =7 #e; n2 lookup "a" =7`, "phantom entry"},
		{"a chain of pending operations", `n1 readdir =[]; n1 create "a" info; n2 rename ["a","b"] info; n3 lookup "b" =7`, ""},
		{"a dropped entry", `n1 create "b" =7; n2 readdir 4 =["a","c"]`, "missing entry"},
		{"an entry before the first", `n1 create "a" =7; n2 readdir 0 =["b"]`, "missing entry"},
		{"an unlinked name comes back", `n1 unlink "b"; n2 readdir 0 =["a","b"]`, "phantom entry"},
		{"a wrong inode", `n1 create "b" =7; n2 readdir 0 =[["b",8]]`, "wrong inode"},
		{"an empty listing over a live name", `n1 create "b" =7; n2 readdir 0 =[]`, "missing entry"},
		{"an entry listed twice", `n2 readdir =["a","b","a"]`, "duplicate entry"},
		{"partial pages", `n1 create "a"; n1 create "c"; n2 readdir 0 =["a"]; n2 readdir 1 =["b"]; n2 readdir 3 =[]; n2 readdir 0 =[".",".."]`, ""},
	},
	"extent": {
		{"a torn read", `n1 write [0,"aaaa"]; n2 write [0,"bbbb"] @20-40; n3 read [0,4] ="aabb"`, "torn read"},
		{"a read of what was cut off", `n1 write [0,"abcd"]; n1 truncate 2; n2 read [0,4] ="abcd"`, "read of truncated data"},
		{"a read after truncation", `n1 write [0,"abcd"]; n1 truncate 2; n2 read [0,4] ="ab"; n1 write [3,"x"]; n2 read ={"hex":"61620078"}`, ""},
		{"a truncated file keeps its size", `n1 write [0,"abcd"]; n1 truncate 2; n2 read =[97,98,0,0]`, "wrong size"},
		{"a truncation does not extend the file", `n1 truncate 4; n2 read [0,4] =[0,0]`, "wrong size"},
		{"a hole is missing", `n1 write [8,[0]]; n2 read [0,4] =""`, "wrong size"},
		{"reads disagree on the size", `n1 read ="a"; n2 read =[97,0]`, "wrong size"},
		{"an empty write does not extend the file", `n1 truncate 0; n1 write [4,""]; n2 read =""`, ""},
		{"fallocate may keep the size", `n1 truncate 0; n1 fallocate [0,2]; n2 read =""`, ""},
		{"fallocate may extend the file", `n1 truncate 0; n1 fallocate [0,2]; n2 read =[0,0]`, ""},
		{"fallocate extends the file too far", `n1 truncate 0; n1 fallocate [0,2]; n2 read =[0,0,0]`, "wrong size"},
		{"a pending write makes a hole", `n1 truncate 0; n1 write [8,"a"] info; n2 read [0,2] =[0,0]`, ""},
		{"the size is lost in a crash", `n2 truncate 0; n1 truncate 2; n1 crash; n2 read =""`, ""},
		{"only the size survives a crash", `n2 truncate 0; n1 write [0,"ab"]; n1 crash; n2 read =[0,0]`, ""},
		{"the size is lost before the crash", `n2 truncate 0; n1 truncate 2; n2 read =""; n1 crash`, "wrong size"},
		{"a synced size is lost", `n2 truncate 0; n1 truncate 2; n1 fsync; n1 crash; n2 read =""`, "wrong size"},
		{"the size was synced by another node", `n2 truncate 0; n1 truncate 2; n2 fsync; n1 crash; n2 read =""`, ""},
		{"one of two sizes is synced", `n3 truncate 0; n1 write [4,[0]]; n2 write [8,[0]]; n1 fsync; n1 crash; n2 crash; n3 read [0,4] =""`, "wrong size"},
		{"only the first of two sizes survives", `n2 truncate 2; n1 truncate 0; n1 truncate 2; n1 crash; n2 read =""`, ""},
		{"a lost size comes back", `n2 truncate 0; n1 truncate 2; n1 crash; n2 read =""; n2 read =[0,0]`, "wrong size"},
		{"bytes never touched", `n1 write [0,"ab"]; n2 read [1,3] ="bxy"`, ""},
		{"fallocate forgets", `n1 write [0,"abcd"]; n1 fallocate [1,2]; n2 read 0 ="axyd"`, ""},
		{"a short write", `n1 write [0,"abcd"] =2; n2 read ="ab"`, ""},
		{"lost in a healthy cluster", `n1 write [0,"ab"]; n2 read [0,2] =""`, "lost write"},
		{"lost after a good fsync", `n1 write [0,"ab"]; n1 fsync; n1 crash; n2 read =""`, "lost write"},
		{"synced bytes under a lost write", `n1 write [0,"ab"]; n1 fsync; n1 write [0,"cd"]; n1 crash; n2 read =""`, "lost write"},
		{"lost after a read", `n1 write [0,"ab"]; n2 read ="ab"; n1 crash; n2 read =""`, "reads disagree"},
		{"a node misses its own write", `n1 write [0,"ab"]; n1 read ="" @20-30; n1 crash`, "lost write"},
		{"lost before the crash", `n1 write [0,"ab"]; n2 read =""; n1 crash`, "lost write"},
		{"missed before the crash, during a slow read", `n1 write [0,"ab"]; n3 read ="" @20-90; n2 read =""; n1 crash`, "lost write"},
		{"missed by its node, during a slow read", `n1 write [0,"ab"]; n3 read ="" @20-90; n1 read ="" @30-45; n1 crash`, "lost write"},
		{"seen before the crash, during a slow read", `n1 write [0,"ab"]; n3 read ="" @20-90; n2 read ="ab"; n1 crash`, "reads disagree"},
		{"synced during a slow read", `n1 write [0,"ab"]; n3 read ="" @20-90; n1 fsync; n1 crash; n2 read =""`, "lost write"},
		{"overwritten and synced during a slow read", `n1 write [0,"ab"]; n3 read ="" @20-90; n1 write [0,"cd"]; n1 fsync; n1 crash`, "lost write"},
		{"a lost write comes back", `n1 write [0,"ab"]; n1 crash; n2 read =""; n2 read ="ab"`, "reads disagree"},
		{"missed between two crashes", `n1 write [0,"a"]; n2 write [0,"b"]; n2 crash; n3 read ="" @40-90; n4 read =""; n1 crash`, "lost write"},
		{"only the later of two writes is lost", `n1 write [0,"a"]; n2 write [0,"b"]; n2 crash; n3 read ="a"; n1 fsync; n1 read ="a"; n1 crash`, ""},
		{"only the unread half is lost", `n1 write [0,"ab"]; n3 read ="a" @20-90; n2 read [0,1] ="a"; n1 crash; n1 fsync; n2 read ="a"`, ""},
		{"lost with another node", `n1 write [0,"ab"]; n2 crash; n2 read =""`, "lost write"},
		{"written after the restart", `n1 crash; n1 restart; n1 write [0,"ab"]; n2 read =""`, "lost write"},
		{"lost with the crashed holder", `n1 write [0,"ab"]; n2 fsync; n1 crash; n2 read =""`, ""},
		{"lost after EIO", `n1 write [0,"ab"]; n1 fsync ="EIO"; n1 fsync fail; n1 crash; n2 read =""`, ""},
		{"synced only after the restart", `n1 write [0,"ab"]; n1 crash; n1 fsync; n1 read =""`, ""},
	},
	"rw-mutex:ttl=50ns": {
		{"two exclusive holders", `n1 lock; n2 lock`, "two lock holders"},
		{"shared during exclusive", `n1 lock; n2 rlock; n1 unlock`, "two lock holders"},
		{"release of nothing", `n1 unlock`, "release without the lock"},
		{"shared together", `n1 rlock; n2 rlock; n1 unlock; n2 unlock; n3 lock`, ""},
		{"freed by its lease", `n1 lock; n1 crash; n2 try-lock =false; n2 lock`, ""},
		{"held beyond its lease", `n1 lock; n1 crash; n2 try-lock =false @71-75`, "lock wrongly refused"},
		{"the node is active afterwards", `n1 lock; n1 crash; n2 lock; n1 rlock #e`, "two lock holders"},
		{"a node that is cut off goes on calling", `n1 lock; n2 lock @70-75; n1 rlock #e @80-85 fail; n1 rlock #e @90-95 info`, ""},
		{"the node restarts", `n1 lock; n1 crash; n2 lock; n1 restart; n1 rlock #e`, ""},
		{"a node silent for longer than its lease", `n1 lock; n2 lock @70-75`, ""},
		{"held before the recording", `n1 unknown; n2 try-rlock =false; n1 unlock; n2 lock`, ""},
	},
	"rw-mutex": {{"early holders end with a writer", `n1 unknown; n1 unlock; n2 lock; n3 unlock`, "release without the lock"}},
	"owner-mutex": {
		{"a refused attempt names no owner", `n1 lock {"owner":"x"}; n1 try-lock {"owner":"z"} =false; n1 unlock`, ""},
		{"nor does one that comes last", `n1 lock; n2 unlock; n1 try-lock {"owner":"n2"} info`, "release without the lock"},
		{"a pending acquire that was not granted", `n1 lock {"owner":"x"}; n1 lock {"owner":"z"} info; n1 unlock; n2 lock {"owner":"z"}`, ""},
		{"one of two that was", `n1 lock {"owner":"y"} info; n2 try-lock =false; n1 lock {"owner":"z"} info; n1 unlock; n2 lock`, ""},
		{"one for another client's owner", `n2 lock {"owner":"z"}; n2 unlock; n1 lock {"owner":"z"} info; n1 unlock`, ""},
		{"an owner for each lock", `n1 lock {"owner":"x"}; n1 lock {"owner":"y"} #e; n1 unlock; n1 unlock #e`, ""},
		{"a pending release does not make owners of ids", `n1 lock "uid-1"; n1 unlock "uid-2"; n1 unlock "uid-1" info`, ""},
	},
	"block": {
		{"reserved twice", `n1 reserve 4; n2 reserve 4`, "block reserved twice"},
		{"overlapping ranges", `n1 reserve [0,8]; n2 reserve [7,8]`, "block reserved twice"},
		{"released twice", `n1 reserve 4; n1 release 4; n2 release 4`, "block released twice"},
		{"reserved before the recording", `n1 release [0,8]`, ""},
		{"reuse after release", `n1 reserve [0,8]; n1 release [0,4]; n2 reserve [0,4]; n2 reserve 8`, ""},
	},
	"generation": {
		{"a commit under a fenced generation", `n1 commit 3 ="fenced"; n1 commit 3`, "commit after a fence"},
		{"a commit under an older one", `n2 fence [3,"n1"]; n1 commit 2`, "commit after a fence"},
		{"overlapping healthy commits", `n1 commit 3 @0-9; n1 commit 3 @1-8; n1 commit 3 ="fenced" @2-3; n2 commit 3`, ""},
		{"a restart adopts the new generation", `n1 commit 3 ="fenced"; n1 commit 4`, ""},
	},
	"close-to-open": {
		{"opened after the close", rewritten + `n2 open; n2 read ="ab"`, ""},
		{"old bytes", rewritten + `n2 open; n2 read ="ax"`, "missed write"},
		{"an old, smaller size", rewritten + `n2 open; n2 read ="a"`, "wrong size"},
		{"an old, greater size", rewritten + `n2 open; n2 read =[97,98,0]`, "wrong size"},
		{"a part of the file", rewritten + `n2 open; n2 read [0,1] ="a"; n2 read [1,9] ="b"; n2 read [7,1] =""`, ""},
		{"opened before the close returned", rewritten + `n2 open @44-50; n2 read ="x"` + reread, ""},
		{"opened before the recording", rewritten + `n2 read ="x"` + reread, ""},
		{"an older descriptor", `n2 open; ` + rewritten + `n2 open; n2 read ="x"` + reread, ""},
		{"a reader excuses nothing", `n3 open; ` + rewritten + `n2 open; n2 read ="xb"`, "missed write"},
		{"nor does a later writer", rewritten + `n3 open; n2 open; n2 read ="xb"; n3 write [0,"x"]`, "missed write"},
		{"a read during a write", rewritten + `n2 open; n3 open; n3 write [0,"ab"]; n2 read =""; n3 close` + reread, ""},
		{"its own write", `n1 open; n1 write [0,"a"]; n1 read ="x"; n1 close`, "missed write"},
		{"its own write, never closed", `n1 open; n1 write [0,"a"]; n1 read ="x"`, "missed write"},
		{"its own truncation, never closed", rewritten + `n2 open; n2 truncate 1; n2 read ="ab"`, "wrong size"},
		{"its own write, before a pending close", `n1 open; n1 write [0,"a"]; n1 read ="x"; n1 close info`,
			"missed write"},
		{"its own write, before a pending one", `n1 open; n1 write [0,"a"]; n1 read ="x"; n1 write [0,"x"] info`,
			"missed write"},
		{"its own write, before another writer",
			`n1 open; n1 write [0,"a"]; n1 read ="x"; n2 open; n2 write [0,"x"]; n1 close`, "missed write"},
		{"its own write, after another writer",
			rewritten + reread[2:] + `; n1 open; n1 write [0,"a"]; n2 open; n2 write [0,"x"]; n1 read ="x"`, ""},
		{"its own write, before a failed close",
			rewritten + reread[2:] + `; n1 open; n1 write [0,"x"]; n1 read ="ab"; n1 close ="EIO"`, ""},
		{"its own pending write", rewritten + reread[2:] + `; n1 open; n1 write [0,"x"] info; n1 read ="ab"`, ""},
		{"its own write, after what may be a crash",
			rewritten + reread[2:] + `; n1 open; n1 write [0,"x"]; n1 open; n1 read ="ab"`, ""},
		{"another's write, never closed", rewritten + reread[2:] + `; n1 open; n1 write [0,"x"]` + reread, ""},
		{"a short write", rewritten + `n2 open; n2 write [0,"ax"] =1; n2 close` + reread, ""},
		{"a hole", rewritten + `n2 open; n2 truncate 1; n2 truncate 2; n2 close` + reread, "missed write"},
		{"two writers", `n2 open; ` + rewritten + `n2 write [5,"z"]; n2 close; n3 open; n3 read ="?"; ` + rewritten +
			`n3 close` + reread, ""},
		{"a failed close", rewritten + `n2 open; n2 read ="ab"; n2 write [0,"x"]; n2 close ="EIO"` + reread, ""},
		{"a failed fsync", rewritten + `n2 open; n2 read ="ab"; n2 truncate 0; n2 fsync fail; n2 close` + reread, ""},
		{"a pending write", rewritten + `n2 open; n2 read ="ab"; n2 write [0,"x"] info; n2 close` + reread, ""},
	},
	"page-cache": {
		{"invalidated each time", `n1 invalidate; n1 yield; n1 invalidate; n1 yield`, ""},
		{"no invalidation", `n1 invalidate #e; n2 invalidate; n1 yield`, "missing invalidation"},
		{"not finished", `n1 invalidate @10-22; n1 yield`, "unfinished invalidation"},
		{"reused", `n1 invalidate; n1 yield; n1 yield`, "reused invalidation"},
		{"failed", `n1 invalidate ="EIO"; n1 invalidate fail; n1 yield`, "failed invalidation"},
		{"a session that is gone", `n1 invalidate ="gone"; n1 yield`, ""},
		{"a node that caches nothing", `n1 yield; n2 invalidate; n2 yield`, ""},
		{"invalidated before the recording", `n1 unknown; n1 yield; n1 invalidate; n1 yield`, ""},
	},
	"lease:ttl=50ns": {
		{"granted during a lease", `n1 acquire; n2 acquire`, "two lock holders"},
		{"granted after it", `n1 acquire; n2 acquire @55-60; n1 renew =false @70-71; n1 release @72-73; n2 write @74-75`, ""},
		{"granted during a renewal", `n1 acquire; n1 renew; n2 acquire @55-60`, "two lock holders"},
		{"a client does not know that it lost it", `n1 acquire "5ns"; n2 acquire; n1 write`, "lost lease"},
		{"a client releases another's lock", `n1 acquire "5ns"; n2 acquire; n1 release =true`, "lost lease"},
		{"a refused acquire sets no time to live", `n1 acquire "15ns"; n1 acquire "1s" =false; n1 renew; n2 acquire @50-55`, ""},
		{"nor does a failed one", `n1 acquire; n1 acquire "1ns" fail; n1 renew; n2 acquire @70-75`, "two lock holders"},
		{"a pending one need not", `n1 acquire "15ns"; n1 acquire "1s" info; n1 renew; n2 acquire @50-55`, ""},
		{"a refused acquire sets no owner", `n1 acquire; n1 acquire {"owner":"z"} =false; n1 acquire {"owner":"y"} fail; n1 write`, ""},
		{"nor does it lend the holder's", `n2 acquire; n1 acquire {"owner":"n2"} =false; n1 write`, "lost lease"},
		{"a pending one does if it was granted", `n1 acquire {"owner":"z"} info; n1 write; n1 release {"owner":"z"} =true`, ""},
		{"and not otherwise", `n1 acquire; n1 acquire {"owner":"z"} info; n1 write`, ""},
		{"one that cannot have been excuses nothing", `n1 acquire; n1 acquire {"owner":"z"} info; n1 renew =false`, "lease ended early"},
		{"expired early", `n1 acquire; n1 renew =false`, "lease ended early"},
		{"held before the recording", `n1 unknown; n2 acquire =false; n1 renew; n1 release`, ""},
	},
	"fenced-lease:ttl=5ns": {
		{"the old holder is fenced off", `n1 acquire =33; n2 acquire =34; n1 write 33; n2 write 34; n1 write 33 =false`, ""},
		{"the old holder gets through", `n1 acquire =33; n2 acquire =34; n2 write 34; n1 write 33`, "stale token accepted"},
		{"a token is issued twice", `n1 acquire =33; n2 acquire =33`, "token not increasing"},
	},
	"register": {
		{"the initial value is written later", `n1 unknown; n1 read =1; n1 write 2; n1 read =1; n1 write 1`, "stale read"},
		{"the initial value is written concurrently", `n1 unknown; n1 write 1 @0-99; n2 read =1; n2 write 2; n2 read =1`, ""},
	},
}

// objectHistory parses "NODE F [INPUT] [=OUTPUT] [#KEY] [@CALL-RETURN] [info|fail]; ...".
// By default, the nth operation runs from 10n to 10n+5.
func objectHistory(text string) *history.Raw {
	h := &history.Raw{}
	for n, line := range strings.Split(text, ";") {
		w, at := strings.Fields(line), int64(10*n+10)
		op := history.Op[history.Value, history.Value]{Process: h.Len(), Node: w[0], F: w[1], Key: "d", Invoke: at, Return: at + 5}
		for _, word := range w[2:] {
			switch {
			case word == "info":
				op.Outcome, op.Return = history.Info, history.Never
			case word == "fail":
				op.Outcome = history.Fail
			case word[0] == '=':
				op.Out = jsonValue(word[1:])
			case word[0] == '#':
				op.Key = word[1:]
			case word[0] == '@':
				fmt.Sscanf(word, "@%d-%d", &op.Invoke, &op.Return)
			default:
				op.In = jsonValue(word)
			}
		}
		switch op.F {
		case "unknown":
			h.Header.InitialUnknown = true
		case "crash", "restart":
			h.Notes = append(h.Notes, history.Note{Name: op.F, From: at, To: at, Detail: history.String(op.Node)})
		default:
			h.Add(&op)
			h.Clients = append(h.Clients, history.String(op.Node))
		}
	}
	return h
}

func TestObjectRules(t *testing.T) {
	for model, rules := range objectRules {
		for _, rule := range rules {
			t.Run(model+"/"+rule[0], func(t *testing.T) {
				s, level, v := checkObject(t, objectModel(model), objectHistory(rule[1]), "linearizable")
				got := strings.TrimPrefix(v.Kind.String(), "consistent")
				for i := range v.Parts {
					if v.Parts[i].Kind == spec.Violation {
						a := (&anomaly.Case{Subject: s, Level: level}).Explain(t.Context(), &v.Parts[i])
						got = string(a.Name)
						t.Log(a.Size, a.Context, a.Conclusion)
					}
				}
				if got != rule[2] {
					t.Errorf("got %q, want %q", got, rule[2])
				}
			})
		}
	}
}

// Without real time, a read from after the crash can be ordered before the node's own.
func TestNodeSeesItsOwnWriteWhenSequential(t *testing.T) {
	h := objectHistory(`n1 write [0,"a"]; n1 read ="b"; n1 crash; n2 read ="b"`)
	ordered := &history.Raw{About: h.About}
	for i, process := range []int{0, 0, 2} {
		op := h.Op(i)
		op.Process = process
		ordered.Add(&op)
	}
	if _, _, v := checkObject(t, objectModel("extent"), ordered, "sequential"); v.Kind != spec.Violation {
		t.Errorf("got %v", v.Kind)
	}
}

// A window must not assume that the file is still as it began.
func TestWindowForgetsTheInitialState(t *testing.T) {
	effort.Slow(t)
	h := objectHistory(`n1 write [0,"a"]` + strings.Repeat(`; n1 write [1,"b"]; n2 read [0,1] ="a"`, 40))
	h.Header.Initial = history.Null
	s, level, _ := checkObject(t, objectModel("extent"), h, "linearizable")
	v, err := consistency.CheckSubject(t.Context(), s, level, consistency.Options{Workers: 1, MaxMemory: 1 << 30, MaxStates: 20, Mute: true})
	if err != nil || v.Kind != spec.Unknown {
		t.Errorf("got %+v, %v; want it to run out of states", v, err)
	}
}

func TestObjectsRejectBadInput(t *testing.T) {
	for _, c := range [][3]string{
		{"namespace", `n1 readdir 0 =["b","a"]`, "sorted"},
		{"namespace", `n1 create "a" =-17`, "record other errors"},
		{"namespace", `n1 rename {"from":"a","to":"b","directory":"e"}`, `"dir"`},
		{"extent", `n1 read [0,1] ="ab"`, "more bytes"},
		{"extent", `n1 write [9223372036854775807,"ab"]`, "offset"},
		{"lease", `n1 acquire`, "no time to live"},
		{"lease", `n1 acquire 5`, "a duration"},
		{"lease", `n1 acquire "5s" =7`, "fenced-lease"},
		{"queue", `n1 unknown; n1 dequeue =1`, "an unknown state"},
	} {
		if _, err := objectModel(c[0]).Bind(objectHistory(c[1]), models.Options{}); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s, %s: got %v, want %q", c[0], c[1], err, c[2])
		}
	}
}

// Without spec.Footprint, the search tries every subset of the pending creates.
func TestPendingCreatesAreCheap(t *testing.T) {
	text := `n1 readdir =[]`
	for i := range 40 {
		text += fmt.Sprintf(`; n1 create "f%d" info`, i)
	}
	h := objectHistory(text + `; n2 readdir =["f3","f17","f30"]; n2 lookup "f17" =null`)
	if _, _, v := checkObject(t, objectModel("namespace"), h, "linearizable"); v.Kind != spec.Violation {
		t.Errorf("got %v", v.Kind)
	}
}

// Without spec.Model.Unknown, the search tries both outcomes of each race.
func TestLateViolationIsCheap(t *testing.T) {
	effort.Slow(t)
	text := ""
	for i := range 40 {
		text += fmt.Sprintf(`n1 write [%d,"a"] @%d-%d; n2 write [%[1]d,"b"];`, i, 20*i+10, 20*i+25)
	}
	if _, _, v := checkObject(t, objectModel("extent"), objectHistory(text+`n1 write [0,"c"]; n2 read [0,1] ="a"`), "linearizable"); v.Kind != spec.Violation {
		t.Errorf("got %v", v.Kind)
	}
}

// Without real time, the first read may have seen the later write.
func TestFirstReadNeedNotBeInitial(t *testing.T) {
	h := objectHistory(`n1 unknown; n1 read =1; n2 read =2; n3 write 1`)
	if _, _, v := checkObject(t, objectModel("register"), h, "sequential"); v.Kind != spec.Consistent {
		t.Errorf("got %v", v.Kind)
	}
}

// The state must not grow with each change of the size that a crash may undo.
func TestManyUnsyncedSizes(t *testing.T) {
	h := objectHistory(strings.Repeat(`n1 truncate 1; n1 write [0,"ab"]; `, 5000) + `n1 crash; n2 read ="ab"`)
	if _, _, v := checkObject(t, objectModel("extent"), h, "linearizable"); v.Kind != spec.Consistent {
		t.Errorf("got %v", v.Kind)
	}
}
