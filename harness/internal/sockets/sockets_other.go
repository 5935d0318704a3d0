//go:build !linux

package sockets

import (
	"errors"
	"io"
)

// Reserve fails, since only Linux can start a store.
func Reserve() (io.Closer, string, error) {
	return nil, "", errors.New("starting a store requires Linux")
}

// Inode finds no socket on this system.
func Inode(Connection) string { return "" }

// Taken finds no listener on this system.
func Taken(string) bool { return false }
