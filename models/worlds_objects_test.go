package models_test

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/models"
)

// digits lists all arrays whose first n elements are below base.
func digits(n, base int) [][4]int {
	all := [][4]int{{}}
	for i := range n {
		for _, w := range all {
			for w[i] = 1; w[i] < base; w[i]++ {
				all = append(all, w)
			}
		}
	}
	return all
}

// fileNames are d/a, d/b, d/c and e/a: their inodes (0: none), and what made each
// ("": it is from before the recording).
type fileNames struct {
	inode [4]int
	by    [4]string
}

var worldDirs, worldNames = []string{"d", "d", "d", "e"}, []string{`"a"`, `"b"`, `"c"`, `"a"`}

// namespaceWorlds use the first n names.
func namespaceWorlds(n int, fs ...string) worlds[fileNames] {
	type W = fileNames
	o := worlds[W]{model: objectModel("namespace")}
	for _, inodes := range digits(n, 3) {
		o.starts = append(o.starts, W{inode: inodes})
	}
	o.choose = func(r *worldRun[W], op *worldOp[W]) {
		at, to, told := r.IntN(n), r.IntN(n), r.IntN(4) > 0
		op.key, op.in, op.f = worldDirs[at], worldNames[at], anyOf(r.Rand, fs...)
		switch op.f {
		case "rename":
			op.in = fmt.Sprintf(`{"from":%s,"to":%s,"dir":%q}`, worldNames[at], worldNames[to], worldDirs[to])
		case "readdir":
			op.in = anyOf(r.Rand, "", "0", "5")
		}
		number := func(inode int) string { return map[bool]string{true: strconv.Itoa(inode), false: "true"}[told] }
		op.run = func(w W, _ int, may func(W, string)) {
			if worldDirs[at] != worldDirs[to] && op.f == "rename" {
				may(w, `"ENOENT"`) // the other directory may be gone
			}
			switch inode, creates := w.inode[at], op.f == "create" || op.f == "link"; {
			case op.f == "readdir":
				w.list(op, may)
			case creates && inode > 0:
				may(w, `"EEXIST"`)
			case creates:
				for w.inode[at], w.by[at] = 1, op.f; w.inode[at] < 3; w.inode[at]++ {
					may(w, number(w.inode[at]))
				}
			case inode == 0:
				may(w, `"ENOENT"`)
			case op.f == "lookup":
				may(w, number(inode))
			case op.f == "unlink":
				w.inode[at], w.by[at] = 0, ""
				may(w, "")
			default:
				w.rename(at, to, may)
			}
		}
	}
	return o
}

func (w fileNames) list(op *worldOp[fileNames], may func(fileNames, string)) {
	var list []string
	for i, inode := range w.inode {
		if inode > 0 && worldDirs[i] == op.key {
			list = append(list, "["+worldNames[i]+","+strconv.Itoa(inode)+"]")
		}
	}
	for i := range len(list) + 1 {
		for j := i; j <= len(list); j++ {
			if j-i == len(list) || op.in == "5" || op.in == "0" && i == 0 && j > 0 {
				may(w, "["+strings.Join(list[i:j], ",")+"]")
			}
		}
	}
}

func (w fileNames) rename(from, to int, may func(fileNames, string)) {
	inode, by := w.inode[from], w.by[from]
	link := by == "link" || w.by[to] == "link"
	if kept := w; from != to && inode == w.inode[to] && (link || by == "" && w.by[to] == "") {
		if kept.by[to] = by; link {
			kept.by[from] = "link"
		}
		may(kept, "")
	}
	w.inode[from], w.by[from] = 0, ""
	w.inode[to], w.by[to] = inode, by
	may(w, "")
}

// doomedFile decides at each write which of its bytes the crash will undo. A state
// in which such a byte is then synced, or read before the crash, is impossible.
type doomedFile struct {
	bytes  [4]int
	doomed [3]bool
	missed bool // by a read, even if the byte was overwritten since
	size   int
	// After the crash, the size may be anything from least to most.
	least, most int
}

// resized returns w with its size raised to floor, or lowered to ceiling.
func (w doomedFile) resized(floor, ceiling int, losable bool) doomedFile {
	resize := func(size int) int { return min(max(size, floor), ceiling) }
	w.size = resize(w.size)
	if losable {
		w.least = min(w.least, resize(w.least))
		w.most = max(w.most, resize(w.most))
	} else {
		w.least = resize(w.least)
		w.most = resize(w.most)
	}
	return w
}

