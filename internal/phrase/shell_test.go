//go:build unix

package phrase

import (
	"os/exec"
	"testing"
)

func TestShellReadsAPrintedWordBack(t *testing.T) {
	for _, word := range []string{
		"a b", "it's", "a\nb", "\n", "-a\n\n", "a\tb\x1b[2J\r1", "%s\\n'$(x)`y`\n\"", "::error::x", "##[a]", "a\u00a0é", "\xff",
	} {
		printed := Printable(ShellWord(word))
		got, err := exec.Command("sh", "-c", "printf %s "+printed).Output()
		if err != nil || string(got) != word {
			t.Errorf("%q is printed as %s, which a shell reads as %q (%v)", word, printed, got, err)
		}
	}
}
