package pipeline_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// The value that is named makes the history pass, and none is named if none would.
func TestInitialValueIsNamed(t *testing.T) {
	suggestion := regexp.MustCompile(`--init '?([^' ]*)'?\. `)
	for _, c := range [][2]string{
		{`cas-register: 0 read =0; 1 write 3; 2 write 0; 0 read =0`, `0`},
		{`cas-register: 0 cas [4,5] =true`, `4`},
		{`register: 0 read ={"$kw":"free"}`, `:free`},
		{`register: 0 read@a =5; 0 read@b =5`, `5`},
		{`register: 0 read@a =5; 0 read@b =6`, `unknown`},
		{`register sequential: 0 write 1; 1 read =0; 1 read =1`, `0`},
		{`kv: 0 get@a =0; 0 get@b =0; 0 put@a 0`, `0`},
		{`kv: 0 get@a =5; 0 get@b =null; 0 get@c ="x"`, `{"a":5,"c":"x"}`},
		{`kv: 0 append "1"; 0 get ="xy1"`, `"xy"`},
		{`kv: 0 add 1 =11; 0 get =11`, `10`},
		{`counter: 0 add 1; 0 add 2 20-50; 1 read =103; 1 read =103 60-70`, `100`},
		{`counter-bounds: 0 add 1; 1 read =11`, `10`},
		{`queue: 0 enqueue 1; 1 peek =7; 1 dequeue =7; 1 dequeue =8; 1 dequeue =1`, `[7,8]`},
		{`stack: 0 push 1; 1 pop =1; 1 pop =8; 1 pop =9`, `[9,8]`},
		{`deque: 1 pop-front =1; 1 pop-back =8; 1 pop-back =9`, `[1,9,8]`},
		{`priority-queue: 1 poll =9; 1 poll =3`, `[9,3]`},
		{`unordered-queue: 1 dequeue =9; 1 dequeue =9`, `[9,9]`},
		{`set: 0 add 1; 1 contains 7 =true; 1 remove 8 =true; 1 add 9 =false`, `[7,8,9]`},
		{`log: 0 append 1; 1 read 0 =[7,8,1]`, `[7,8]`},
		{`rw-register: 0 txn [["r","x",null],["r",2,null]] =[["r","x",10],["r",2,20]]`, `{"2":20,"x":10}`},
		{`list-append: 0 txn [["append",0,1]]; 1 txn [["r",0,null]] =[["r",0,[7,1]]]`, `[7]`},
		{`txn-set: 0 txn [["add",0,1]]; 1 txn [["r",0,null]] =[["r",0,[7,1]]]`, `[7]`},
		{`txn-counter: 0 txn [["add",0,1],["add",1,1]]; 1 txn [["r",0,null],["r",1,null]] =[["r",0,8],["r",1,3]]`, `{"0":7,"1":2}`},
		{`versioned-kv: 0 get@a =["x",3]`, `{"a":["x",3]}`},
		{`semaphore: 0 acquire; 1 acquire; 2 acquire`, `3`},
		{`mutex: 0 release; 1 acquire`, `unknown`},
		{`etcd: 0 put {"key":"a","value":"1"} ={"revision":8}`, `7`},
		{`s2: 0 check-tail ={"tail":5}`, `{"stream_hash":0,"tail":5}`},

		{`register: 0 write 1; 1 read =7`, ``},
		{`register: 0 read =7; 0 write 1; 0 write 2; 1 read =1`, ``},
		{`kv: 0 get@a =7; 0 put@b 1; 0 get@b =null`, ``},
		{`counter: 0 read =0; 0 add 1; 1 read =7`, ``},
		{`queue: 0 dequeue =null; 1 dequeue =7`, ``},
		{`mutex: 0 acquire; 1 acquire`, ``},

		// These would pass, but only by taking a write's value for the initial one.
		{`register sequential: 0 write 1; 0 write 2; 1 read =2 0-22; 1 read =1 23-40`, ``},
		{`kv causal: 0 put@x 1 0-10; 0 put@y 1 20-40; 1 get@y =1 25-30; 1 get@x =null`, ``},
		{`register sequential: 0 write 1; 0 write 2; 1 read =2; 1 read =1`, ``},
		{`kv causal: 0 put@x 1; 0 put@y 1; 1 get@y =1; 1 get@x =null`, ``},
	} {
		r, _ := plant(t, c[0])
		got := ""
		if m := suggestion.FindStringSubmatch(r.String()); m != nil {
			got = m[1]
		}
		if got != c[1] || got == "" && strings.Contains(r.String(), "--init") {
			t.Errorf("%s: want --init %s, got\n%v", c[0], c[1], r)
		}
	}
}

