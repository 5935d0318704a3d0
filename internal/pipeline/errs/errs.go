package errs

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/redact"
	"pinyon/models"
	"pinyon/oracles"
)

// The classes, which the root package exports and describes.
var (
	ErrOptions    = errors.New("invalid options")
	ErrMalformed  = errors.New("malformed input")
	ErrUnreadable = errors.New("unreadable input")
)

// classed puts an error in a class without changing what its message says.
type classed struct{ class, err error }

// Error hides secrets, since the message may quote a file, and goes into reports.
func (c *classed) Error() string { return history.Readable(redact.Command(c.err.Error())) }

func (c *classed) Unwrap() []error { return []error{c.class, c.err} }

// In puts err in a class.
func In(class, err error) error { return &classed{class, err} }

// Usagef formats an error of the class ErrOptions.
func Usagef(format string, args ...any) error { return In(ErrOptions, fmt.Errorf(format, args...)) }

// Malformedf formats an error of the class ErrMalformed.
func Malformedf(format string, args ...any) error {
	return In(ErrMalformed, fmt.Errorf(format, args...))
}

// Unreadable is the error of a file that could not be opened or parsed.
func Unreadable(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = fmt.Errorf("%s: %w", path.Path, path.Err)
	} else if c, ok := errors.AsType[*classed](Classify(err)); ok {
		return c
	}
	return &classed{ErrUnreadable, err}
}

// Classify gives the errors of other packages their class.
func Classify(err error) error {
	switch {
	case errors.As(err, new(*classed)): // it has its class already
	case errors.As(err, new(*history.Error)), errors.Is(err, oracles.ErrOwn), modelStopped(err):
		return &classed{ErrMalformed, err}
	case errors.Is(err, spec.ErrCannotTell), errors.Is(err, consistency.ErrOptions), errors.Is(err, views.ErrModel), errors.Is(err, consistency.ErrLearns),
		errors.Is(err, models.ErrNeedsInitial), errors.Is(err, consistency.ErrNoConvergence):
		return &classed{ErrOptions, err}
	}
	return err
}

// modelStopped reports whether a YAML model met a value of the wrong kind, or a model program failed.
func modelStopped(err error) bool {
	step, ok := errors.AsType[*spec.StepError](err)
	if !ok {
		return false
	}
	cause, ok := step.Cause.(error)
	return ok && (errors.Is(cause, models.ErrKind) || errors.Is(cause, ErrMalformed))
}

// Located prefixes an error with path, unless it already names it.
func Located(path string, err error) error {
	if err == nil || strings.Contains(err.Error(), path) {
		return err
	}
	return fmt.Errorf("%s: %w", path, err)
}
