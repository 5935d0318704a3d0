package pinyon

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/views"
	"pinyon/models"
	"pinyon/oracles"
)

// The classes of errors, for [errors.Is]. An error in none of them is an
// interrupt, or a failure of a Go model, level or oracle, or of Pinyon itself.
var (
	ErrOptions    = errors.New("invalid options")  // exit status 64
	ErrMalformed  = errors.New("malformed input")  // exit status 65
	ErrUnreadable = errors.New("unreadable input") // exit status 66
)

// classed puts an error in a class without changing what its message says.
type classed struct{ class, err error }

func (c *classed) Error() string   { return history.Readable(c.err.Error()) }
func (c *classed) Unwrap() []error { return []error{c.class, c.err} }

func usagef(format string, args ...any) error {
	return &classed{ErrOptions, fmt.Errorf(format, args...)}
}

func malformedf(format string, args ...any) error {
	return &classed{ErrMalformed, fmt.Errorf(format, args...)}
}

// unreadable is the error of a file that could not be opened or parsed.
func unreadable(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = fmt.Errorf("%s: %w", path.Path, path.Err)
	} else if c, ok := errors.AsType[*classed](classify(err)); ok {
		return c
	}
	return &classed{ErrUnreadable, err}
}

// classify gives the errors of other packages their class.
func classify(err error) error {
	var done *classed
	var malformed *history.Error
	switch {
	case errors.As(err, &done):
	case errors.As(err, &malformed), errors.Is(err, oracles.ErrOwn), modelStopped(err):
		return &classed{ErrMalformed, err}
	case errors.Is(err, spec.ErrCannotTell), errors.Is(err, consistency.ErrOptions), errors.Is(err, views.ErrModel), errors.Is(err, consistency.ErrLearns),
		errors.Is(err, models.ErrNeedsInitial):
		return &classed{ErrOptions, err}
	}
	return err
}

// modelStopped reports whether a YAML model met a value of the wrong kind.
func modelStopped(err error) bool {
	var step *spec.StepError
	if !errors.As(err, &step) {
		return false
	}
	cause, ok := step.Cause.(error)
	return ok && errors.Is(cause, models.ErrKind)
}

// located prefixes an error with path, unless it already names it.
func located(path string, err error) error {
	if err == nil || strings.Contains(err.Error(), path) {
		return err
	}
	return fmt.Errorf("%s: %w", path, err)
}

// guarded runs f and returns a panic as an error.
func guarded(f func() error) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case error:
			err = fmt.Errorf("panic: %w", r)
		default:
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return f()
}
