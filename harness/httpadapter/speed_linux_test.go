package httpadapter

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/adapterproc"
	"pinyon/harness/internal/workload"
)

// BenchmarkClient compares the client with one that is written by hand with net/http. Six clients send gets and puts to
// a trivial server in the same process. The figure to compare is requests per second of processor time, which other
// work on the machine disturbs less than elapsed time. "adapter" adds the pipes and the protocol that a run has too.
func BenchmarkClient(b *testing.B) {
	url := serve(b, replying(200, `{"value":7,"rev":12}`))[0]
	names := []string{"get", "put"}
	b.Run("plain", func(b *testing.B) {
		measure(b, func(string) func(context.Context, int) bool {
			plain := &http.Client{Transport: &http.Transport{}}
			b.Cleanup(plain.CloseIdleConnections)
			return func(ctx context.Context, i int) bool {
				request, _ := http.NewRequestWithContext(ctx, "GET", url+"/kv/run_k0", nil)
				if i%2 == 1 {
					body, _ := json.Marshal(struct{ Value int }{7})
					request, _ = http.NewRequestWithContext(ctx, "PUT", url+"/kv/run_k0", bytes.NewReader(body))
					request.Header.Set("Content-Type", "application/json")
				}
				response, err := plain.Do(request)
				if err != nil {
					return false
				}
				defer response.Body.Close()
				body, _ := io.ReadAll(response.Body)
				return json.Unmarshal(body, new(struct{ Value, Rev int })) == nil
			}
		})
	})
	b.Run("client", func(b *testing.B) {
		measure(b, func(string) func(context.Context, int) bool {
			c := open(b, example+noTrial, url)
			return func(ctx context.Context, i int) bool {
				return c.Do(ctx, adapter.Op{F: names[i%2], Key: "k0", In: []byte("7")}).Outcome == "ok"
			}
		})
	})
	b.Run("adapter", func(b *testing.B) {
		process, _ := adapterproc.Start([]string{"http"}, serveOnPipes)
		defer process.Close()
		call := func(request adapter.Request) {
			request.Nodes = []string{"n1"}
			request.Routes = clusterAt(url).Routes
			if err := process.Call(context.Background(), request, nil); err != nil {
				b.Fatal(err)
			}
		}
		call(adapter.Request{Call: "claim", Config: adapter.Config{Disposable: true, File: &adapter.File{Text: example}}})
		call(adapter.Request{Call: "attach", Name: "run"})
		measure(b, func(name string) func(context.Context, int) bool {
			call(adapter.Request{Call: "connect", Client: name, Node: "n1"})
			c := &adapterproc.Client{Process: process, Name: name}
			return func(ctx context.Context, i int) bool {
				op := workload.Operation{F: names[i%2], Key: history.String("k0"), In: history.Int(7)}
				return c.Do(ctx, op).Outcome == history.OK
			}
		})
	})
}

// serveOnPipes is an adapterproc.Starter that serves the adapter in this process.
func serveOnPipes(_ []string, out *os.File) (io.WriteCloser, func() error, error) {
	descriptor, err := syscall.Dup(int(out.Fd())) // the caller closes out
	if err != nil {
		return nil, nil, err
	}
	replies := os.NewFile(uintptr(descriptor), "replies")
	requests, in, err := os.Pipe()
	go func() {
		_ = adapter.Serve(Store(), requests, replies)
		_ = replies.Close()
	}()
	return in, in.Close, err
}

// measure has six clients share b.N requests. newClient returns the function that makes a client's request number i.
func measure(b *testing.B, newClient func(name string) func(ctx context.Context, i int) bool) {
	processorTime := func() time.Duration {
		var usage syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	names := []string{"c1", "c2", "c3", "c4", "c5", "c6"}
	began := processorTime()
	var clients sync.WaitGroup
	for _, name := range names {
		request := newClient(name)
		clients.Go(func() {
			for i := range b.N / len(names) {
				ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
				if !request(ctx, i) {
					b.Error("a request did not succeed")
				}
				cancel()
			}
		})
	}
	clients.Wait()
	b.ReportMetric(float64(b.N)/(processorTime()-began).Seconds(), "requests/cpu-s")
}
