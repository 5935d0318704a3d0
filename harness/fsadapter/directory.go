package fsadapter

// This file creates the test directory, confirms that the mounts share it, and removes it.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
)

const (
	pollInterval = 250 * time.Millisecond
	// otherMountsWithin is how long the removal waits for the other mounts, once one has removed the test directory.
	otherMountsWithin = 3 * time.Second
)

// NotShared returns the error for something that was made through one mount, and never appeared in another.
func NotShared(what, madeIn, missingIn string, wait time.Duration) error {
	return fmt.Errorf("%s, made in %s, did not appear in %s within %v, so they may not be the same directory; "+
		"if that mount caches for longer, raise the limit, as in --option %s=6m", what, madeIn, missingIn, wait, WaitOption)
}

// create makes the test directory through the first mount, and writes a file in it through each.
func (fs *fileSystem) create(ctx context.Context) error {
	r := fs.mounts[0].callBriefly(ctx, adapter.Op{F: makeTestDirectory})
	fs.mayExist = r.Outcome != "fail"
	fs.made = r.Outcome == "ok"
	if !fs.made {
		return errors.New(r.Error)
	}
	if fs.wait == 0 {
		return nil
	}
	deadline := time.Now().Add(fs.wait)
	for _, m := range fs.mounts {
		if err := fs.awaitTestDirectory(ctx, m, deadline); err != nil {
			return err
		}
		trial := adapter.Op{F: Save, Key: "written-by-" + m.node, In: Arguments{Value: "0"}.JSON()}
		if r := m.callBriefly(ctx, trial); r.Error != "" {
			return fmt.Errorf("%s, at %s: %s", m.node, m.path, r.Error)
		}
	}
	return nil
}

// awaitTestDirectory waits until a mount shows the test directory. Its name is random, so that proves it shared.
func (fs *fileSystem) awaitTestDirectory(ctx context.Context, m *mount, deadline time.Time) error {
	for attempt := 0; ; attempt++ {
		r := m.callBriefly(ctx, adapter.Op{F: Shared})
		switch {
		case r.Error != "":
			return fmt.Errorf("%s, at %s: %s", m.node, m.path, r.Error)
		case isTrue(r):
			return nil
		case time.Now().After(deadline) || !async.Sleep(ctx, pollInterval):
			return adapter.Permanent(NotShared("the test directory", fs.mounts[0].path, m.path, fs.wait))
		case attempt == 4:
			fmt.Fprintf(os.Stderr, "pinyon: waiting up to %v for the test directory to appear in %s\n", fs.wait, m.path)
		}
	}
}

// remove removes the test directory through all mounts at once. Any mount may be dead, and each may hold files that
// it has not yet sent to the server, which would bring the directory back.
func (fs *fileSystem) remove(ctx context.Context) error {
	if !fs.mayExist {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	found := make([]bool, len(fs.mounts))
	errs := make([]error, len(fs.mounts))
	async.Each(fs.mounts, func(i int, m *mount) {
		found[i], errs[i] = m.removeTestDirectory(ctx)
		if found[i] && errs[i] == nil {
			time.AfterFunc(otherMountsWithin, cancel)
		}
	})
	for i := range fs.mounts {
		if found[i] && errs[i] == nil {
			return nil
		}
	}
	if err := cmp.Or(errs...); err != nil || !fs.made {
		return err
	}
	return errors.New("no mount shows it any more, so the file system may have been unmounted")
}

// removeTestDirectory removes the test directory if this mount shows it. It tries again while the directory is not
// empty, since a cached listing may lack files, and a file that was open may linger under another name.
func (m *mount) removeTestDirectory(ctx context.Context) (found bool, err error) {
	r := m.call(ctx, adapter.Op{F: Shared})
	found = isTrue(r)
	for found {
		r = m.call(ctx, adapter.Op{F: removeTestDirectory})
		if r.Error == "" || HasErrno(r.Error, "EROFS", "ENOTCONN") || !async.Sleep(ctx, pollInterval) {
			break
		}
	}
	if r.Error != "" {
		return found, fmt.Errorf("%s: %s", m.path, r.Error)
	}
	return found, nil
}
