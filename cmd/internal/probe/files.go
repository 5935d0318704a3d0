package probe

// This file is the suite for a shared file system, whose endpoints are mounts of one directory. It lists the
// guarantees and runs their tests, which are in files_names.go, files_contents.go and files_locks.go.
//
// A mount may take a minute to notice a new file. So the suite first makes all the files that its tests start from,
// and waits for them only once (files_setup.go). It then measures how late changes appear (files_delays.go).

import (
	"context"
	"slices"
	"time"

	"pinyon/harness/fsadapter"
	"pinyon/internal/phrase"
)

// fileGuarantee is one guarantee of a file system, with its test.
type fileGuarantee struct {
	name     string
	meaning  string
	neededBy string
	fixture  fixture
	shares   int // of the time
	test     func(*fileTest) Finding
}

// fcntlName names the guarantee on whose finding read-under-lock depends.
const fcntlName = "fcntl"

// fileGuarantees lists what POSIX promises, and Linux's local file systems keep. Each guarantee comes after those on
// whose findings its test depends.
func fileGuarantees() []fileGuarantee {
	return slices.Concat(dataGuarantees(), listingGuarantees(), lockGuarantees())
}

func dataGuarantees() []fileGuarantee {
	return []fileGuarantee{{
		name:     "exclusive-create",
		meaning:  "When several clients create the same file with O_EXCL, exactly one succeeds.",
		neededBy: "lock files, Git",
		shares:   2,
		test:     (*fileTest).exclusiveCreate,
	}, {
		name:     "atomic-rename",
		meaning:  "While a rename replaces a file, a reader finds one whole version of it, however old.",
		neededBy: "replacing a file safely",
		fixture:  fixture{files: 1, withBodies: true},
		shares:   4,
		test:     (*fileTest).atomicRename,
	}, {
		name:     "close-to-open",
		meaning:  "A client that opens a file sees all that was written before the writer closed it.",
		neededBy: "passing files between jobs",
		fixture:  fixture{files: 1},
		shares:   2,
		test:     (*fileTest).closeToOpen,
	}, {
		name:     "read-after-fsync",
		meaning:  "A client that opens a file sees all synced writes, although the writer still has it open.",
		neededBy: "checkpoints, journals",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     (*fileTest).readAfterFsync,
	}, {
		name:     "read-while-open",
		meaning:  "A client that keeps a file open sees another's synced writes at once.",
		neededBy: "following a log",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     (*fileTest).readWhileOpen,
	}, {
		name:     "atomic-append",
		meaning:  "Concurrent writes with O_APPEND neither overwrite each other nor mix.",
		neededBy: "logs with several writers",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     (*fileTest).atomicAppend,
	}}
}

func listingGuarantees() []fileGuarantee {
	return []fileGuarantee{{
		name:     "list-after-create",
		meaning:  "A listing shows every file that was created before the listing began.",
		neededBy: "queue directories",
		shares:   1,
		test:     (*fileTest).listAfterCreate,
	}, {
		name:     "list-after-remove",
		meaning:  "A listing shows no file that was removed before the listing began.",
		neededBy: "queue directories",
		fixture:  fixture{files: filesToRemove},
		shares:   1,
		test:     (*fileTest).listAfterRemove,
	}, {
		name:     "stat-after-change",
		meaning:  "stat finds a file as soon as it has been created, and no longer once it has been removed.",
		neededBy: "marker files, make",
		shares:   1,
		test:     (*fileTest).statAfterChange,
	}}
}

func lockGuarantees() []fileGuarantee {
	return []fileGuarantee{{
		name:     "flock",
		meaning:  "While a process holds an exclusive flock lock, no other holds any on that file.",
		neededBy: "flock(1), cron jobs",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     func(t *fileTest) Finding { return t.locks(fsadapter.Flock) },
	}, {
		name:     fcntlName,
		meaning:  "While a process holds an fcntl write lock, no other holds any on those bytes.",
		neededBy: "SQLite, lockf",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     func(t *fileTest) Finding { return t.locks(fsadapter.Fcntl) },
	}, {
		name:     "read-under-lock",
		meaning:  "A client that takes an fcntl lock on an open file sees what the previous holder wrote and synced.",
		neededBy: "SQLite",
		fixture:  fixture{files: 1},
		shares:   1,
		test:     (*fileTest).readUnderLock,
	}}
}

// acceptFiles returns nil if name is a guarantee of this suite.
func acceptFiles(name string) error {
	names := phrase.Each(fileGuarantees(), func(g fileGuarantee) string { return g.name })
	if slices.Contains(names, name) {
		return nil
	}
	return unknownGuarantee(name, names, "")
}

// fileSuite is the state that the tests of a file system share.
type fileSuite struct {
	probe *probe
	wait  time.Duration // how long a change may take to appear at another mount
	// contentsDelay is how long new contents took to appear at another mount, if contentsAppeared.
	contentsDelay    time.Duration
	contentsAppeared bool
	stopped          string // why the remaining guarantees are not tested
}

func runFiles(ctx context.Context, p *probe) { runFileTests(ctx, p, fileGuarantees(), fileChanges()) }

// runFileTests measures the delays of the changes, and tests the guarantees.
func runFileTests(ctx context.Context, p *probe, guarantees []fileGuarantee, changes []fileChange) {
	// The report shares these endpoints, and shows plain paths.
	p.Endpoints = slices.Clone(p.Endpoints)
	p.report.Endpoints = p.Endpoints
	for i, e := range p.Endpoints {
		p.Endpoints[i].URL, _ = fsadapter.Directory(e.URL) // the adapter has accepted the URL
	}
	wait, err := fsadapter.Wait(p.Options)
	p.fail(err)
	s := &fileSuite{probe: p, wait: wait}
	fixtures := map[string]fixture{}
	allShares := 0
	for _, g := range guarantees {
		fixtures[g.name] = g.fixture
		allShares += g.shares
	}
	for _, change := range changes {
		fixtures[change.name] = change.fixture
	}
	s.setUp(ctx, fixtures)
	if s.goesOn(ctx) {
		s.measureDelays(ctx, changes)
	}
	for _, g := range guarantees {
		var f Finding
		if s.goesOn(ctx) {
			duration := p.Duration * time.Duration(g.shares) / time.Duration(allShares)
			t := &fileTest{ctx: ctx, suite: s, name: g.name, duration: duration}
			f = g.test(t)
			s.checkMounts(t)
		} else {
			f = Finding{State: Untested, Detail: s.stopped}
		}
		f.Name = g.name
		f.Meaning = g.meaning
		f.NeededBy = g.neededBy
		// Hardly any shared file system promises all of POSIX, so a user who names guarantees gets only those.
		f.Claimed = len(p.Require) == 0
		p.addFinding(f)
	}
}

// goesOn reports whether a further test should begin. If not, s.stopped says why.
func (s *fileSuite) goesOn(ctx context.Context) bool {
	if ctx.Err() != nil {
		s.stopped = "interrupted"
	}
	return s.stopped == "" && s.probe.err == nil
}
