package wallclock

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestMain turns the test program into a child that prints its clocks for each line of input. Meanwhile two goroutines
// read the clock without pause, so that the patch is applied while its functions are in use.
func TestMain(m *testing.M) {
	if os.Getenv("WALLCLOCK_CHILD") == "" {
		os.Exit(m.Run())
	}
	start := time.Now()
	for range 2 {
		go func() {
			for !time.Now().IsZero() {
			}
		}()
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var timeOfDay syscall.Timeval
		_ = syscall.Gettimeofday(&timeOfDay) // Go calls the vDSO for this too
		fmt.Println(time.Now().UnixNano(), timeOfDay.Nano(), int64(time.Since(start)))
	}
}

// child is a process that answers each line of input with a line of numbers.
type child struct {
	*Process
	in  io.Writer
	out *bufio.Reader
}

// startPatched starts a command, waits for its first answer, and patches it.
func startPatched(t *testing.T, command *exec.Cmd) *child {
	if err := Supported(); err != nil {
		t.Skip("clocks cannot be changed here:", err)
	}
	in, _ := command.StdinPipe()
	out, _ := command.StdoutPipe()
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
	})
	c := &child{in: in, out: bufio.NewReader(out)}
	c.ask(t)
	var err error
	c.Process, err = Open(command.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	if c.Patched() || c.Set(Skew{Offset: time.Hour}) == nil {
		t.Fatal("a new process counts as patched")
	}
	for err = ErrBusy; errors.Is(err, ErrBusy); {
		_ = command.Process.Signal(syscall.SIGSTOP)
		var status syscall.WaitStatus
		_, _ = syscall.Wait4(command.Process.Pid, &status, syscall.WUNTRACED, nil)
		err = c.Patch()
		_ = command.Process.Signal(syscall.SIGCONT)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *child) ask(t *testing.T) (numbers []int64) {
	t.Helper()
	fmt.Fprintln(c.in)
	line, err := c.out.ReadString('\n')
	if err != nil {
		t.Fatal("the child has died:", err)
	}
	for word := range strings.FieldsSeq(line) {
		var n int64
		fmt.Sscan(word, &n)
		numbers = append(numbers, n)
	}
	return numbers
}

// checkBetween fails unless the skewed clock showed got, give or take slack, at some time from before until now.
func checkBetween(t *testing.T, what string, got time.Time, skew Skew, before time.Time, slack time.Duration) {
	t.Helper()
	now := time.Now()
	earliest := before.Add(skew.At(before) - slack)
	latest := now.Add(skew.At(now) + slack)
	if got.Before(earliest) || got.After(latest) {
		t.Errorf("%+v: %s is %v; want %v to %v", skew, what, got, earliest, latest)
	}
}

func TestStepsAndDriftOfAGoProgram(t *testing.T) {
	started := time.Now()
	command := exec.Command(os.Args[0])
	command.Env = append(os.Environ(), "WALLCLOCK_CHILD=1")
	c := startPatched(t, command)
	hourAgo := started.Add(-time.Hour)
	for _, skew := range []Skew{
		{},
		{Offset: 90*time.Minute + 700*time.Millisecond},
		{Offset: -48 * time.Hour},
		{Drift: 0.25, Since: hourAgo},
		{Offset: time.Hour, Drift: -0.5, Since: hourAgo},
		{Drift: 100, Since: hourAgo},
		{},
	} {
		if err := c.Set(skew); err != nil {
			t.Fatal(err)
		}
		before := time.Now()
		clocks := c.ask(t)
		checkBetween(t, "clock_gettime", time.Unix(0, clocks[0]), skew, before, time.Millisecond)
		checkBetween(t, "gettimeofday", time.Unix(0, clocks[1]), skew, before, time.Millisecond)
		if age := time.Duration(clocks[2]); age < 0 || age > time.Since(started) {
			t.Errorf("%+v: the monotonic clock shows an age of %v", skew, age)
		}
	}
}

func TestTheReadingsOfACProgram(t *testing.T) {
	perl, err := exec.LookPath("perl")
	if err != nil {
		t.Skip("perl, whose function time is that of the C library, is missing")
	}
	c := startPatched(t, exec.Command(perl, "-e", `$| = 1; print time, "\n" while <STDIN>`))
	skew := Skew{Offset: -3 * time.Hour}
	if err := c.Set(skew); err != nil {
		t.Fatal(err)
	}
	before := time.Now()
	checkBetween(t, "time", time.Unix(c.ask(t)[0], 0), skew, before, time.Second)
	reading, err := c.TakeReading()
	if err != nil {
		t.Fatal(err)
	}
	checkBetween(t, "the reading", reading, skew, before, time.Millisecond)
	if again, _ := c.TakeReading(); !again.IsZero() {
		t.Errorf("a process that has not looked at its clock again has the reading %v", again)
	}
}
