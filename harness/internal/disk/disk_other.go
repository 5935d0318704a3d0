//go:build !linux

package disk

import (
	"errors"
	"io/fs"
)

// This file stands in for the simulated disk on systems other than Linux, so that the harness compiles there. New
// fails, so no run can have power failures.

// Disk is not available on this system.
type Disk struct {
	Strict bool
	hooks
}

// New always fails.
func New(string) (*Disk, error) { return nil, errors.New("simulated disks require Linux") }

// ForTrial returns a disk that cannot be mounted.
func ForTrial() *Disk { return &Disk{} }

// Sync does nothing.
func (*Disk) Sync() {}

// Writes is always 0.
func (*Disk) Writes() int64 { return 0 }

// PowerOff always fails.
func (*Disk) PowerOff() ([]Loss, error) { return nil, errors.ErrUnsupported }

// Tear always fails.
func (*Disk) Tear(Tearing, int64) ([]Loss, error) { return nil, errors.ErrUnsupported }

// Settle does nothing.
func (*Disk) Settle() error { return nil }

// inodeOf reports no links, so that no file is ever damaged.
func inodeOf(fs.FileInfo) (inode, links uint64) { return 0, 0 }

// Close does nothing.
func (*Disk) Close() error { return nil }
