package cmd

// This file runs the scripts of testdata/cluster, which test --cluster and --network private. Their cluster files start
// idleserver on each node, and their adapter is folderstore, which keeps its data in a directory.

import (
	"log"
	"net"
	"os"
	"testing"

	"pinyon/harness"
	"pinyon/internal/testkit/effort"
)

func TestScriptsOnAPrivateNetwork(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	if err := harness.CanUsePrivateNetwork(); err != nil {
		t.Skip("needs a private network:", err)
	}
	runScripts(t, "testdata/cluster/*.txtar")
}

// idleServer listens on the address in its first argument, and answers nobody.
func idleServer() {
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	log.Print("listening")
	for {
		if _, err := listener.Accept(); err != nil {
			log.Fatal(err)
		}
	}
}
