package disk

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"pinyon/internal/testkit/effort"
)

// In a child process, the test binary mounts the disk and runs a shell script in it.
func init() {
	if os.Args[0] != "shell" {
		return
	}
	if Mount(3) == nil {
		check(os.Chdir(os.Args[1]))
		check(syscall.Exec(ok(exec.LookPath("sh")), []string{"sh", "-ec", os.Args[2]}, os.Environ()))
	}
	syscall.Exit(0)
}

// Each script starts with the durable files a, d/a and e/a. "sync NAME" is an fsync.
func TestStrictFollowsFsync(t *testing.T) {
	effort.Slow(t)
	const before = "a=1 d/ d/a=2 e/ e/a=3"
	for script, want := range map[string]string{
		"echo 4 >b; sync b":                               before,
		"echo 4 >b; sync b d":                             before,
		"echo 4 >b; sync .":                               "a=1 b= d/ d/a=2 e/ e/a=3",
		"echo 4 >b; sync b .":                             "a=1 b=4 d/ d/a=2 e/ e/a=3",
		"echo 4 >b; sync b; mv b a; sync a":               before,
		"echo 4 >b; sync b; mv b a; sync .":               "a=4 d/ d/a=2 e/ e/a=3",
		"echo 4 >a; sync a":                               "a=4 d/ d/a=2 e/ e/a=3",
		"rm a d/a e/a; sync d":                            "a=1 d/ e/ e/a=3",
		"mkdir f; echo 4 >f/b; sync f/b f":                before,
		"mkdir f; echo 4 >f/b; sync f/b .":                before + " f/",
		"echo 4 >d/b; rm d/a; mv d f; sync .":             "a=1 e/ e/a=3 f/ f/a=2",
		"mv d f; rm f/a; sync f":                          "a=1 d/ e/ e/a=3",
		"rm -r d; mkdir d; echo 4 >d/b; sync d/b d":       before,
		"rm -r d; sync .":                                 "a=1 e/ e/a=3",
		"mv d/a e/b; sync . e/b":                          before,
		"echo 4 >d/b; sync d/b; mv d/b e/a; rm a; sync e": "a=1 d/ d/a=2 e/ e/a=4",
		"mv d/a e/b; rm e/a; sync d":                      "a=1 d/ e/ e/a=3 e/b=2",
		"ln d/a e/b; rm d/a; sync e":                      before + " e/b=2",
	} {
		dir := t.TempDir()
		check(exec.Command("sh", "-ec", `cd "$0"; mkdir d e; echo 1 >a; echo 2 >d/a; echo 3 >e/a`, dir).Run())
		d := ok(New(dir))
		d.Strict = true
		cmd := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"shell", dir, script}, Stderr: os.Stderr}
		if err := d.Start(cmd); err != nil && !mayMount() {
			t.Skipf("%s: %v", cannotMount, err)
		} else if err != nil || cmd.Wait() != nil {
			t.Fatalf("%s: %v", script, err)
		}
		ok(d.PowerOff())
		var got []string
		walk(dir, func(path string, info fs.FileInfo) {
			if name := path[len(dir)+1:]; info.IsDir() {
				got = append(got, name+"/")
			} else {
				got = append(got, fmt.Sprintf("%s=%s", name, strings.TrimSpace(string(ok(os.ReadFile(path))))))
			}
		})
		if strings.Join(got, " ") != want || len(d.inodes) > 0 {
			t.Errorf("%s: left %q, want %q; %d inodes are still held", script, got, want, len(d.inodes))
		}
		check(d.Close())
	}
}

// Whatever was synced, the rest can be undone.
func TestStrictAlwaysRollsBack(t *testing.T) {
	effort.Slow(t)
	for seed := range *seeds {
		d := ok(New(t.TempDir()))
		d.Strict = true
		for life := 4 * seed; life < 4*seed+4; life++ {
			cmd := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"child", d.dir, fmt.Sprint(life)}}
			if err := d.Start(cmd); err != nil && !mayMount() {
				t.Skipf("%s: %v", cannotMount, err)
			} else if err != nil || cmd.Wait() != nil {
				t.Fatalf("process %d: %v", life, err)
			}
			if life%2 == 0 {
				continue
			}
			if _, err := d.PowerOff(); err != nil {
				t.Fatalf("after process %d: %v", life, err)
			}
		}
		check(d.Close())
	}
}
