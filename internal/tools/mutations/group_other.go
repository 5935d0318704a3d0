//go:build !unix

package main

// This file is the counterpart of group_unix.go for systems without process groups, such as Windows.

import "os/exec"

// ownGroup does nothing here. To cancel the command then kills only its own process, and not its children.
func ownGroup(*exec.Cmd) {}
