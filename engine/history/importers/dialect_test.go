package importers

import (
	"archive/zip"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// access is a generated operation: it stores a value or fetches one. Its times
// are the positions of its events.
type access struct {
	process, key, value, call, ret int
	fetch                          int // 0 or 1
	pending                        bool
}

// accesses generates a history of three clients, in the order of the calls.
func accesses(r *rand.Rand, pending bool) (all []*access) {
	var open [3]*access
	for now, n := 0, 4+r.IntN(8); len(all) < n || open != [3]*access{}; {
		switch p := r.IntN(3); {
		case open[p] != nil:
			open[p].ret, open[p] = now, nil
			now++
		case len(all) < n:
			open[p] = &access{process: p, key: 1 + r.IntN(2), value: 1 + r.IntN(9), call: now, fetch: len(all) % 2, pending: pending && len(all) > 1 && r.IntN(4) == 0}
			all = append(all, open[p])
			now++
		}
	}
	return all
}

// dialect is one way to write accesses. In its templates <a¦b> is a for a store and
// b for a fetch, «a¦b» is a if completed and b if pending, and $P, $K, $V, $I, $C,
// $R and $D are process, key, value, id, call, return and duration.
type dialect struct {
	format, mapping string
	head, call, ret string // without ret, a line is a whole operation
	want            string
	clock           func(ms int) string // nil: the number
	anyOrder        bool                // of the lines
}

func choose(text, open, closing string, second bool) string {
	for {
		before, rest, found := strings.Cut(text, open)
		if !found {
			return text
		}
		inner, after, _ := strings.Cut(rest, closing)
		a, b, _ := strings.Cut(inner, "¦")
		if second {
			a = b
		}
		text = before + a + after
	}
}

func (d *dialect) fill(template string, a *access) string {
	s, at := fmt.Sprint, d.clock
	if at == nil {
		at = func(ms int) string { return s(ms) }
	}
	return strings.NewReplacer("$P", s(a.process), "$K", s(a.key), "$V", s(a.value), "$I", s(a.call), "$C", at(a.call), "$R", at(a.ret), "$D", s(a.ret-a.call)).
		Replace(choose(choose(template, "<", ">", a.fetch == 1), "«", "»", a.pending))
}

func (d *dialect) write(r *rand.Rand, all []*access) string {
	rows := make([]string, 2*len(all))
	for _, a := range all {
		rows[a.call], rows[a.ret] = d.fill(d.call, a), d.fill(d.ret, a)
	}
	rows = slices.DeleteFunc(rows, func(row string) bool { return row == "" })
	if d.anyOrder {
		r.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	}
	if d.head == "[" {
		return "[" + strings.Join(rows, ",") + "]"
	}
	return d.head + lines(rows...)
}

func instant(ms int) time.Time { return time.Unix(1767225599, 995e6+int64(ms)*1e6).UTC() } // crosses midnight
func unixNanos(ms int) string  { return fmt.Sprint(instant(ms).UnixNano()) }
func unixSeconds(ms int) string {
	return unixNanos(ms)[:10] + "." + unixNanos(ms)[10:13]
}
func dated(layout string) func(int) string {
	return func(ms int) string { return instant(ms).Format(layout) }
}

const (
	wantKV       = `$P <put¦get> k$K(<$V¦>) «<¦$V>¦»`
	wantStrings  = `$P <put¦get> k$K(<"v$V"¦>) «<¦"v$V">¦»`
	wantRegister = `$P <write¦read> (<$V¦>) «<¦$V>¦»`
	wantKeyed    = `$P <write¦read> k$K(<$V¦>) «<¦$V>¦»`
	wantStack    = `$P <push¦pop> (<$V¦>) <¦$V>`
	wantEtcd     = `$P <put ({"key":"k$K","value":"v$V"})¦delete ({"key":"k$K"})> «{<¦"deleted":1,>"revision":$V}¦»`
	wantS2       = `$P <append ({"num_records":$K})¦check-tail ()> {"tail":$V}`

	nativeHead = `{"pinyon":"history","version":1}` + "\n"
	nativeCall = `"process":$I,"client":$P,"f":"<put¦get>","key":"k$K"<,"in":$V¦>`
	nativeEnd  = `"outcome":«"ok"<¦,"out":$V>¦"info"»}`
	csvMap     = "process=p,f=f,key=k,in=v,out=r,invoke=a,return=b"
	csvHead    = "p,f,k,v,r,a,b\n"
	csvRow     = "$P,<put¦get>,k$K,<$V,¦,$V>,$C,«$R¦»"
	goTimes    = `"Call":$C,"Return":«$R¦9223372036854775807»}`
	chaosCall  = `{"action":"invoke","proc":$P,"data":`
	chaosEnd   = `{"action":"return","proc":$P,"data":{"Value":<0¦$V>,"Unknown":«false¦true»}}`
	stackHead  = "# @object atomic-stack\n"
	etcdCall   = `"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":<"put-operation","Put":{"Key":"k$K","Value":{"Value":"v$V"}}¦"delete-operation","Delete":{"Key":"k$K"}>}]}},`
	etcdEnd    = `"Output":«{"Txn":{"Results":[{<¦"Deleted":1>}]},"Revision":$V}¦{"Error":"timeout"}»,` + goTimes
	s2End      = `{"event":{"Finish":{"<Append¦CheckTail>Success":{"tail":$V}}},"client_id":$P,"op_id":$I}`
	splitRow   = `{"process":$P,"key":"k$K","kind":<"write","value":$V¦"read">,"invoke_ns":$C,"outcome":«"ok","complete_ns":$R<¦,"observed":$V>¦"info"»}`
)

var dialects = []dialect{
	{"native", "", nativeHead, "{" + nativeCall + `,"invoke":$C,«"return":$R,¦»` + nativeEnd, "", wantKV, nil, true},
	{"native", "", nativeHead, "{" + nativeCall + `,"invoke":"$C",«"return":"$R",¦»` + nativeEnd, "", wantKV, unixNanos, true},
	{"native", "", nativeHead, `{"event":"invoke","id":$I,"time":$C,` + nativeCall + "}", `{"event":"complete","id":$I,"time":$R,` + nativeEnd, wantKV, unixNanos, true},

	{"table", csvMap, csvHead, csvRow, "", wantKV, nil, true},
	{"table", csvMap, csvHead, csvRow, "", wantKV, unixNanos, true},
	{"table", csvMap + ",unit=s", csvHead, csvRow, "", wantKV, unixSeconds, true},
	{"table", csvMap, csvHead, csvRow, "", wantKV, dated(time.RFC3339Nano), true},
	{"table", csvMap, csvHead, csvRow, "", wantKV, dated("2006-01-02 15:04:05.000000"), true},
	{"table", csvMap, csvHead, csvRow, "", wantKV, dated("2006-01-02T15:04:05.999"), true},
	{"table", csvMap, csvHead, csvRow, "", wantKV, dated("2006-01-02 15:04:05.999 -0700 MST"), true},
	{"table", csvMap, "Run 7;;\n\nP;F;K;V;R;A;B\n;;;;;;\n", `$P; "<PUT¦Get>"; k$K;<$V;¦;$V>;$Cms;«$Rms¦NULL»;`, "", wantKV, nil, true},
	{"table", "process=p,f=f,key=k,in=v,out=v,invoke=a,took=d,unit.took=ms,outcome=s,info=error,op.W=put,op.R=get", "p\tf\tk\tv\ta\td\ts\n",
		"$P\t<W¦R>\tk$K\t$V\t$C\t$D\t«OK¦error»", "", wantKV, unixNanos, true},
	{"table", "process=p,f=f,key=x.db.key,in=x.v,out=x.r,invoke=a,return=b", "[", `{"b":"«$R¦»","a":"$C","p":$P,"f":"<put¦get>","x":{"db.key":"k$K","<v¦r>":$V}}`, "", wantKV, unixNanos, true},
	{"table", "process=p,type=t,time=a,f=f,key=k,in=v,out=v", "p,t,a,f,k,v\n", "$P,:invoke,$C,:<put¦get>,k$K,<$V¦>", "$P,:«ok¦info»,$R,,,<¦$V>", wantKV, dated(time.RFC3339Nano), true},
	{"table", "process=p,type=t,f=f,key=k,in=v,out=r,outcome=s", "", `{"p":$P,"t":"call","f":"<put¦get>","k":"k$K","v":<$V¦"">}`, `{"p":$P,"t":"end","s":"«ok¦timeout»","r":<""¦$V>}`, wantKV, nil, false},

	{"table", "", "[", `{"ClientId":$P,"Input":{"Op":"<Put¦Get>","Key":"k$K","Value":"<v$V¦>"},"Output":«{"Value":"<¦v$V>","Err":""}¦null»,` + goTimes, "", wantStrings, unixNanos, true},
	{"table", "op.0=get,op.1=put", "", `{"ClientId":$P,"Input":{"Op":<1,"Value":$V¦0>,"Key":"k$K"},"Output":{<¦"Value":$V>},` + goTimes, "", wantKV, nil, true},
	{"table", "op.true=read,op.false=write", "[", `{"ClientId":$P,"Input":{"Op":<false¦true>,"Value":<$V¦0>},"Output":<0¦$V>,` + goTimes, "", wantRegister, nil, true},

	{"jepsen-edn", "", "", `{:process $P :type :invoke :f :<write¦read> :value ["k$K" [nil <$V¦nil>]] :time $C}`,
		`{:process $P :type :«ok¦info» :f :<write¦read> :value ["k$K" [«$I¦nil» $V]] :time $R}`, wantKeyed, unixNanos, false},
	{"knossos", "op.w=write,op.r=read", "", "[$P :invoke <:w $V¦:r nil>]", "[$P :«ok¦info» :<w¦r> $V«¦ :timeout»]", wantRegister, nil, false},
	{"jepsen-txt", "", "", "$P\t:invoke\t<:write\t$V¦:read\tnil>", "$P\t:«ok¦info»\t:<write¦read>\t$V", wantRegister, nil, false},
	{"jepsen-log", "", "", "INFO jepsen.util: $P :invoke <:write $V¦:read nil>", "INFO jepsen.util: $P :«ok¦info» :<write¦read> $V", wantRegister, nil, false},
	{"elle-json", "", "[", `{"process":$P,"type":"invoke","f":<"write","value":$V¦"read">,"time":"$C"}`, `{"process":$P,"type":"«ok¦info»","value":$V,"time":"$R"}`, wantRegister, unixNanos, false},
	{"etcd-log", "", "", etcdPrefix + "$P\t:invoke\t<:write\t$V¦:read\tnil>", etcdPrefix + "$P\t:«ok¦info»\t:<write¦read>\t«$V¦:timed-out»", wantRegister, nil, false},
	{"etcd-log", "", "", etcdPrefix + "$P  :invoke <:write $V¦:read  nil>", etcdPrefix + "$P  :ok  :<write¦read>  $V", wantRegister, nil, false},
	{"porcupine-kv", "", "", `{:process $P, :type :invoke, :f :<put¦get>, :key "k$K", :value <"v$V"¦nil>}`, `{:value "v$V" :key "k$K" :f :<put¦get> :type :«ok¦info» :process $P}`, wantStrings, nil, false},

	{"splitbrain", "", "", splitRow, "", wantKeyed, nil, true},
	{"splitbrain", "", "", splitRow + "\n", "", wantKeyed, unixNanos, true},
	{"violin", "", stackHead, "[$P] call <add($V)¦remove>", "[$P] return<¦ $V>", wantStack, nil, false},
	{"violin", "", stackHead, "[$P] call <push $V¦pop()>", "[$P] return <ok¦$V>", wantStack, nil, false},
	{"violin", "", stackHead, "[$P] call <push¦pop>($V)", "[$P] return", wantStack, nil, false},
	{"object-log", "", "# stack\n", "$P $C $R <PUSH¦POP> $V", "", wantStack, nil, true},
	{"object-log", "", "#Stack\n", "$P\t<push¦pop>\t$V\t$C\t$R", "", wantStack, unixNanos, true},
	{"etcd-report", "", "", `{"ClientId":$P,` + etcdCall + etcdEnd, "", wantEtcd, nil, true},
	{"etcd-report", "", "", "{\n  \"ClientID\": $P,\n  " + etcdCall + "\n  " + etcdEnd, "", wantEtcd, unixNanos, true},
	{"chaos", "", "", chaosCall + `{"Op":<1,"Arg1":$V¦0,"Arg1":0>,"Arg2":0}}`, chaosEnd, wantRegister, nil, false},
	{"chaos", "", "", chaosCall + `{"Op":<true,"Value":$V¦false,"Value":0>}}`, chaosEnd, wantRegister, nil, false},
	{"chaos", "", "", chaosCall + `{"op":<"write","value":$V¦"read">},"time":"$C"}`, `{"time":"$R",` + chaosEnd[1:], wantRegister, dated(time.RFC3339Nano), false},
	{"chaos", "", "[", `{"action":"call","proc":$P,"time":"$C","data":{"Op":<1¦0>,"Value":$V}}`, `{"time":"$R",` + chaosEnd[1:], wantRegister, dated("2006-01-02 15:04:05.999-0700"), false},
	{"s2", "", "", `{"event":{"Start":<{"Append":{"num_records":$K}}¦"CheckTail">},"client_id":$P,"op_id":$I}`, s2End, wantS2, nil, false},
	{"s2", "", "[", `{"op_id":$I,"client_id":$P,"event":{"Start":<{"Append":{"num_records":$K,"match_seq_num":null}}¦"CheckTail">}}`, s2End, wantS2, nil, false},
	{"turnpike", "", "client_id,op,key,value,output,call_ns,return_ns\n", csvRow, "", wantKV, unixNanos, true},
	{"turnpike", "", "Run 7\ncall_ns;return_ns;client_id;Op;\"key\";value;output\n", "$C;«$R¦»;$P;<PUT¦GET>;k$K;<$V;¦;$V>", "", wantKV, nil, true},
	{"turnpike-events", "", "UniqueID,ClientID,Kind,Action,Payload\n", `$I,$P,Invocation,ClientInterface.<Write¦Read>,"[0,""k$K""<,{""type"":""VInt"",""value"":$V}¦>]"`,
		`«$I,$P,Response,ClientInterface.<Write,[]¦Read,[$V]>¦$I,$P,Response,System.Crash,»`, wantKeyed, nil, false},
	{"turnpike-events", "", "ClientID;Kind;Action;Payload1;Payload2\n", "$P;Invocation;<32_write;k$K;$V¦7_read;k$K;>", "$P;Response;<32_write;¦7_read;$V>;", wantKeyed, nil, false},
}

// savings are what editors, shells and build servers do to a file.
var savings = []func(string) string{
	func(s string) string { return s },
	func(s string) string { return strings.TrimSuffix(s, "\n") },
	func(s string) string { return "\uFEFF" + strings.ReplaceAll(s, "\n", "\r\n") },
	func(s string) string {
		b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\uFEFF"+s)))
		return string(b)
	},
	func(s string) string {
		var b strings.Builder
		z := gzip.NewWriter(&b)
		fmt.Fprint(z, s)
		z.Close()
		return b.String()
	},
	func(s string) string {
		var b strings.Builder
		z := zip.NewWriter(&b)
		w, _ := z.Create("run/log")
		fmt.Fprint(w, s)
		z.Close()
		return b.String()
	},
}

// sortedOps describes the operations of h, whose times are multiples of tick.
func sortedOps(h *history.Raw, tick int64) (all []string) {
	for i := range h.Len() {
		op := h.Op(i)
		end := op.Outcome.String()
		if op.Outcome == history.OK {
			end = fmt.Sprint(float64(op.Return) / float64(tick))
		}
		all = append(all, fmt.Sprintf("%v..%s %s %s %s(%s) %s", float64(op.Invoke)/float64(tick), end, h.ClientOf(op.Process).Label(), op.F, op.Key, op.In.Text(), op.Out.Text()))
	}
	slices.Sort(all)
	return all
}

// Every importer reads a generated history as what it was made of, in each of its
// spellings, and converting it to the native format or EDN keeps it so.
func TestEveryDialectIsTheSameHistory(t *testing.T) {
	effort.Slow(t)
	for _, f := range Formats() {
		// Plume and dbcop have no single operations: see TestTransactionsInEveryFormat and TestDbcop.
		if f.Name != "plume" && f.Name != "dbcop" && !slices.ContainsFunc(dialects, func(d dialect) bool { return d.format == f.Name }) {
			t.Errorf("the format %s has no dialect", f.Name)
		}
	}
	for _, d := range dialects {
		t.Run(d.format, func(t *testing.T) {
			for seed := range 3 * len(savings) {
				d.check(t, rand.New(rand.NewPCG(uint64(seed), 2)), savings[seed%len(savings)])
			}
		})
	}
}

func (d *dialect) check(t *testing.T, r *rand.Rand, save func(string) string) {
	all := accesses(r, strings.Contains(d.call+d.ret, "«"))
	var want []string
	for _, a := range all {
		want = append(want, new(dialect).fill("$C..«$R¦info» "+d.want, a))
	}
	slices.Sort(want)
	tick := int64(1)
	if d.clock != nil || strings.Contains(d.call, "$Cms") {
		tick = 1e6
	}
	read := func(text string, save func(string) string, mapping, format string) *history.Raw {
		h, rep, err := load(save(text), Options{Map: mapping})
		if err == nil {
			err = history.Validate(h)
		}
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if got := sortedOps(h, tick); !slices.Equal(got, want) || rep.Format != format {
			t.Fatalf("%s\nis read as %s:\n%swant\n%s", text, rep.Format, lines(got...), lines(want...))
		}
		return h
	}
	h := read(d.write(r, all), save, d.mapping, d.format)
	var native, edn strings.Builder
	if a, b := history.WriteNative(&native, h), WriteEDN(&edn, h); a != nil || b != nil {
		t.Fatal(a, b)
	}
	read(native.String(), savings[0], "", "native")
	read(edn.String(), savings[0], "", "jepsen-edn")
}
