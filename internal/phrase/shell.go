package phrase

import (
	"fmt"
	"strings"
)

// SingleQuoted quotes s for a shell where that is needed, so that the shell expands nothing in it. It keeps control
// characters as they are, so a command that is printed needs ShellWord.
func SingleQuoted(s string) string {
	if s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=,@%+") == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// ShellWord is SingleQuoted for a command that is printed. Printable would turn some characters into escapes that no
// shell reads, so those are left to printf.
func ShellWord(s string) string {
	quoted := SingleQuoted(s)
	if Printable(quoted) == quoted {
		return quoted
	}
	// A shell drops the line breaks at the end of $(...). But a line break is also the third character of $IFS.
	start := strings.TrimRight(s, "\n")
	lineBreaks := strings.Repeat("${IFS#??}", len(s)-len(start))
	return `"$(printf '` + printfFormat(start) + `')` + lineBreaks + `"`
}

// printfFormat returns a format from which printf makes s, and which Printable leaves unchanged.
func printfFormat(s string) string {
	var format strings.Builder
	for i, b := range []byte(s) {
		isOption := i == 0 && b == '-'
		if b < ' ' || b > '~' || strings.IndexByte(`'\%:#`, b) >= 0 || isOption {
			fmt.Fprintf(&format, `\%03o`, b)
		} else {
			format.WriteByte(b)
		}
	}
	return format.String()
}
