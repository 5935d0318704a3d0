package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// testTimeout ends a test that hangs.
const testTimeout = 100 * time.Second

// longRun is the time limit from which a run can afford to compile the whole module before its first test.
const longRun = 10 * time.Minute

// runner runs mutations.
type runner struct {
	root, tmp string
	out       io.Writer
	workers   int
	limit     time.Duration // of the whole run; 0 for none
	baselines sync.Map      // a *baseline for each test, its arguments and its number of cases

	mu             sync.Mutex // guards out and the counts
	killed, failed int
}

// baseline is what is known of a test without a mutation.
type baseline struct {
	sync.Mutex
	lasted time.Duration // it does not fail within this time
	err    error
}

// errUndecided marks the errors that blame neither the test nor the table.
var errUndecided = errors.New("undecided")

// overlay is a set of mutants that are compiled into the sources together. The suites that are built from one overlay
// share their compiled packages through Go's build cache.
type overlay struct {
	sync.Mutex // held during a build, which may remove mutants
	mutants    []*mutant
}

// suite is the test binary of one package, which its mutants share.
type suite struct {
	pkg     string
	overlay *overlay
	once    sync.Once // builds it, and sets the fields below
	mutants []*mutant // those that the overlay had when the build succeeded
	binary  string
	err     error
}

// all runs the mutations in their order. It returns an error unless each of them was killed.
func (r *runner) all(ctx context.Context, ms []mutation) (err error) {
	if r.tmp, err = os.MkdirTemp("", "mut"); err != nil {
		return err
	}
	defer r.clean()
	start, inTime := time.Now(), ctx
	if r.limit > 0 {
		var cancel func()
		inTime, cancel = context.WithTimeout(ctx, r.limit)
		defer cancel()
	}
	queue, err := r.queue(ms)
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	for range max(1, r.workers) {
		wg.Go(func() {
			for m := range queue {
				m.suite.once.Do(func() { r.buildSuite(inTime, m.suite) })
				began := time.Now()
				r.report(inTime, m, began, r.kill(inTime, m))
			}
		})
	}
	wg.Wait()
	left := len(ms) - r.killed - r.failed
	fmt.Fprintf(r.out, "%d selected: %d killed, %d failed, %d not run or undecided, in %.1f s\n", len(ms), r.killed, r.failed, left, time.Since(start).Seconds())
	if r.failed > 0 || left > 0 {
		return fmt.Errorf("%d of %d mutations were not killed", r.failed+left, len(ms))
	}
	return ctx.Err()
}

// clean removes the run's folder, and on Linux ends the programs that still run from it:
// a mutant of the harness may leave nodes behind, in process groups of their own.
func (r *runner) clean() {
	links, _ := filepath.Glob("/proc/[0-9]*/exe")
	for _, link := range links {
		if program, _ := os.Readlink(link); strings.HasPrefix(program, r.tmp+"/") {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(link)))
			if p, err := os.FindProcess(pid); err == nil {
				_ = p.Kill() // it may have ended meanwhile
			}
		}
	}
	_ = os.RemoveAll(r.tmp)
}

// queue gives each mutation its suite. In a long run, all suites share one overlay. But a mutant has its package
// compiled anew, and all those that import it. So in a short run, each suite has an overlay of its own, with only as
// many mutants as may get a turn.
func (r *runner) queue(ms []mutation) (<-chan *mutant, error) {
	queue := make(chan *mutant, len(ms))
	defer close(queue)
	suites := map[string]*suite{}
	shared := new(overlay)
	for i, m := range ms {
		source, err := os.ReadFile(filepath.Join(r.root, m.File))
		if err != nil {
			return nil, err
		}
		key := filepath.Clean(m.Package)
		fresh := &suite{pkg: m.Package, overlay: shared}
		if 0 < r.limit && r.limit < longRun {
			key += fmt.Sprintf(" %d", time.Duration(i)*time.Second/r.limit)
			fresh.overlay = new(overlay)
		}
		s := cmp.Or(suites[key], fresh)
		suites[key] = s
		next := &mutant{mutation: m, id: i + 1, source: string(source), suite: s}
		next.inserts = next.insertions()
		if next.inserts != nil {
			s.overlay.mutants = append(s.overlay.mutants, next)
		}
		queue <- next
	}
	return queue, nil
}

// buildSuite leaves the mutants in which the compiler finds an error to builds of their own.
func (r *runner) buildSuite(ctx context.Context, s *suite) {
	s.overlay.Lock()
	defer s.overlay.Unlock()
	for {
		s.mutants = slices.Clone(s.overlay.mutants)
		s.binary, s.err = r.build(ctx, schemata(s.mutants), s.pkg, 0)
		s.overlay.mutants = slices.DeleteFunc(s.overlay.mutants, func(m *mutant) bool {
			return s.err != nil && strings.Contains(s.err.Error(), fmt.Sprintf("mutant%d.go:", m.id))
		})
		if len(s.overlay.mutants) == len(s.mutants) {
			return
		}
	}
}

// report prints the outcome of a mutant and counts it, unless time ran out first.
func (r *runner) report(ctx context.Context, m *mutant, start time.Time, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	outcome := "killed by " + m.Test
	switch {
	case ctx.Err() != nil:
		return
	case err == nil:
		r.killed++
	case errors.Is(err, errUndecided):
		outcome = err.Error()
	default:
		outcome = err.Error()
		r.failed++
	}
	fmt.Fprintf(r.out, "%5.1f s  %-72s %s\n", time.Since(start).Seconds(), m.Name, outcome)
}

