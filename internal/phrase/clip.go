package phrase

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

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

// ClipApart shortens names that are shown together, so that different names keep different labels. It returns the label
// of each name. clip shortens one name to a width, as Clip does, and ellipsis is the mark that clip uses.
//
// Names that clip would make alike first lose the end that they share, such as the domain of some hosts. An ellipsis
// takes its place, and does not count toward the width. If that does not tell them apart, their labels grow, up to
// twice the width. Those that are still alike are then numbered.
func ClipApart(names []string, width int, clip func(string, int) string, ellipsis string) map[string]string {
	labels := map[string]string{}
	for _, name := range names {
		labels[name] = clip(name, width)
	}
	alike := withSameLabel(labels)
	end := sharedEnd(alike)
	if end == "" {
		ellipsis = ""
	}
	for grown := width; grown <= 2*width && len(withSameLabel(labels)) > 0; grown += grown/4 + 1 {
		for _, name := range alike {
			labels[name] = clip(strings.TrimSuffix(name, end), grown) + ellipsis
		}
	}
	for i, name := range slices.Sorted(slices.Values(withSameLabel(labels))) {
		labels[name] = clip(name, width) + " #" + strconv.Itoa(i+1)
	}
	return labels
}

// withSameLabel returns the names whose label is also that of another name, in no particular order.
func withSameLabel(labels map[string]string) (names []string) {
	uses := map[string]int{}
	for _, label := range labels {
		uses[label]++
	}
	for name, label := range labels {
		if uses[label] > 1 {
			names = append(names, name)
		}
	}
	return names
}

// sharedEnd returns the longest end of all names that does not begin with a letter or a digit, so that to drop it cuts
// no word or number in two.
func sharedEnd(names []string) string {
	if len(names) == 0 {
		return ""
	}
	end := names[0]
	for _, name := range names[1:] {
		for !strings.HasSuffix(name, end) {
			_, size := utf8.DecodeRuneInString(end)
			end = end[size:]
		}
	}
	return strings.TrimLeftFunc(end, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}
