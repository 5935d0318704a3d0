package reading

// This file completes advice for the user of a run. Errors and explanations name the flags that say how to read a
// history, but "pinyon run" and "pinyon sweep" have none of these flags, since they record the history themselves.

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// flagsThatRunsLack are the flags with which "pinyon check" reads a history, other than those for the model.
var flagsThatRunsLack = []string{
	"--answer", "--async", "--clock-error", "--fail-cas", "--format", "--ignore", "--init", "--keyed", "--map",
	"--nil-read", "--numeric", "--order", "--sessions", "--strict", "--ties", "--together",
}

// AdviceForRun says how to follow the advice in texts, which are about a run. recheck is the command that checks
// its saved history. It returns "" if they name no flag that a run lacks.
func AdviceForRun(recheck string, texts ...string) string {
	endsWord := func(c rune) bool { return c != '-' && !unicode.IsLetter(c) }
	var flags []string
	for word := range strings.FieldsFuncSeq(strings.Join(texts, " "), endsWord) {
		if slices.Contains(flagsThatRunsLack, word) && !slices.Contains(flags, word) {
			flags = append(flags, word)
		}
	}
	if flags == nil {
		return ""
	}
	return "a run does not take " + strings.Join(flags, " or ") + ", so change what the adapter or the cluster file " +
		"reports, or recheck the saved history by adding the flag to: " + recheck
}

// ErrorForRun adds AdviceForRun to an error from checking the history of a run. err may be nil.
func ErrorForRun(recheck string, err error) error {
	if err == nil {
		return nil
	}
	if advice := AdviceForRun(recheck, err.Error()); advice != "" {
		return fmt.Errorf("%w;\n%s", err, advice)
	}
	return err
}
