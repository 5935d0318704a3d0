package cmd

// This file has the programs of the scripts named secrets.txtar. The programs print the secret in the
// variable WORD, in many spellings. The command "concealed" then searches all that Pinyon has written for them.

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"pinyon/internal/testkit/quoting"
)

// leak prints its arguments and the spellings of the secret on one line, in two writes that split the first spelling.
func leak() {
	prefix := strings.Join(os.Args[1:], " ") + " "
	line := prefix + strings.Join(quoting.Spellings(os.Getenv("WORD")), " ") + "\n"
	split := len(prefix) + len(os.Getenv("WORD"))/2
	fmt.Print(line[:split])
	time.Sleep(10 * time.Millisecond)
	fmt.Print(line[split:])
}

// leakyStore is a linearizable store at the address in its first argument, and prints its URL. Each of its replies
// quotes the secret. Some are errors, and some are text where the client expects JSON. With BUG=leak, it returns the
// secret in place of the values that it holds.
func leakyStore() {
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("http://%s\n", listener.Addr())
	spellings := quoting.Spellings(os.Getenv("WORD"))
	var mutex sync.Mutex
	values := map[string]any{}
	requests := 0
	log.Fatal(http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mutex.Lock()
		defer mutex.Unlock()
		requests++
		quoted := spellings[requests%len(spellings)]
		log.Printf("%s by %s", r.Method, quoted)
		switch {
		case requests%7 == 0:
			http.Error(w, "busy, dear "+quoted, http.StatusServiceUnavailable)
			return
		case r.Method == "GET" && requests%5 == 0:
			fmt.Fprint(w, quoted)
			return
		case r.Method == "PUT":
			values[r.URL.Path] = json.RawMessage(body)
		}
		value := values[r.URL.Path]
		if os.Getenv("BUG") == "leak" {
			value = map[string]any{quoted: []string{quoted}}
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"value": value, "user": quoted})
	})))
}
