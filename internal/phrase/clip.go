package phrase

import "unicode/utf8"

// Clip shortens text to n characters, at least 5, by leaving out its middle.
func Clip(text string, n int) string {
	n = max(n, 5)
	if utf8.RuneCountInString(text) <= n {
		return text
	}
	runes := []rune(text)
	tail := (n - 3) / 2
	return string(runes[:n-3-tail]) + "..." + string(runes[len(runes)-tail:])
}