func (w doomedFile) write(from int, data []int, losable bool, may func(doomedFile, string)) {
	if len(data) == 0 {
		may(w, "")
		return
	}
	if w.doomed[from] = true; losable {
		w.write(from+1, data[1:], losable, may)
	}
	w.bytes[from], w.doomed[from] = data[0], false
	w.write(from+1, data[1:], losable, may)
}

func extentWorlds() worlds[doomedFile] {
	type W = doomedFile
	var starts []W
	for _, bytes := range digits(3, 3) {
		for size := 3; size >= 0 && bytes[size] == 0; size-- {
			starts = append(starts, W{bytes: bytes, size: size, least: size, most: size})
		}
	}
	list := func(data []int) string { return strings.ReplaceAll(fmt.Sprint(data), " ", ",") }
	return worlds[W]{model: objectModel("extent"), starts: starts, crashes: true, choose: func(r *worldRun[W], op *worldOp[W]) {
		from := r.IntN(3)
		data := []int{1 + r.IntN(2), 1 + r.IntN(2), 1 + r.IntN(2)}[:1+r.IntN(3-from)]
		op.f = anyOf(r.Rand, "write", "write", "write", "read", "read", "read", "read", "fsync", "fsync", "truncate", "fallocate")
		op.in = map[string]string{"write": fmt.Sprintf("[%d,%s]", from, list(data)), "read": list([]int{from, len(data)}),
			"truncate": fmt.Sprint(from), "fallocate": list([]int{from, 1})}[op.f]
		losable, alive := op.node == 0 && op.call <= r.crash, op.node == 0 && op.call < r.crash
		op.run = func(w W, _ int, may func(W, string)) {
			switch op.f {
			case "write":
				w.resized(from+len(data), 3, losable).write(from, data, losable, may)
			case "truncate":
				w.resized(from, from, losable).write(from, make([]int, 3-from), losable, may)
			case "fallocate":
				for b := range 3 {
					w.write(from, []int{b}, false, may)
					w.resized(from+1, 3, false).write(from, []int{b}, false, may)
				}
			case "fsync":
				if may(w, `"EIO"`); !alive || w.doomed == [3]bool{} && !w.missed {
					if alive {
						w.least, w.most = w.size, w.size
					}
					may(w, "")
				}
			default:
				least, most := w.least, w.most
				if alive || op.pending || op.ret < r.crash {
					least, most = w.size, w.size
				}
				for pos := from; pos < 3; pos++ {
					if w.doomed[pos] && (alive || op.pending || op.ret < r.crash) {
						return
					}
					if w.missed = w.missed || w.doomed[pos]; pos+1 == from+len(data) && pos < most {
						may(w.resized(pos+1, 3, false), list(w.bytes[from:pos+1]))
					}
				}
				for end := 2; end >= from && w.bytes[end] == 0; end-- { // the file may end here
					floor := end
					if end == from { // an empty result does not show that the file reaches so far
						floor = 0
					}
					if end < from+len(data) && least <= end && floor <= most {
						may(w.resized(floor, end, false), list(w.bytes[from:end]))
					}
				}
			}
		}
	}}
}

func blockWorlds() worlds[[4]int] {
	type W = [4]int
	return worlds[W]{model: objectModel("block"), starts: digits(4, 2), choose: func(r *worldRun[W], op *worldOp[W]) {
		from, n, to := r.IntN(3), 1+r.IntN(2), r.IntN(2)
		op.f, op.in = []string{"release", "reserve"}[to], fmt.Sprintf("[%d,%d]", from, n)
		op.run = func(w W, _ int, may func(W, string)) {
			if w[from] != to && w[from+n-1] != to {
				w[from], w[from+n-1] = to, to
				may(w, "")
			}
		}
	}}
}

func generationWorlds() worlds[[3]int] {
	type W = [3]int
	return worlds[W]{model: objectModel("generation"), starts: []W{{}}, choose: func(r *worldRun[W], op *worldOp[W]) {
		g, node := 1+r.IntN(3), r.IntN(4)
		if op.f, op.in = anyOf(r.Rand, "commit", "commit", "fence"), fmt.Sprint(g); op.f == "fence" && node < 3 {
			op.in = fmt.Sprintf(`[%d,"n%d"]`, g, node)
		}
		op.run = func(w W, _ int, may func(W, string)) {
			if op.f == "commit" {
				if g > w[op.node] {
					may(w, "true")
				}
				w[op.node] = max(w[op.node], g) // by a fence that was not recorded
				may(w, `"fenced"`)
				return
			}
			for n := range w {
				if n == node || node == 3 {
					w[n] = max(w[n], g)
				}
			}
			may(w, "")
		}
	}}
}