// kill returns nil if the test fails with the mutant and not without.
func (r *runner) kill(ctx context.Context, m *mutant) (err error) {
	if err = cmp.Or(ctx.Err(), m.suite.err); err != nil {
		return err
	}
	binary := m.suite.binary
	isInSuite := slices.Contains(m.suite.mutants, m)
	if !isInSuite {
		if binary, err = r.build(ctx, map[string]string{m.File: m.mutated()}, m.Package, 0); err != nil {
			return err
		}
	}
	start := time.Now()
	text, err := r.test(ctx, binary, m.mutation, m.id, false)
	// Most mutants die of a test's usual cases. A survivor gets a second try, with all cases. Its number is then linked
	// in, because a test may start its own binary without the environment.
	thorough := err == nil
	if thorough {
		if isInSuite {
			if binary, err = r.build(ctx, schemata(m.suite.mutants), m.Package, m.id); err != nil {
				return err
			}
		}
		start = time.Now()
		text, err = r.test(ctx, binary, m.mutation, m.id, thorough)
	}
	switch {
	case err == nil && strings.Contains(text, "--- SKIP: "+m.Test+" "):
		return fmt.Errorf("%w: %s was skipped", errUndecided, m.Test)
	case err == nil && !strings.Contains(text, "--- PASS: "+m.Test+" "):
		return fmt.Errorf("NO TEST %s in %s", m.Test, m.Package)
	case err == nil:
		return errors.New("SURVIVED " + m.Test)
	case strings.Contains(text, "panic: test timed out"):
		return errors.New("TIMED OUT " + m.Test)
	case strings.Contains(text, "--- FAIL: "+m.Test) || strings.Contains(text, "panic: ") || strings.Contains(text, "fatal error: "):
		return r.passes(ctx, m.suite.binary, m.mutation, thorough, time.Since(start))
	}
	return fmt.Errorf("FAILED OTHERWISE: %w", err)
}

// passes checks that the test passes unmutated. Under a short time limit it is enough
// that the test runs well past the moment at which the mutant died.
func (r *runner) passes(ctx context.Context, binary string, m mutation, thorough bool, died time.Duration) error {
	entry, _ := r.baselines.LoadOrStore(fmt.Sprint(m.Package, " ", m.Test, m.Args, thorough), new(baseline))
	b := entry.(*baseline)
	b.Lock()
	defer b.Unlock()
	patience := 3 * testTimeout
	if r.limit > 0 && r.limit < longRun {
		patience = 2*died + time.Second
	}
	if b.err == nil && b.lasted < 2*died {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		b.lasted = patience
		if _, err := r.test(ctx, binary, m, 0, thorough); err == nil {
			b.lasted = 3 * testTimeout
		} else if ctx.Err() == nil {
			b.err = fmt.Errorf("%s FAILS UNMUTATED: %w", m.Test, err)
		}
	}
	return b.err
}

// build compiles the tests of a package with files in the place of the tree's own.
// The mutant of the given id is always active in the binary; 0 is none.
func (r *runner) build(ctx context.Context, files map[string]string, pkg string, id int) (binary string, err error) {
	dir, err := os.MkdirTemp(r.tmp, "")
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	for file, text := range files {
		replace[file] = filepath.Join(dir, strings.ReplaceAll(file, "/", "-"))
		err = cmp.Or(err, os.WriteFile(replace[file], []byte(text), 0o644))
	}
	list, _ := json.Marshal(map[string]any{"Replace": replace})
	overlay, binary, link := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "mutant.test"), "-ldflags=-s -w"
	if err = cmp.Or(err, os.WriteFile(overlay, list, 0o644)); err != nil {
		return "", err
	}
	if id > 0 {
		link += fmt.Sprintf(" -X pinyon/%s.linked=%d", selector, id)
	}
	if _, err = execute(ctx, r.root, []string{"TMPDIR=" + dir}, "go", "test", "-c", "-vet=off", link, "-overlay", overlay, "-o", binary, pkg); err != nil {
		return "", fmt.Errorf("DOES NOT COMPILE: %w", err)
	}
	return binary, nil
}

// test runs the test of m, as far as its first failure, with the mutant of the given id. If thorough is set, the
// test takes all its random cases.
func (r *runner) test(ctx context.Context, binary string, m mutation, id int, thorough bool) (string, error) {
	env := []string{fmt.Sprint("PINYON_MUTANT=", id), "TMPDIR=" + r.tmp}
	if thorough {
		env = append(env, "PINYON_THOROUGH=1")
	}
	args := []string{"-test.v", "-test.failfast", "-test.timeout=" + testTimeout.String(), "-test.run=^" + m.Test + "$"}
	return execute(ctx, filepath.Join(r.root, m.Package), env, binary, append(args, m.Args...)...)
}

// execute runs a program in dir, with env added to the environment, and ends what it leaves
// running. It returns what the program printed, which an error holds too.
func execute(ctx context.Context, dir string, env []string, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.WaitDelay = dir, time.Second
	cmd.Env = append(cmd.Environ(), env...)
	ownGroup(cmd)
	out, err := cmd.CombinedOutput()
	if cmd.Process != nil {
		_ = cmd.Cancel() // fails if nothing is left
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return string(out), fmt.Errorf("%w\n%s", err, out)
	}
	return string(out), nil
}
