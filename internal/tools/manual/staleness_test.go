//go:build unix

package manual_test

// This file follows the guide to staleness.

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

const stalenessGuide = "docs/guides/checking-staleness.md"

// contentsOfBlocks returns what the blocks of a language have between their fences.
func contentsOfBlocks(text, language string) (contents []string) {
	for _, block := range blocks(language).FindAllString(text, -1) {
		contents = append(contents, strings.TrimSuffix(strings.TrimPrefix(block, "```"+language+"\n"), "```"))
	}
	return contents
}

// saveFilesOfGuide builds the command, and returns a directory with the files that the guide shows.
func saveFilesOfGuide(t *testing.T, guide string) (dir string) {
	if err := buildCommand(); err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	files := append(contentsOfBlocks(guide, "python"), contentsOfBlocks(guide, "yaml")...)
	for i, name := range []string{"feed.py", "record.py", "modes.yaml", "max-age.yaml"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(files[i]), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// withFreePorts replaces the ports of the guide's servers.
func withFreePorts(t *testing.T, guide string) string {
	var pairs []string
	for _, port := range []string{"7001", "7002"} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		pairs = append(pairs, port, fmt.Sprint(listener.Addr().(*net.TCPAddr).Port))
	}
	return strings.NewReplacer(pairs...).Replace(guide)
}

// On a busy machine even a healthy replica may exceed the bound, so this test requires only that each check is decided.
func TestGuideToStaleness(t *testing.T) {
	effort.Slow(t)
	if err := exec.Command("sh", "-c", "redis-server --version && python3 -c 'import redis'").Run(); err != nil {
		t.Skip("needs redis-server, and Python with the package redis:", err)
	}
	guide := withFreePorts(t, readFile(t, stalenessGuide))
	dir := saveFilesOfGuide(t, guide)
	commands := contentsOfBlocks(guide, "sh")
	for line := range strings.Lines(commands[0]) {
		server := exec.CommandContext(t.Context(), "sh", "-c", "exec "+strings.Replace(line, " --daemonize yes", "", 1))
		server.Dir = dir
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = server.Wait() })
		port := strings.Fields(line)[2]
		runIn(t, dir, "for i in $(seq 300); do redis-cli -p "+port+" ping && exit; sleep 0.1; done; exit 1", 0)
	}
	var out string
	for _, command := range commands[1:5] {
		out += runIn(t, dir, "set -e\n"+strings.TrimSpace(command)+" || test $? = 1", 0)
	}
	t.Log(out)
	wantText(t, out, "each max is a lower bound", "The smallest bound that holds is")
	wantText(t, readFile(t, filepath.Join(dir, "report.html")), "Lag over time, by node")
}

// In each history, a read misses a post that was acknowledged 100 ms earlier.
func TestReadModesAndBoundsOfTheGuide(t *testing.T) {
	effort.Slow(t)
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs Python 3:", err)
	}
	dir := saveFilesOfGuide(t, readFile(t, stalenessGuide))
	const start = `{"pinyon":"history","version":1}
{"process":0,"node":"primary","f":"post","in":1,"invoke":0,"return":1000000,"outcome":"ok"}
{"process":0,"f":"newest","out":[],"invoke":101000000,"return":102000000,"outcome":"ok",`
	const modes, bounds = "--level modes.yaml", "--oracle max-age.yaml --max-staleness 1s"
	const short = " --allow bound-too-long" // the history has only two calls
	for _, c := range []struct {
		read, flags string
		status      int
	}{
		{`"node":"replica-1"`, modes, 0},
		{`"node":"primary"`, modes, 1},
		{`"hints":{"max_age":150000000}`, bounds + " --allow rule-never-applies", 0}, // the post is too young to be due
		{`"hints":{"max_age":50000000}`, bounds, 1},
	} {
		if err := os.WriteFile(filepath.Join(dir, "history.jsonl"), []byte(start+c.read+"}\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		runIn(t, dir, "pinyon check history.jsonl --model-command 'python3 feed.py' "+c.flags+short, c.status)
	}
}
