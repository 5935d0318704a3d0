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
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// mutation switches off one rule.
type mutation struct {
	Name     string   // the rule, a sentence
	File     string   // below the module's root
	Old, New string   // Old stands exactly once in File and becomes New
	Package  string   // of the test
	Test     string   // the test that must fail
	Args     []string // for the test binary
	Hang     bool     // without the rule the test never ends: that is a kill
}

// mutations is the whole table. Each table_*.go file adds its own rows.
var mutations []mutation

// add returns the size of the table, so that a declaration can call it.
func add(tables ...[]mutation) int {
	mutations = append(mutations, slices.Concat(tables...)...)
	return len(mutations)
}

// maker makes rows that have a test in common.
type maker func(name, file, from, to string) mutation

// killedBy makes the rows of one test, which gets these arguments.
func killedBy(pkg, test string, args ...string) maker {
	return func(name, file, from, to string) mutation {
		return mutation{Name: name, File: file, Old: from, New: to, Package: "./" + pkg, Test: test, Args: args}
	}
}

// in makes its rows about one file.
func (row maker) in(file string) func(name, from, to string) mutation {
	return func(name, from, to string) mutation { return row(name, file, from, to) }
}

// testsOf makes the rows of the tests of one package.
func testsOf(pkg string) func(test, name, file, from, to string) mutation {
	return func(test, name, file, from, to string) mutation { return by(pkg, test, name, file, from, to) }
}

// timed matches the package and name of the tests whose outcome depends on timing.
var timed = regexp.MustCompile(`^\./((faultnet|kvstores|harness|harness/internal/disk) |cmd TestToy)`)

// testTimeout ends a test that hangs.
const testTimeout = 100 * time.Second

// runner runs mutations.
type runner struct {
	root, tmp string
	out       io.Writer
	workers   int
	limit     time.Duration // of the whole run; 0 for none
	baselines sync.Map      // a *baseline for each test and its arguments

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

// suite is the test binary of one package, which its mutants share.
type suite struct {
	mutants []*mutant
	once    sync.Once // builds it
	binary  string
	err     error
}

// all runs the mutations in their order. The error says that something is wrong
// with the tests or with the table; running out of time is none.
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
	if r.failed > 0 || left > 0 && r.limit == 0 {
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

// queue gives each mutation its suite. A mutant has its package compiled anew, and those between
// it and the test. So under a time limit, the first suites hold only as many as may get a turn.
func (r *runner) queue(ms []mutation) (<-chan *mutant, error) {
	queue, suites := make(chan *mutant, len(ms)), map[string]*suite{}
	defer close(queue)
	for i, m := range ms {
		source, err := os.ReadFile(filepath.Join(r.root, m.File))
		if err != nil {
			return nil, err
		}
		key := filepath.Clean(m.Package)
		if r.limit > 0 {
			key += fmt.Sprint(" ", time.Duration(i)*time.Second/r.limit)
		}
		s := cmp.Or(suites[key], new(suite))
		next := &mutant{mutation: m, id: i + 1, source: string(source), suite: s}
		next.inserts = next.insertions()
		suites[key], s.mutants = s, append(s.mutants, next)
		queue <- next
	}
	return queue, nil
}

// buildSuite leaves the mutants in which the compiler finds an error to builds of their own.
func (r *runner) buildSuite(ctx context.Context, s *suite) {
	for again := true; again; {
		s.binary, s.err = r.build(ctx, schemata(s.mutants), s.mutants[0].Package, 0)
		again = false
		for _, m := range s.mutants {
			if s.err != nil && m.inserts != nil && strings.Contains(s.err.Error(), fmt.Sprintf("mutant%d.go:", m.id)) {
				m.inserts, again = nil, true
			}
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
	var text string
	var took time.Duration
	files := map[string]string{m.File: m.mutated()}
	if m.inserts != nil {
		files = schemata(m.suite.mutants)
	}
	// A survivor gets a second try, with its number linked in: a test may depend
	// on timing, or start its own binary without the environment.
	for try := 0; try < 2 && err == nil; try++ {
		binary := m.suite.binary
		if m.inserts == nil || try > 0 {
			if binary, err = r.build(ctx, files, m.Package, m.id); err != nil {
				return err
			}
		}
		start := time.Now()
		text, err = r.test(ctx, binary, m.mutation, m.id)
		took = time.Since(start)
	}
	switch {
	case err == nil && strings.Contains(text, "--- SKIP: "+m.Test+" "):
		return fmt.Errorf("%w: %s was skipped", errUndecided, m.Test)
	case err == nil && !strings.Contains(text, "--- PASS: "+m.Test+" "):
		return fmt.Errorf("NO TEST %s in %s", m.Test, m.Package)
	case err == nil:
		err = errors.New("SURVIVED " + m.Test)
	case strings.Contains(text, "panic: test timed out") && !m.Hang:
		err = errors.New("TIMED OUT " + m.Test)
	case strings.Contains(text, "--- FAIL: "+m.Test) || strings.Contains(text, "panic: ") || strings.Contains(text, "fatal error: "):
		err = r.passes(ctx, m.suite.binary, m.mutation, took)
	default:
		err = fmt.Errorf("FAILED OTHERWISE: %w", err)
	}
	if err != nil && r.limit > 0 && timed.MatchString(m.Package+" "+m.Test) {
		return fmt.Errorf("%w, as the test depends on timing: %w", errUndecided, err)
	}
	return err
}

// passes checks that the test passes unmutated. Under a time limit it is enough
// that the test runs well past the moment at which the mutant died.
func (r *runner) passes(ctx context.Context, binary string, m mutation, died time.Duration) error {
	entry, _ := r.baselines.LoadOrStore(fmt.Sprint(m.Package, " ", m.Test, m.Args), new(baseline))
	b := entry.(*baseline)
	b.Lock()
	defer b.Unlock()
	patience := 3 * testTimeout
	if r.limit > 0 {
		patience = 2*died + time.Second
	}
	if b.err == nil && b.lasted < 2*died {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		b.lasted = patience
		if _, err := r.test(ctx, binary, m, 0); err == nil {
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

// test runs the test of m, as far as its first failure, with the mutant of the given id.
func (r *runner) test(ctx context.Context, binary string, m mutation, id int) (string, error) {
	env := []string{fmt.Sprint("PINYON_MUTANT=", id), "PINYON_THOROUGH=1", "TMPDIR=" + r.tmp, "RAPID_NOFAILFILE=1", "RAPID_SHRINKTIME=0s"}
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