// No initial value makes this history pass, but its first read needs one.
func TestInitialValueIsSuspected(t *testing.T) {
	txn := `txn [["r","x",null],["w","x",%[1]d]] =[["r","x",100],["w","x",%[1]d]] 0-10`
	if r, _ := plant(t, "rw-register: 0 "+fmt.Sprintf(txn, 90)+"; 1 "+fmt.Sprintf(txn, 80)); !strings.Contains(r.String(), "start with data (--init)?") {
		t.Error(r)
	}
}

func TestAddressesAreNamed(t *testing.T) {
	for value, want := range map[string]bool{
		`"[B@1f32e575"`: true, `"[Ljava.lang.String\u003b@6d06d69c"`: true, `"java.lang.Object@7852e922"`: true, `["Row@4e25154f"]`: true,
		`"0xc000012345"`: true, `{"p":"&{0xc0000a4010}"}`: true, `"<Row\u0020object\u0020at\u00200x7f3a2c1d9e80>"`: true,
		`{"$tag":["object",["Row",{"$sym":"0x1f32e575"}]]}`: true,

		`"Ann@cafe.org"`: false, `"Key@1234567"`: false, `"0xc0ffee"`: false, `"<b>"`: false,
	} {
		if r, _ := plant(t, "register: 0 write 1; 1 read ="+value); strings.Contains(r.String(), "address") != want {
			t.Errorf("%s: want an address: %v, got\n%v", value, want, r)
		}
	}
}

// The drawing and the sentence both keep the part of a long value that matters.
func TestLongValuesKeepWhatMatters(t *testing.T) {
	each := func(format, sep string) string {
		var words []string
		for i := range 100 {
			words = append(words, fmt.Sprintf(format, i))
		}
		return strings.Join(words, sep)
	}
	all := func(old, wrong string) string { return "[" + strings.Replace(each("%d", ","), old, wrong, 1) + "]" }
	record := func(n int) string {
		return fmt.Sprintf(`{"a":null,"b":"","c":[],"head":"%s","n":%d,"tail":"%[1]s","z":{}}`, strings.Repeat("x", 80), n)
	}
	for _, c := range [][2]string{
		{"set: " + each("0 add %d", ";") + "; 1 read =" + all("57,", ""), "56,58"},
		{"set: " + each("0 add %d", ";") + "; 1 read =" + all("57", "570"), "56,570,58"},
		{"log: " + each("0 append %d", ";") + "; 1 read 0 =" + all("56,57", "57,56"), "55,57,56"},
		{"register: 0 write " + record(1) + "; 0 write " + record(2) + "; 1 read =" + record(1), `"n":1`},
		{"register: 0 write " + record(1) + "; 1 read =" + record(3), `"n":3`},
		{`register: 0 write 1; 1 read ={"a":null,"b":"","c":[],"d":null,"e":{},"f":7,"g":null,"h":null,"i":null,"j":null,"k":null,"l":null}`, `read = {"f":7}`},
		{`register: 0 write 1; 1 read =[{"$kw":"r"},{"$set":[1]},null]`, `read = [:r #{1} nil]`},
	} {
		r, _ := plant(t, c[0])
		var drawn, said bool
		for line := range strings.Lines(r.String()) {
			found, row := strings.Contains(line, c[1]), strings.HasPrefix(line, "  line ")
			drawn, said = drawn || found && row, said || found && !row
		}
		if !drawn || !said {
			t.Errorf("no %s in the drawing or in the sentences:\n%v", c[1], r)
		}
	}
}