// sharedLock counts each node's holds: those of completed acquires, and of pending ones.
type sharedLock struct {
	holds     [3][2]int8
	exclusive bool
}

func sessionWorlds() worlds[sharedLock] {
	type W = sharedLock
	const ttl = 4
	return worlds[W]{model: objectModel("rw-mutex:ttl=4ns"), starts: []W{{}}, timed: true, crashes: true, choose: func(r *worldRun[W], op *worldOp[W]) {
		op.f = anyOf(r.Rand, "try-acquire-read", "try-acquire-write", "release")
		exclusive, kind := op.f == "try-acquire-write", map[bool]int{true: 1}[op.pending]
		op.run = func(w W, t int, may func(W, string)) {
			if r.crash > 0 && t > r.crash+ttl {
				w.holds[0][0] = 0
			}
			for node, holds := range w.holds {
				if lapsed := w; holds != [2]int8{} && (t >= r.lastEvent(node, false)+ttl || node == 0 && r.crash > 0 && t >= r.lastEvent(0, false)) {
					lapsed.holds[node] = [2]int8{}
					op.run(lapsed, t, may)
				}
			}
			switch {
			case op.f == "release":
				for k, n := range w.holds[op.node] {
					if next := w; n > 0 {
						next.holds[op.node][k]--
						may(next, "")
					}
				}
			case w.holds != [3][2]int8{} && (w.exclusive || exclusive):
				may(w, "false")
			default:
				w.holds[op.node][kind]++
				w.exclusive = exclusive
				may(w, "true")
			}
		}
	}}
}

// timedLock has no owner while that is 0; token is the holder's, if it was recorded.
// won has a bit for each operation that named an owner and succeeded.
type timedLock struct{ owner, until, ttl, grantTTL, token, issued, written, won int }

// leaseCall is an input of a lease; 0 is what it does not name.
type leaseCall struct{ ttl, owner, token int }

// chooseLease picks an operation. With owners, each node has two to name, and
// now and then names one of another node.
func chooseLease(r *worldRun[timedLock], op *worldOp[timedLock], fenced, owners bool) (c leaseCall) {
	op.f, c.token = anyOf(r.Rand, "acquire", "acquire", "acquire", "acquire", "renew", "renew", "release", "write"), 1+op.call/6+r.IntN(3)
	var fields []string
	if op.f == "acquire" || op.f == "renew" && r.IntN(2) == 0 {
		c.ttl = 3 + r.IntN(12)
		fields = append(fields, fmt.Sprintf(`"ttl":"%dns"`, c.ttl))
	} else if fenced && op.f != "renew" {
		fields = append(fields, fmt.Sprintf(`"token":%d`, c.token))
	}
	if owners && r.IntN(3) < map[bool]int{true: 2, false: 1}[op.f == "acquire"] {
		c.owner = 10 + (2*op.node+anyOf(r.Rand, 0, 0, 0, 1, 1, 1, 2))%6
		fields = append(fields, fmt.Sprintf(`"owner":%d`, c.owner))
	}
	op.in = "{" + strings.Join(fields, ",") + "}"
	return c
}

func leaseWorlds(fenced, owners bool) worlds[timedLock] {
	type W = timedLock
	named := map[*worldOp[W]]int{}
	return worlds[W]{model: objectModel(map[bool]string{true: "fenced-"}[fenced] + "lease"), starts: []W{{}}, timed: true, choose: func(r *worldRun[W], op *worldOp[W]) {
		c, self := chooseLease(r, op, fenced, owners), slices.Index(r.ops, op)
		named[op] = c.owner
		op.run = func(w W, t int, may func(W, string)) {
			me := op.node + 1
			for i, other := range r.ops[:self] {
				answered := !other.pending && other.out != "false" && other.f != "release" && named[other] != 0
				if other.node == op.node && (answered || w.won>>i&1 == 1) {
					me = named[other]
				}
			}
			if w.owner != 0 && t >= w.until {
				op.run(w.freed(), t, may)
			}
			w.lease(op, c, cmp.Or(c.owner, me), fenced, func(next W, out string) {
				if out != "false" && c.owner != 0 && op.pending && (op.f == "acquire" || op.f == "renew") {
					next.won |= 1 << self
				}
				may(next, out)
			})
		}
	}}
}

func (w timedLock) freed() timedLock {
	return timedLock{issued: w.issued, written: w.written, won: w.won}
}

