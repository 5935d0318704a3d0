package sweep

// This file keeps two commands from running sweeps in one directory at the same time. They would carry out the same
// runs in the same subdirectories, delete each other's files, and record each result twice.

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"pinyon/cmd/internal/cli"
)

// lockFile is the file on which a running sweep holds a lock. The operating system releases that lock when the process
// ends, even if it is killed. The file is never removed, because a waiting command may have it open.
const lockFile = ".lock"

// errLocked means that another process holds the lock.
var errLocked = errors.New("the file is locked")

// lockDir creates the directory of a sweep, and waits until no other command is running a sweep in it. Waiting, unlike
// a refusal, also suits a scheduler that starts a shard again while the earlier task is still shutting down.
// The caller must call unlock after its last write to the directory.
func lockDir(ctx context.Context, console *cli.Console, dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	for attempt := 0; ; attempt++ {
		unlock, err := tryLock(filepath.Join(dir, lockFile))
		if err == nil {
			return unlock, nil
		}
		if !errors.Is(err, errLocked) { // some network file systems have no locks, and sweeps must still work there
			console.Say("cannot lock %s (%v); make sure that no other sweep uses it at the same time", dir, err)
			return func() {}, nil
		}
		if attempt == 0 {
			console.Say("another sweep is running in %s; waiting for it to end "+
				"(to run both at once, give each its own --out)", dir)
		}
		select {
		case <-ctx.Done():
			console.Say("interrupted before any run was started")
			return nil, &cli.Status{Code: cli.ExitUnknown}
		case <-time.After(100 * time.Millisecond):
		}
	}
}
