package cmd

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

var update = flag.Bool("update", false, "rewrite what the scripts expect")

// programs are what the tests find in PATH. Each is the test binary under another name.
var programs = map[string]func(){
	"pinyon": func() { Main() }, "jobcheck": jobcheck, "squatter": squatter,
	"folderstore": folderStore, "idleserver": idleServer, "httpstore": httpStore, "httpfront": httpFront,
	"registerprogram": registerProgram, "leak": leak, "leakystore": leakyStore,
}

func TestMain(m *testing.M) {
	if name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"); programs[name] != nil {
		os.Args[0] = name
		programs[name]()
		os.Exit(0)
	}
	os.Unsetenv("GITHUB_ACTIONS")
	effort.Overlap(4)
	bin, err := os.MkdirTemp("", "pinyon-programs")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(bin)
	if err := installPrograms(bin); err != nil {
		log.Panic(err)
	}
	m.Run()
}

// installPrograms puts the programs into the directory bin, and that into PATH.
func installPrograms(bin string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	for name := range programs {
		path := filepath.Join(bin, name)
		if runtime.GOOS == "windows" {
			path += ".exe"
		}
		// A symbolic link would not do, because Pinyon starts itself again by the name of its executable.
		if runtime.GOOS == "linux" && os.Link(self, path) == nil {
			continue
		}
		binary, err := os.ReadFile(self)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, binary, 0o777); err != nil {
			return err
		}
	}
	return os.Setenv("PATH", bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

// TestScripts runs the scripts of testdata/script against the real main. Each
// pins the exit status, stdout and stderr; -update rewrites the latter two.
func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/script/*.txtar")
}

func TestRunKeepsItsFiles(t *testing.T) { runScripts(t, "testdata/run-files.txtar") }

// scriptSkipped is the exit status of runscript for a script that skips itself.
const scriptSkipped = 77

// runScripts runs each script that matches pattern as a parallel subtest.
func runScripts(t *testing.T, pattern string) {
	files, _ := filepath.Glob(pattern)
	if files == nil {
		t.Fatalf("no script matches %s", pattern)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			switch status, output := runScript(t, file); status {
			case 0:
				t.Log(output)
			case scriptSkipped:
				t.Skip(output)
			default:
				t.Fatal(output)
			}
		})
	}
}

// runScript returns the exit status and the output of runscript for one file.
func runScript(t *testing.T, file string) (status int, output string) {
	runner, err := buildScriptRunner()
	if err != nil {
		t.Fatal("building runscript: ", err)
	}
	root, _ := filepath.Abs("..")
	args := []string{"-root", root, fmt.Sprint("-update=", *update),
		fmt.Sprint("-test.short=", testing.Short()), fmt.Sprint("-verbose=", testing.Verbose())}
	if deadline, ok := t.Deadline(); ok {
		args = append(args, "-timeout", time.Until(deadline).String())
	}
	script := exec.Command(runner, append(args, file)...)
	out, err := script.CombinedOutput()
	if err != nil {
		out = fmt.Append(out, err)
	}
	return script.ProcessState.ExitCode(), string(out)
}

// buildScriptRunner returns the path of the program runscript in Go's build cache. The program is in another module,
// which keeps the library testscript out of the modules of Pinyon's users.
var buildScriptRunner = sync.OnceValues(func() (string, error) {
	const module = "../internal/testkit/thirdparty"
	for _, dir := range []string{module, module + "/runscript"} {
		if _, err := os.ReadDir(dir); err != nil { // go test then drops its cached result when a file there changes
			return "", err
		}
	}
	build := exec.Command("go", "tool", "-C", module, "-n", "runscript")
	build.Env = append(os.Environ(), "GOWORK=off")
	build.Stderr = os.Stderr
	path, err := build.Output()
	return strings.TrimSpace(string(path)), err
})

func TestAScriptCanFail(t *testing.T) {
	for script, want := range map[string]int{
		"exits 0 pinyon version": 0,
		"exits 1 pinyon version": 1,
		"skip":                   scriptSkipped,
	} {
		file := filepath.Join(t.TempDir(), "a.txtar")
		if err := os.WriteFile(file, []byte(script+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}
		if got, output := runScript(t, file); got != want {
			t.Errorf("%s: exit status %d, want %d\n%s", script, got, want, output)
		}
	}
}
