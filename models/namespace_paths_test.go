package models_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// pathRules are a rule, a history (see objectHistory), and the name of its anomaly, or "" if it is consistent.
var pathRules = [][3]string{
	{"a directory takes its files along",
		`n1 mkdir "a"; n1 create "a/f" =7; n1 rename ["a","b"]; n2 stat "b/f" =7; n2 stat "a/f" ="ENOENT"`, ""},
	{"a file under its old path", `n1 mkdir "a"; n1 create "a/f"; n1 rename ["a","b"]; n2 stat "a/f" =true`, "phantom entry"},
	{"a file lost on the way through a path that nobody names",
		`n1 create "a/x/f"; n1 rename ["a","b"]; n1 rename ["b/x","c"]; n2 stat "c/f" =null`, "missing entry"},
	{"an old directory has no hard link", `n1 stat "a/f" =true; n1 rename ["a","b"]; n2 stat "a" =true`, "phantom entry"},
	{"a new file in an old directory has none", `n1 create "a/f"; n1 rename ["a/f","a/g"]; n2 stat "a/f" =true`, "phantom entry"},
	{"old files may be links", `n1 stat "a/x" =true; n1 rename ["a/f","a/g"]; n2 stat "a/f" =true`, ""},
	{"a new directory is empty", `n1 mkdir "a"; n2 stat "a/f" =true`, "phantom entry"},
	{"a listing of a path", `n1 create "a/f"; n2 readdir "a" =["g"]`, "missing entry"},
	{"a page of a path", `n1 create "a/f"; n2 readdir {"path":"a","offset":0} =["e"]`, ""},
	{"a listing of a missing directory", `n1 create "a/f"; n2 readdir "a" ="ENOENT"`, "missing entry"},
	{"a full directory removed", `n1 create "a/f"; n1 rmdir "a"`, "missing entry"},
	{"a file removed as a directory", `n1 mkdir "a"; n1 create "f"; n1 rename ["f","g"]; n1 rmdir "g"`, "wrong type"},
	{"a file listed as a directory", `n1 mkdir "a"; n1 create "f"; n1 readdir "f" =[]`, "wrong type"},
	{"a directory in place of a file", `n1 create "f"; n1 unlink "f"; n1 mkdir "f"; n1 rmdir "f"`, ""},
	{"a recursive removal", `n1 create "a/f"; n1 delete "a"; n1 mkdir "a"; n1 readdir "a" =[]`, ""},
	{"a full directory replaced", `n1 create "a/f"; n1 rename ["b","a"]`, "missing entry"},
	{"an empty directory called full", `n1 mkdir "a"; n1 create "a/f"; n1 unlink "a/f"; n1 rmdir "a" ="ENOTEMPTY"`, "phantom entry"},
	{"a directory moved into itself", `n1 rename ["a","a/b"]`, "directory loop"},
	{"a create in a missing directory", `n1 rmdir "a"; n1 create "a/f" ="ENOENT"; n1 create "a/f"`, "phantom entry"},
	{"a rename to a missing directory", `n1 create "f"; n1 rename ["f","a/f"] ="ENOENT"; n1 stat "a" =null`, ""},
	{"a rename that misses nothing", `n1 create "f"; n1 mkdir "a"; n1 rename ["f","a/f"] ="ENOENT"`, "missing entry"},
	{"spellings of one path", `n1 create "./a//f"; n2 stat "a/f" =null`, "missing entry"},
	{"an absolute path in its key", `n1 create "/m/f" #/m; n2 stat "f" =null #/m`, "missing entry"},
	{"a key that is renamed", `n1 create "f" #/m/a; n1 rename ["a","b"] #/m; n2 stat "f" =null #/m/a; n2 stat "f" =7 #/m/b`, ""},
	{"a key that a path leads into", `n1 create "f" #/m/a; n2 stat "a/f" =null #/m`, "missing entry"},
	{"a key that only begins like another", `n1 create "f" #/ma; n2 stat "a/f" =null #/m`, ""},
	{"a lookup that answers OK", `n1 unlink "f" ="OK"; n2 stat "f" ="OK"`, "phantom entry"},
	{"the message of ENOENT", `n1 create "f"; n2 stat "f" ="stat:\u0020f:\u0020No\u0020such\u0020file\u0020or\u0020directory"`,
		"missing entry"},
	{"a create that is refused", `n1 unlink "f"; n2 create "f" ="AlreadyExists"`, "phantom entry"},
}

