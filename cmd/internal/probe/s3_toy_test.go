package probe

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
)

// toyS3 answers as the S3 adapter does. Each switch is a limit, a habit or a fault of a server.
type toyS3 struct {
	keyLimit     *harness.Result // the answer to a write within a second of another write of its key
	always       *harness.Result // the answer to every request
	overallLimit int             // the most requests in any tenth of a second; 0: any number

	inverts        bool // the first read during a put returns the new value, and later ones the old
	earlyPutWins   bool // an upload completes without effect if its key was written since the upload began
	staleInCrowds  bool // a read during a put returns the value before the old one
	ignoresIfMatch bool

	mutex   sync.Mutex
	objects map[history.Value]*toyObject
	window  time.Time // the current tenth of a second
	load    int       // the requests in it
}

type toyObject struct {
	value, previous history.Value
	incoming        history.Value // of a put that is under way, until a read has returned it
	putting         int
	version         int
	lastWrite       time.Time
}

type toyS3Client struct {
	*toyS3
	uploadedAt map[history.Value]int // the key's version when the upload of this value began
}

func (*toyS3Client) Close() {}

// pause lets other requests in.
func (s *toyS3) pause(d time.Duration) {
	s.mutex.Unlock()
	time.Sleep(d)
	s.mutex.Lock()
}

func (s *toyS3) overloaded() bool {
	if now := time.Now().Truncate(100 * time.Millisecond); !now.Equal(s.window) {
		s.window = now
		s.load = 0
	}
	s.load++
	return s.overallLimit > 0 && s.load > s.overallLimit
}

func (c *toyS3Client) Do(_ context.Context, op harness.Operation) harness.Result {
	time.Sleep(time.Millisecond)
	defer time.Sleep(time.Millisecond)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.always != nil {
		return *c.always
	}
	if c.overloaded() {
		return tooManyRequests
	}
	if op.F == "list" {
		return c.list(op.In)
	}
	if c.objects[op.Key] == nil {
		c.objects[op.Key] = &toyObject{value: history.Null, previous: history.Null}
	}
	o := c.objects[op.Key]
	r := harness.Result{Outcome: history.OK}
	arguments, _ := op.In.Elems()
	if isWrite(op) {
		if c.keyLimit != nil && time.Since(o.lastWrite) < time.Second {
			return *c.keyLimit
		}
		o.lastWrite = time.Now()
	}
	switch op.F {
	case "get":
		r.Out = c.read(o)
	case "prepare":
		if arguments[2] == history.True {
			c.uploadedAt[arguments[0]] = o.version
		}
	case "delete":
		c.store(o, history.Null)
	case "put":
		o.incoming = op.In
		o.putting++
		c.pause(5 * time.Millisecond)
		o.putting--
		c.store(o, op.In)
	case "cas":
		granted := o.value == arguments[0] || c.ignoresIfMatch && arguments[0] != history.Null
		if granted {
			c.store(o, arguments[1])
		}
		r.Out = history.Bool(granted)
	}
	return r
}

func (c *toyS3Client) read(o *toyObject) history.Value {
	if c.inverts && o.putting > 0 {
		c.pause(time.Microsecond)
		if incoming := o.incoming; incoming != history.Absent {
			o.incoming = history.Absent
			return incoming
		}
	}
	if c.staleInCrowds && o.putting > 0 {
		return o.previous
	}
	return o.value
}

func (c *toyS3Client) store(o *toyObject, value history.Value) {
	if version, uploaded := c.uploadedAt[value]; c.earlyPutWins && uploaded && version != o.version {
		return
	}
	o.previous = o.value
	o.value = value
	o.version++
}

func (s *toyS3) list(in history.Value) harness.Result {
	prefix, _ := field(in, "prefix").Str()
	if !strings.HasSuffix(prefix, "/") { // as in a directory bucket
		return harness.Result{Outcome: history.Fail, Error: "400 InvalidRequest", Never: true}
	}
	listed := map[string]history.Value{}
	for key, o := range s.objects {
		if name, _ := key.Str(); strings.HasPrefix(name, prefix) && o.value != history.Null {
			listed[name] = o.value
		}
	}
	var rows []history.Value
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		rows = append(rows, history.Array(history.String(name), listed[name]))
	}
	r := harness.Result{Outcome: history.OK, Out: history.Array(rows...)}
	if len(rows) > 5 {
		r.Hints = []history.Hint{{Name: "pages", Value: history.Int(int64(len(rows)+4) / 5)}}
	}
	return r
}

var (
	tooManyRequests = harness.Result{Outcome: history.Fail, Error: "429 TooManyRequests"}
	slowDown        = harness.Result{Outcome: history.Info, Error: "503 SlowDown"}
)

// probe probes the toy in simulated time, with the command's default rate and timeout.
func (s *toyS3) probe(t *testing.T, require ...string) (r *Report) {
	s.objects = map[history.Value]*toyObject{}
	c := Config{Scheme: "s3", Dir: t.TempDir(), Require: require, Rate: 200, Timeout: 10 * time.Second}
	c.Claim.Name = "s3"
	c.Endpoints = []Endpoint{{Node: "n1"}}
	c.Open = func(context.Context, string) (harness.Client, error) {
		return &toyS3Client{toyS3: s, uploadedAt: map[history.Value]int{}}, nil
	}
	synctest.Test(t, func(t *testing.T) {
		var err error
		if r, err = Run(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	})
	return r
}

func TestAnS3ErrorThatComesAtOnceIsQuoted(t *testing.T) {
	r := (&toyS3{always: &harness.Result{Outcome: history.Info, Error: "507 InsufficientStorage"}}).probe(t)
	last := r.Findings[len(r.Findings)-1]
	if last.State != Untested || last.Detail != "the store no longer serves reads: 507 InsufficientStorage" {
		t.Error(r.Text(false))
	}
}
