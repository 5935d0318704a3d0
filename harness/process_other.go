//go:build !linux

package harness

import (
	"context"
	"errors"
	"io"
	"os"

	"pinyon/harness/internal/disk"
)

// errLinux: process groups, death signals and the table of connections are
// Linux's.
var errLinux = errors.New("starting a store requires Linux")

type process struct {
	exitInfo
	stdin      io.WriteCloser
	supervisor int
}

func startAt(placement, Command, *os.File, *os.File) (*process, error) { return nil, errLinux }

func logPipe() (reader, writer *os.File, err error) { return nil, nil, errLinux }
func readAvailable(uintptr, []byte) int             { return 0 }

func unnamedFile() (*os.File, error)                             { return nil, errLinux }
func tryMount(*disk.Disk) error                                  { return errLinux }
func startProcess(Command, *os.File, *os.File) (*process, error) { return nil, errLinux }
func (*process) members(processTree) []int                       { return nil }
func (*process) pid() int                                        { return 0 }
func (*process) alive() bool                                     { return false }
func (*process) pause() error                                    { return errLinux }
func (*process) resume() error                                   { return errLinux }
func (*process) kill() error                                     { return errLinux }
func (*process) stop() error                                     { return errLinux }
func (*process) wait(context.Context) error                      { return errLinux }
func reserve() (io.Closer, string, error)                        { return nil, "", errLinux }
func socketInode(connection) string                              { return "" }
func taken(string) bool                                          { return false }
func (*process) stopped() bool                                   { return false }
func (*process) doom()                                           {}
