package cmd

// This file has the store of testdata/cluster/http.txtar.

import (
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
)

// httpStore serves the API of the example in docs/reference/http-clients.md, at the address in its first argument, and
// prints its URL. The node n1 has the data, and any other redirects to it. With BUG=local-reads, the others answer
// reads themselves.
func httpStore() {
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("http://%s\n", listener.Addr())
	log.Print("the magic word is ", os.Getenv("WORD"))
	isFollower := os.Getenv("PINYON_NODE") > "n1"
	var mutex sync.Mutex
	values := map[string]any{}
	revision := 0
	log.Fatal(http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Expect, Value any }
		_ = json.NewDecoder(r.Body).Decode(&in)
		key := strings.TrimPrefix(r.URL.Path, "/kv/")
		mutex.Lock()
		defer mutex.Unlock()
		switch {
		case r.Header.Get("X-Word") != os.Getenv("WORD"):
			w.WriteHeader(http.StatusUnauthorized)
		case isFollower && (r.Method != "GET" || os.Getenv("BUG") != "local-reads"):
			http.Redirect(w, r, "http://n1:8080"+r.URL.Path, http.StatusTemporaryRedirect)
			return
		case r.Method == "GET" && values[key] == nil:
			w.WriteHeader(http.StatusNotFound)
		case r.Method == "POST" && values[key] != in.Expect:
			w.WriteHeader(http.StatusConflict)
		case r.Method != "GET":
			values[key] = in.Value
			revision++
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"value": values[key], "rev": revision})
	})))
}
