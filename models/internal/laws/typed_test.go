package laws

import (
	"cmp"

	"pinyon/engine/history"
	"pinyon/internal/testkit/simulated"
	"pinyon/models"
)

type value = history.Value

// recordedOp is an operation of a simulated store, with its values parsed.
type recordedOp struct {
	f, key         string
	in, out, owner value
}

func parse(text string) value {
	if text == "" {
		return history.Absent
	}
	v, err := history.ParseValue(text)
	if err != nil {
		panic(err)
	}
	return v
}

func recorded(op simulated.Op) recordedOp {
	if op.Outcome != history.OK {
		op.Out = ""
	}
	return recordedOp{f: op.F, key: parse(op.Key).Label(), in: parse(op.In), out: parse(op.Out), owner: history.Int(int64(op.Client))}
}

func elems(v value) []value { list, _ := v.Elems(); return list }
func integer(v value) int64 { n, _ := v.Int64(); return n }
func str(v value) string    { s, _ := v.Str(); return s }

// plain is the output of most models: the recorded value, or Absent if the operation has none.
func plain(r recordedOp) (value, bool) { return r.out, true }

// typedModels are the models that package models exports, as a user would call them.
var typedModels = map[string]doors{
	"register":     typed(models.Register(history.Null), registerIn, plain),
	"cas-register": typed(models.CasRegister(history.Null), registerIn, plain),
	"kv":           typed(models.KV(history.Absent), kvIn, plain),
	"counter":      typed(models.Counter(history.Int(0)), func(r recordedOp) models.CounterIn { return models.CounterIn{F: r.f, N: r.in} }, plain),
	"versioned-kv": typed(models.VersionedKV(history.Absent), versionedIn, versionedOut),
	"etcd":         typed(models.Etcd(1), etcdIn, func(r recordedOp) (value, bool) { return r.out, r.out != history.Absent }),
	"s2":           typed(models.S2(models.S2Stream{}), s2In, s2Out),

	"queue":           typed(models.Queue(), queueIn, plain),
	"unordered-queue": typed(models.UnorderedQueue(), queueIn, plain),
	"stack":           typed(models.Stack(), func(r recordedOp) models.StackIn { return models.StackIn(queueIn(r)) }, plain),
	"deque":           typed(models.Deque(), func(r recordedOp) models.DequeIn { return models.DequeIn(queueIn(r)) }, plain),
	"priority-queue":  typed(models.PriorityQueue(), func(r recordedOp) models.PriorityIn { return models.PriorityIn(queueIn(r)) }, plain),
	"set":             typed(models.Set(), func(r recordedOp) models.SetIn { return models.SetIn(queueIn(r)) }, setOut),
	"log":             typed(models.Log(), logIn, logOut),

	"mutex":           typed(models.Mutex(), func(r recordedOp) models.MutexIn { return models.MutexIn{F: r.f} }, plain),
	"owner-mutex":     typed(models.OwnerMutex(), ownedIn, plain),
	"reentrant-mutex": typed(models.ReentrantMutex(), ownedIn, plain),
	"fenced-mutex":    typed(models.FencedMutex(history.Absent), ownedIn, token),
	"rw-mutex":        typed(models.RWMutex(), rwIn, plain),
	"semaphore": typed(models.Semaphore(2), func(r recordedOp) models.SemaphoreIn {
		return models.SemaphoreIn{F: r.f, N: max(1, integer(r.in))}
	}, plain),

	"bank": typed(models.Bank(parse(`{"0":10,"1":10,"2":10}`)), bankIn, bankOut),
}

func registerIn(r recordedOp) models.RegisterIn {
	if r.f == "cas" {
		return models.Cas(elems(r.in)[0], elems(r.in)[1])
	}
	return models.RegisterIn{F: r.f, Value: r.in}
}

func kvIn(r recordedOp) models.KVIn {
	r.f = cmp.Or(map[string]string{"write": "put", "read": "get"}[r.f], r.f)
	return models.KVIn(registerIn(r))
}