func (w timedLock) lease(op *worldOp[timedLock], c leaseCall, me int, fenced bool, may func(timedLock, string)) {
	mine, ttl := w, cmp.Or(c.ttl, w.grantTTL)
	if mine.owner, mine.until, mine.ttl = me, op.call+ttl, ttl; ttl >= w.ttl {
		mine.until = max(mine.until, w.until)
	}
	if op.f == "acquire" {
		mine.grantTTL = ttl
	}
	if op.f == "acquire" || op.f == "write" || w.owner != me {
		may(w, "false")
	}
	switch available := op.f == "acquire" && (w.owner == 0 || w.owner == me); {
	case available && (!fenced || op.pending):
		may(mine, "true")
	case available && (c.token > w.issued || c.token == w.token):
		mine.token, mine.issued = c.token, c.token
		may(mine, strconv.Itoa(c.token))
	case op.f == "write" && fenced:
		if c.token >= w.written {
			w.written = c.token
			may(w, "true")
		}
	case w.owner == me && op.f != "acquire":
		may(map[string]timedLock{"renew": mine, "release": w.freed(), "write": w}[op.f], "true")
	}
}

// valueWorlds are one register or key, as JSON.
func valueWorlds(model string, fs ...string) worlds[string] {
	o := worlds[string]{model: objectModel(model), starts: []string{"null", "0", "1", `""`, `"x"`}, rare: []string{`"y"`}}
	for n := 1; n < 9; n++ {
		o.rare = append(o.rare, strconv.Itoa(-n), strconv.Itoa(n+1), `"x`+strings.Repeat("x", n)+`"`)
	}
	o.choose = func(r *worldRun[string], op *worldOp[string]) {
		from, to := anyOf(r.Rand, o.starts...), anyOf(r.Rand, o.starts...)
		op.f = anyOf(r.Rand, fs...)
		op.in = map[string]string{"write": to, "replace": to, "cas": "[" + from + "," + to + "]", "add": "1", "append": `"x"`}[op.f]
		op.run = func(w string, _ int, may func(string, string)) {
			switch n, err := strconv.Atoi(w); {
			case op.f == "read":
				may(w, w)
			case op.f == "exists":
				may(w, strconv.FormatBool(w != "null"))
			case op.f == "write", op.f == "cas" && w == from, op.f == "replace" && w != "null":
				may(to, "true")
			case op.f == "cas", op.f == "replace":
				may(w, "false")
			case op.f == "add" && (err == nil || w == "null"):
				may(strconv.Itoa(n+1), strconv.Itoa(n+1))
			case op.f == "append" && err != nil:
				may(`"`+strings.Trim(w, `"nul`)+`x"`, "")
			}
		}
	}
	return o
}

// mixedWorlds are a set of at most one element, a lock and a register, all with one
// key, and a counter.
func mixedWorlds() worlds[[4]int] {
	type W = [4]int
	rule := func(pattern, name string) models.Rule { return models.Rule{Pattern: pattern, Model: objectModel(name)} }
	o := worlds[W]{starts: digits(4, 2), model: models.Mixed(rule("*", "set"), rule("op:*lock", "owner-mutex"), rule("k op:r|w", "register"), rule("c*", "counter"))}
	for _, w := range digits(3, 4) {
		for w[3] = -7; w[3] < 9 && w[0] < 2 && w[2] < 2; w[3]++ {
			o.rare = append(o.rare, w)
		}
	}
	o.choose = func(r *worldRun[W], op *worldOp[W]) {
		bit, me := r.IntN(2), op.node+1
		op.key, op.f = "k", anyOf(r.Rand, "insert", "remove", "contains", "members", "try-lock", "try-lock", "unlock", "r", "r", "w", "inc", "value")
		if op.in = map[string]string{"insert": "7", "remove": "7", "contains": "7", "w": fmt.Sprint(bit)}[op.f]; op.f == "inc" || op.f == "value" {
			op.key = "count"
		}
		op.run = func(w W, _ int, may func(W, string)) {
			out := ""
			switch op.f {
			case "insert":
				w[0], out = 1, strconv.FormatBool(w[0] == 0)
			case "remove":
				w[0], out = 0, strconv.FormatBool(w[0] == 1)
			case "contains":
				out = strconv.FormatBool(w[0] == 1)
			case "members":
				out = []string{"[]", "[7]"}[w[0]]
			case "try-lock":
				if out = "false"; w[1] == 0 {
					w[1], out = me, "true"
				}
			case "unlock":
				if w[1] -= me; w[1] != 0 {
					return
				}
			case "r":
				out = strconv.Itoa(w[2])
			case "w":
				w[2] = bit
			case "inc":
				w[3]++
				fallthrough
			default:
				out = strconv.Itoa(w[3])
			}
			may(w, out)
		}
	}
	return o
}
