package hintbench

// This file holds the histories of real systems that "pinyon bench hints" measures. docs/internals/pine-paper.md says
// how they were recorded.

import (
	"embed"
	"os"
	"path/filepath"
)

//go:embed recordings/*.jsonl.gz
var recordingFiles embed.FS

// Recording is a linearizable history of a real system, with hints.
type Recording struct {
	Name    string // the name of its row in the table
	Oracle  string
	Clients int

	file string
}

// Recordings lists the recordings that are built into the command.
func Recordings() []Recording {
	return []Recording{
		{Name: "real EPaxos, 10 clients", Oracle: "epaxos", Clients: 10, file: "epaxos.jsonl.gz"},
		{Name: "real Revisited, 10 clients", Oracle: "epaxos-revisited", Clients: 10, file: "revisited.jsonl.gz"},
		{Name: "real HoliPaxos, 12 clients", Oracle: "holipaxos", Clients: 12, file: "holipaxos.jsonl.gz"},
		{Name: "real Gryff, 12 clients", Oracle: "gryff", Clients: 12, file: "gryff.jsonl.gz"},
	}
}

// Extract writes the recording into dir, and returns its path.
func (r Recording) Extract(dir string) (string, error) {
	data, err := recordingFiles.ReadFile("recordings/" + r.file)
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, r.file)
	return path, os.WriteFile(path, data, 0o666)
}