func versionedIn(r recordedOp) models.VersionedIn {
	if r.f == "get" {
		return models.VersionedIn{F: "get"}
	}
	return models.PutVersion(elems(r.in)[0], elems(r.in)[1])
}

func versionedOut(r recordedOp) (models.Versioned, bool) {
	if r.f == "put" {
		return models.Versioned{Answer: r.out}, true
	}
	pair := append(elems(r.out), history.Absent, history.Absent)
	return models.Versioned{Value: pair[0], Version: pair[1]}, true
}

func etcdIn(r recordedOp) models.EtcdIn {
	put := func(v value) models.EtcdOp {
		return models.EtcdOp{F: "put", Key: history.String(str(v.Get("key"))), Value: v.Get("value")}
	}
	switch r.f {
	case "put":
		return models.EtcdDo(put(r.in))
	case "delete":
		return models.EtcdDo(models.EtcdOp{F: "delete", Key: history.String(str(r.in.Get("key")))})
	case "range":
		return models.EtcdDo(models.EtcdOp{F: "range", Key: history.String(str(r.in.Get("start"))), End: history.String(str(r.in.Get("end"))), Limit: 0})
	}
	c := elems(r.in.Get("compare"))[0]
	compare := models.EtcdCompare{Key: c.Get("key"), Target: "mod_revision", Op: "=", Value: c.Get("mod_revision")}
	return models.EtcdIn{F: "txn", Compare: models.ListOf(compare), Then: models.ListOf(put(elems(r.in.Get("then"))[0]))}
}

func s2In(r recordedOp) models.S2In {
	if r.f != "append" {
		return models.S2In{F: r.f}
	}
	var hashes []uint64
	for _, h := range elems(r.in.Get("record_hashes")) {
		hashes = append(hashes, uint64(integer(h)))
	}
	in := models.S2Append(hashes...)
	in.Match = integer(cmp.Or(r.in.Get("match_seq_num"), history.Int(-1)))
	return in
}

func s2Out(r recordedOp) (models.S2Out, bool) {
	return models.S2Out{Tail: integer(r.out.Get("tail"))}, true
}

func queueIn(r recordedOp) models.QueueIn { return models.QueueIn{F: r.f, Elem: r.in} }

func setOut(r recordedOp) (models.SetOut, bool) {
	if r.f == "read" {
		return models.SetElements(elems(r.out)...), true
	}
	return models.SetAnswer(r.out == history.True), r.out != history.Absent
}

func logIn(r recordedOp) models.LogIn {
	if r.f == "append" {
		return models.LogAppend(r.in)
	}
	return models.LogIn{F: r.f, Index: integer(r.in)}
}

func logOut(r recordedOp) (models.LogOut, bool) {
	if r.f == "read" {
		return models.LogOut{List: models.ListOf(elems(r.out)...)}, true
	}
	return models.LogOut{Value: r.out}, true
}

func ownedIn(r recordedOp) models.OwnedIn { return models.OwnedIn{F: r.f, Owner: r.owner} }

func token(r recordedOp) (value, bool) {
	if r.out == history.False {
		return history.Null, true
	}
	return r.out, true
}

func rwIn(r recordedOp) models.OwnedIn {
	if r.f == "acquire" {
		return models.OwnedIn{F: "acquire-write", Owner: r.owner}
	}
	return ownedIn(r)
}

func bankIn(r recordedOp) models.BankIn {
	if r.f == "read" {
		return models.BankIn{F: "read"}
	}
	return models.Transfer(r.in.Get("from"), r.in.Get("to"), r.in.Get("amount"))
}

func bankOut(r recordedOp) (models.BankOut, bool) {
	if members, ok := r.out.Members(); ok {
		return models.Balances(members...), true
	}
	return models.BankOut{Moved: history.Bool(r.out == history.True)}, true
}
