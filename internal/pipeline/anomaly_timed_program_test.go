package pipeline_test

import (
	"encoding/json"
	"io"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/modelprogram"
)

// serveLog is a model program for a log that has room for two entries. Its state has the time at which each append
// returned, or null. mistake says what it does wrong with a call that has no result.
func serveLog(mistake string, requests io.Reader, replies io.WriteCloser) {
	defer replies.Close()
	decoder := json.NewDecoder(requests)
	encoder := json.NewEncoder(replies)
	for {
		var request struct {
			Call   string
			State  []*int
			Out    *bool
			Return *int
		}
		if decoder.Decode(&request) != nil {
			return
		}
		next := [][]*int{}
		switch {
		case request.Out == nil && mistake == "ignores it":
			next = append(next, request.State)
		case request.Out == nil && mistake == "refuses it":
		case len(request.State) < 2:
			next = append(next, append(request.State, request.Return))
		}
		reply := map[string]any{"next": next}
		if request.Call == "describe" {
			reply = map[string]any{"name": "log", "initial": []int{}, "needs": []string{"times"}}
		}
		if encoder.Encode(reply) != nil {
			return
		}
	}
}

func TestAProgramMayKeepTheTimeOfAReturn(t *testing.T) {
	const threeAppends = `{"pinyon":"history","version":1}
{"process":0,"f":"append","out":true,"invoke":0,"return":5,"outcome":"ok"}
{"process":1,"f":"append","invoke":10,"outcome":"info"}
{"process":0,"f":"append","out":true,"invoke":20,"return":25,"outcome":"ok"}
{"process":0,"f":"append","out":true,"invoke":30,"return":35,"outcome":"ok"}
`
	for mistake, isDoubted := range map[string]bool{"none": false, "ignores it": true, "refuses it": true} {
		requests, stdin := io.Pipe()
		stdout, replies := io.Pipe()
		go serveLog(mistake, requests, replies)
		stop := func() string {
			stdin.Close()
			return "exit status 0"
		}
		defer stop()
		process := modelprogram.Process{Stdin: stdin, Stdout: stdout, Stop: stop, Stderr: new(modelprogram.Tail)}
		program, err := modelprogram.Connect(process, "log", false)
		if err != nil {
			t.Fatal(err)
		}
		h, err := history.ReadNative("log.jsonl", strings.NewReader(threeAppends))
		if err != nil {
			t.Fatal(err)
		}
		r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{Definitions: pinyon.Definitions{Model: program.Entry()}})
		if err != nil || r.Kind != pinyon.Violation || strings.Contains(r.String(), "model may be wrong") != isDoubted {
			t.Errorf("mistake: %s: %v, %v", mistake, r, err)
		}
	}
}
