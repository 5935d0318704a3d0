//go:build !linux

package process

import (
	"context"
	"errors"
	"io"
	"os"

	"pinyon/harness/internal/disk"
)

// errLinux is the error of everything that needs a supervisor, which relies on features of Linux.
var errLinux = errors.New("starting a store requires Linux")

// Process is never started on this system.
type Process struct {
	exitInfo
	unstarted
	Stdin      io.WriteCloser
	Supervisor int
}

// Start fails on this system.
func Start(Placement, Command, *os.File, *os.File) (*Process, error) { return nil, errLinux }

// UnnamedFile fails on this system.
func UnnamedFile() (*os.File, error) { return nil, errLinux }

// TryMount fails on this system.
func TryMount(*disk.Disk) error { return errLinux }

// unstarted has the methods that process_linux.go and signals_linux.go document.
type unstarted struct{}

func (unstarted) Members(Tree) []int         { return nil }
func (unstarted) PID() int                   { return 0 }
func (unstarted) Alive() bool                { return false }
func (unstarted) Stopped() bool              { return false }
func (unstarted) Pause() error               { return errLinux }
func (unstarted) Resume() error              { return errLinux }
func (unstarted) Kill() error                { return errLinux }
func (unstarted) Stop() error                { return errLinux }
func (unstarted) Wait(context.Context) error { return errLinux }
func (unstarted) Doom()                      {}
func (unstarted) BeginKill()                 {}
func (unstarted) BeginShutdown()             {}
func (unstarted) BeginPause()                {}
