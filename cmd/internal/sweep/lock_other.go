//go:build !linux && !darwin

package sweep

// This file stands in for lock_flock.go on the other operating systems.

import "errors"

func tryLock(string) (unlock func(), err error) { return nil, errors.ErrUnsupported }
