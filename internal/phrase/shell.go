package phrase

import (
	"fmt"
	"strings"
)

// ShellWord quotes s for a shell where that is needed, so that the shell expands nothing in it.
func ShellWord(s string) string {
	if s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=,@%+") == "" {
		return s
	}
	quoted := "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	for _, r := range s {
		if isInvisible(r) { // Printable would turn it into an escape that no shell reads
			quoted = strings.ReplaceAll(quoted, string(r), `'"$(printf '`+octal(r)+`')"'`)
		}
	}
	return quoted
}

// octal returns the bytes of r as escapes for printf.
func octal(r rune) (text string) {
	for _, b := range []byte(string(r)) {
		text += fmt.Sprintf(`\%03o`, b)
	}
	return text
}
