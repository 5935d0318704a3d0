package cli

import (
	"runtime/debug"
	"testing"
)

func TestRecordedVersion(t *testing.T) {
	const user = "mod\tuser\tv9.0.0\t\ndep\tpinyon\tv0.0.0\n"
	for modules, want := range map[string][2]string{
		"mod\tpinyon\tv0.3.0\t\n":                       {"v0.3.0", "abc"},
		"mod\tpinyon\t(devel)\t\n":                      {"dev", "abc"},
		user + "=>\tgit.example/pinyon\tv0.3.0-src\t\n": {"v0.3.0-src", ""},
		user + "=>\t../pinyon\t(devel)\t\n":             {"dev", ""},
	} {
		info, err := debug.ParseBuildInfo(modules + "build\tvcs.revision=abc\n")
		if err != nil {
			t.Fatal(err)
		}
		if version, commit := recordedVersion(info, true); [2]string{version, commit} != want {
			t.Errorf("%q: got %q, %q; want %q", modules, version, commit, want)
		}
	}
}
