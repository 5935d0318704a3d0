package fsadapter

// This file is the adapter's side of a worker. They exchange lines of JSON: an adapter.Op, and then its adapter.Result.

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"

	"pinyon/harness/adapter"
)

// workerName is a worker's program name. Its argument is the path of the test directory.
const workerName = "lab-files"

// maxAbandoned is how many killed workers may be stuck in one mount, before that mount gets no new ones.
const maxAbandoned = 64

// worker is a client.
type worker struct {
	mount    *mount
	process  *exec.Cmd
	requests *json.Encoder
	replies  *json.Decoder
	closing  sync.Once
}

// startWorker starts a worker, and waits until it runs, so that its first call is as prompt as any other.
func (m *mount) startWorker(ctx context.Context) (adapter.Client, error) {
	if m.abandoned.Load() >= maxAbandoned {
		return nil, fmt.Errorf("%d earlier calls on %s have not returned", maxAbandoned, m.path)
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	// The worker gets no standard error. If it got stuck, it would keep a reader of Pinyon's output waiting.
	process := &exec.Cmd{
		Path: program,
		Args: []string{workerName, m.testPath},
		Dir:  "/",
		// Go preempts goroutines by a signal, which would interrupt calls on FUSE and SMB mounts.
		Env: append(os.Environ(), "GODEBUG=asyncpreemptoff=1"),
	}
	stdin, errIn := process.StdinPipe()
	stdout, errOut := process.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return nil, err
	}
	if err := process.Start(); err != nil {
		return nil, err
	}
	w := &worker{mount: m, process: process, requests: json.NewEncoder(stdin), replies: json.NewDecoder(stdout)}
	if r := w.Do(ctx, adapter.Op{F: greet}); r.Error != "" {
		w.Close()
		return nil, fmt.Errorf("cannot start a client process: %s", r.Error)
	}
	return w, nil
}

// Do has the worker perform an operation. If ctx ends first, the operation is pending, and the worker is killed.
func (w *worker) Do(ctx context.Context, op adapter.Op) adapter.Result {
	if w.requests == nil {
		return adapter.Fail(errors.New("the client's previous call did not return"))
	}
	requests := w.requests
	done := make(chan adapter.Result, 1)
	go func() { done <- exchange(requests, w.replies, op) }()
	select {
	case r := <-done:
		return r
	case <-ctx.Done():
		w.requests = nil
		w.Close()
		return adapter.Info(errors.New("the call did not return in time"))
	}
}

// exchange sends one operation and waits for its result, whose output is a json.RawMessage or nil.
func exchange(requests *json.Encoder, replies *json.Decoder, op adapter.Op) adapter.Result {
	var reply struct {
		adapter.Result
		Out json.RawMessage `json:"out"`
	}
	err := requests.Encode(op)
	if err == nil {
		err = replies.Decode(&reply)
	}
	if err != nil {
		return adapter.Info(fmt.Errorf("the client process has ended: %w", err))
	}
	if reply.Out != nil {
		reply.Result.Out = reply.Out
	}
	return reply.Result
}

// isTrue reports whether a worker has answered true.
func isTrue(r adapter.Result) bool {
	out, _ := r.Out.(json.RawMessage)
	return string(out) == "true"
}

// Close kills the worker. It does not wait, since the kernel may hold the process until the mount answers.
func (w *worker) Close() {
	w.closing.Do(func() {
		_ = w.process.Process.Kill()
		w.mount.abandoned.Add(1)
		go func() {
			_ = w.process.Wait() // this also closes the pipes
			w.mount.abandoned.Add(-1)
		}()
	})
}

// call performs one operation in a new worker.
func (m *mount) call(ctx context.Context, op adapter.Op) adapter.Result {
	w, err := m.startWorker(ctx)
	if err != nil {
		return adapter.Fail(err)
	}
	defer w.Close()
	return w.Do(ctx, op)
}

// callBriefly is call with the time limit answerWithin.
func (m *mount) callBriefly(ctx context.Context, op adapter.Op) adapter.Result {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	return m.call(ctx, op)
}
