package cmd

// This file has the nodes of testdata/cluster/services.txtar.

import (
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"time"
)

// httpFront listens at the address in its first argument, and passes each request on to the address in its second.
// With BUG=missing-if-cut-off, it answers a read that it cannot pass on as if the key did not exist.
func httpFront() {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: os.Args[2]})
	// Each request dials anew, so that even a short partition is noticed.
	dialer := &net.Dialer{Timeout: 30 * time.Millisecond}
	proxy.Transport = &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}
	proxy.ErrorHandler = func(w http.ResponseWriter, r *http.Request, _ error) {
		if r.Method == "GET" && os.Getenv("BUG") == "missing-if-cut-off" {
			w.WriteHeader(http.StatusNotFound)
		} else {
			w.WriteHeader(http.StatusBadGateway)
		}
	}
	log.Fatal(http.ListenAndServe(os.Args[1], proxy))
}