func TestPathRules(t *testing.T) {
	for _, rule := range pathRules {
		s, level, v := checkObject(t, objectModel("namespace:paths"), objectHistory(rule[1]), "linearizable")
		got := strings.TrimPrefix(v.Kind.String(), "consistent")
		for i := range v.Parts {
			if v.Parts[i].Kind == spec.Violation {
				got = string((&anomaly.Case{Subject: s, Level: level}).Explain(t.Context(), &v.Parts[i]).Name)
			}
		}
		if got != rule[2] {
			t.Errorf("%s: got %q, want %q", rule[0], got, rule[2])
		}
	}
}

func TestPathsInEmptyDirectories(t *testing.T) {
	for text, want := range map[string]spec.Kind{
		`n1 create "/top/t/f"; n1 readdir "/top/t" =["f"]`: spec.Consistent,
		`n1 stat "/top/t/f" =true`:                         spec.Violation,
		`n1 create "/top/t/f"; n1 mkdir "/top/t"`:          spec.Violation,
	} {
		h := objectHistory(text)
		h.Header.Initial = history.Null
		if _, _, v := checkObject(t, objectModel("namespace:paths"), h, "linearizable"); v.Kind != want {
			t.Errorf("%s: got %v, want %v", text, v.Kind, want)
		}
	}
}

func TestAmbiguousPathsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		`n1 create "a/../f"`: `".."`,
		`n1 symlink "l"; n1 rename ["l","m"]; n1 create "m/f"`: "symbolic link",
		`n1 create "/a/f"; n1 stat "a/f" =true`:                "only one is absolute",
		`n1 readdir =["a/f"]`:                                  "names are read as paths",
		`n1 rmdir "/"`:                                         "in which all paths begin",
		`n1 stat "f" ="gone"`:                                  `a name is missing as "ENOENT"`,
	} {
		_, err := objectModel("namespace:paths").Bind(objectHistory(text), models.Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestMeaningOfSlashes(t *testing.T) {
	const outlivesParent = `n1 create "a"; n1 create "a/f"; n1 rename ["a","b"]; n2 stat "a/f" =true`
	for _, row := range [][3]string{
		{"namespace", outlivesParent, "namespace:paths for a file system, or --model namespace:flat"},
		{"namespace:flat", outlivesParent, "consistent []"},
		{"namespace:paths", outlivesParent, "violation []"},
		{"namespace", strings.Replace(outlivesParent, "create", "mkdir", 1), "violation [names with slashes are read as paths"},
		{"namespace", outlivesParent + `; n2 readdir =["a/f","b"]`, "consistent ["},
		{"namespace", `n1 create "a/f"; n1 stat "a" =null; n1 create "a"`, "consistent [names with slashes are read as flat"},
		{"namespace", `n1 create "a/f"; n1 unlink "a/f"; n1 readdir =[]`, "consistent [names with slashes are read as flat"},
		{"namespace", `n1 create "a/f"; n2 stat "a/f" =null`, "violation"},
		{"namespace", `n1 create "a/f"; n2 readdir =["a"]`, "cannot tell"},
		{"namespace", `n1 create "a/f"; n2 stat "a" =true`, "cannot tell"},
		{"namespace", `n1 create "a/f"; n1 unlink "./a/f"; n2 stat "a/f" =null`, "cannot tell"},
		{"namespace", `n1 create "f"; n1 unlink "a/../f"; n2 stat "f" =null`, "cannot tell"},
		{"namespace", `n1 create "/m/f" #/m; n2 stat "f" =null #/m`, "violation"},
		{"namespace", `n1 create "f" #/m/a; n2 stat "a/f" =null #/m`, "violation"},
		{"namespace", `n1 create "f" #/m; n1 stat "f" =null #/m/a; n1 rename ["f","a/f"] #/m; n1 stat "f" =true #/m/a`,
			"consistent [names with slashes are read as paths"},
		{"namespace", `n1 create "a/b/f" #/m; n1 unlink "b/f" #/m/a; n1 stat "a/b/f" =null #/m`,
			"consistent [names with slashes are read as paths"},
	} {
		if got := outcome(row[0], objectHistory(row[1]), ""); !strings.Contains(got, row[2]) {
			t.Errorf("%s: %s: got %s, want %s", row[0], row[1], got, row[2])
		}
	}
}

// Pending creates in one subdirectory must not multiply the states of the search.
func TestPendingCreatesAtPathsAreCheap(t *testing.T) {
	text := `n1 mkdir "t/d"`
	for i := range 40 {
		text += fmt.Sprintf(`; n1 create "t/d/f%d" info`, i)
	}
	h := objectHistory(text + `; n2 readdir "t/d" =["f3","f17","f30"]; n2 lookup "t/d/f17" =null`)
	if _, _, v := checkObject(t, objectModel("namespace"), h, "linearizable"); v.Kind != spec.Violation {
		t.Errorf("got %v", v.Kind)
	}
}

// directoryTree is a concrete tree of directories: their paths in order, each followed by a space.
type directoryTree string

func treeOfPaths(paths []string) directoryTree {
	slices.Sort(paths)
	return directoryTree(strings.Join(append(paths, ""), " "))
}

func (w directoryTree) paths() []string { return strings.Fields(string(w)) }

func (w directoryTree) has(path string) bool { return path == "" || slices.Contains(w.paths(), path) }

func parentOf(path string) string { return path[:max(0, strings.LastIndex(path, "/"))] }

func (w directoryTree) list(dir string) (names []string) {
	for _, path := range w.paths() {
		if parentOf(path) == dir {
			names = append(names, fmt.Sprintf("%q", path[len(path)-1:]))
		}
	}
	return names
}

// call performs a system call as POSIX defines it. A rename into the directory itself has no result here.
func (w directoryTree) call(f, path, to string, may func(directoryTree, string)) {
	switch {
	case f == "mkdir" && w.has(path):
		may(w, `"EEXIST"`)
	case f == "mkdir" && w.has(parentOf(path)):
		may(treeOfPaths(append(w.paths(), path)), "")
	case !w.has(path), f == "rename" && !w.has(parentOf(to)):
		may(w, `"ENOENT"`)
	case f == "stat":
		may(w, "true")
	case f == "readdir":
		may(w, "["+strings.Join(w.list(path), ",")+"]")
	case f == "rename" && path == to:
		may(w, "")
	case f == "rename" && strings.HasPrefix(to, path+"/"):
	case f == "rmdir" && w.list(path) != nil, f == "rename" && w.list(to) != nil:
		may(w, `"ENOTEMPTY"`)
	case f == "rmdir":
		may(treeOfPaths(slices.DeleteFunc(w.paths(), func(p string) bool { return p == path })), "")
	default:
		paths := slices.DeleteFunc(w.paths(), func(p string) bool { return p == to })
		for k, p := range paths {
			if strings.HasPrefix(p+"/", path+"/") {
				paths[k] = to + p[len(path):]
			}
		}
		may(treeOfPaths(paths), "")
	}
}

// The model must agree with concrete trees, in every order of the calls.
func TestWorldsOfPaths(t *testing.T) {
	paths := []string{"a", "b", "a", "b", "a/a", "a/b", "b/a", "a/a/b"}
	o := worlds[directoryTree]{model: objectModel("namespace"), starts: []directoryTree{"a a/a "}}
	o.choose = func(r *worldRun[directoryTree], op *worldOp[directoryTree]) {
		path := anyOf(r.Rand, paths...)
		to := anyOf(r.Rand, paths...)
		op.f = anyOf(r.Rand, "mkdir", "mkdir", "rmdir", "stat", "readdir", "rename", "rename")
		op.in = fmt.Sprintf("%q", path)
		if op.f == "rename" {
			op.in = fmt.Sprintf("[%q,%q]", path, to)
		}
		op.run = func(w directoryTree, _ int, may func(directoryTree, string)) { w.call(op.f, path, to, may) }
	}
	violations := 0
	for seed := range *worldRuns / 2 {
		r := o.random(seed)
		want := o.allows(r.ops, true)
		// These operations set up the first tree, before all others.
		setup := []*worldOp[directoryTree]{{f: "readdir", out: "[]"}, {f: "mkdir", in: `"a"`}, {f: "mkdir", in: `"a/a"`}}
		for k, op := range setup {
			op.process = 100
			op.call = 2*k - 10
			op.ret = op.call + 1
		}
		r.ops = append(setup, r.ops...)
		_, _, v := checkObject(t, o.model, r.history(), "linearizable")
		if v.Kind == spec.Unknown || want == (v.Kind == spec.Violation) {
			var text strings.Builder
			err := history.WriteNative(&text, r.history())
			t.Fatalf("seed %d: got %v, but the reference allows it: %v (%v)\n%s", seed, v.Kind, want, err, &text)
		}
		if !want {
			violations++
		}
	}
	if violations < *worldRuns/40 || violations > *worldRuns*9/20 {
		t.Errorf("%d violations: one verdict is too rare", violations)
	}
}
