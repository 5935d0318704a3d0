package target

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"pinyon/cmd/internal/cli"
	"pinyon/harness/adapter"
	"pinyon/kvstores/catalog"
)

// The clone that pinyon runs in comes before the one that it was built from.
func TestAdaptersComeFromTheCloneAtHand(t *testing.T) {
	source := filepath.Join(t.TempDir(), adaptersDir)
	if err := os.CopyFS(source, fstest.MapFS{"go.mod": {Data: []byte("module " + modulePath(adaptersDir))}, "deep/down/file": {}}); err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(source, "deep", "down"))
	if got := FindModuleSource(adaptersDir); got != source {
		t.Errorf("the source is %q, want %q", got, source)
	}
}

func TestLocate(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	s := catalog.Store{Claim: adapter.Claim{Name: "toy"}, Servers: []string{"toyd", dir + "/*/bin/toyd"}, Install: []string{"get toyd"}}
	var config adapter.Config
	_, err := locatePrograms(t.Context(), new(cli.Console), s, &config)
	if text := fmt.Sprint(err); !strings.Contains(text, "\n  get toyd\n") || !strings.Contains(text, "\n  go install ") {
		t.Errorf("want both install commands, got %s", text)
	}
	for _, name := range []string{"9/bin/toyd", "15/bin/toyd", "pinyon-toy", "pinyon-toy.exe"} {
		_ = os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755)
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if program, err := locatePrograms(t.Context(), new(cli.Console), s, &config); filepath.Dir(program) != dir || config.Server != filepath.Join(dir, "15/bin/toyd") {
		t.Errorf("adapter %q, server %q, %v", program, config.Server, err)
	}
	if got, err := resolveServerFlag(filepath.Join(dir, "9"), s); got != filepath.Join(dir, "9/bin/toyd") {
		t.Errorf("--server FOLDER: %q, %v", got, err)
	}
	if got := adapterInstallAdvice("git.example/p/adapters", "v0.4.0", "pinyon-toy"); !strings.HasSuffix(got, "go install git.example/p/adapters/pinyon-toy@v0.4.0") {
		t.Error(got)
	}
}
