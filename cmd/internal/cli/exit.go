package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"pinyon"
	"pinyon/engine/history"
)

// The exit statuses. Those from 64 on are sysexits.h's.
const (
	ExitConsistent = 0
	ExitViolation  = 1
	ExitUnknown    = 2
	ExitVacuous    = 3
	ExitUsage      = 64
	ExitMalformed  = 65
	ExitNoInput    = 66
	ExitFailure    = 70
)

// Status is an error with an exit status. If Err is nil, the program exits without a further message.
type Status struct {
	Code int
	Err  error
}

func (s *Status) Error() string {
	if s.Err == nil {
		return fmt.Sprintf("exit status %d", s.Code)
	}
	return s.Err.Error()
}

func (s *Status) Unwrap() error { return s.Err }

// Usagef returns an error about a wrong command line, with the status ExitUsage.
func Usagef(format string, args ...any) error {
	return &Status{ExitUsage, fmt.Errorf(format, args...)}
}

// Malformedf returns an error about invalid contents of a file, with the status ExitMalformed.
func Malformedf(format string, args ...any) error {
	return &Status{ExitMalformed, fmt.Errorf(format, args...)}
}

// MissingFile gives the status ExitNoInput to the error of a file that cannot be read.
func MissingFile(err error) error {
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = fmt.Errorf("%s: %w", path.Path, path.Err)
	}
	return &Status{ExitNoInput, err}
}

// Failure gives the status ExitFailure to an error of Pinyon or a store. If ctx has ended, an interrupt may have
// caused the error, so the status is ExitUnknown.
func Failure(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return &Status{ExitUnknown, fmt.Errorf("interrupted: %w", err)}
	}
	return &Status{ExitFailure, err}
}

// writingCalls are the values of fs.PathError.Op that can only concern an output.
var writingCalls = []string{"create", "mkdir", "write", "sync", "close"}

// CodeOf returns the exit status of an error.
func CodeOf(err error) int {
	var s *Status
	var malformed *history.Error
	var path *fs.PathError
	switch {
	case err == nil:
		return ExitConsistent
	case errors.As(err, &s):
		return s.Code
	case errors.Is(err, pinyon.ErrOptions):
		return ExitUsage
	case errors.Is(err, pinyon.ErrMalformed), errors.As(err, &malformed):
		return ExitMalformed
	case errors.Is(err, pinyon.ErrUnreadable), errors.As(err, &path) && !slices.Contains(writingCalls, path.Op):
		return ExitNoInput
	case errors.Is(err, context.Canceled):
		return ExitUnknown
	}
	return ExitFailure
}

// Exit says what err is and returns its status.
func (c *Console) Exit(err error) int {
	var s *Status
	if err != nil && !(errors.As(err, &s) && s.Err == nil) {
		c.Say("%v", err)
	}
	return CodeOf(err)
}

// Finish is Exit for the end of a command. If the standard output could not be written, the status is ExitFailure,
// whether or not the command has noticed that.
func (c *Console) Finish(err error) int {
	unwritten := c.outputError()
	if unwritten == nil {
		return c.Exit(err)
	}
	if !errors.Is(err, unwritten) {
		c.Exit(err)
	}
	return c.Exit(Unwritten(unwritten))
}

// Ending returns the error with which a command ends whose exit status is code. It is nil for 0.
func Ending(code int) error {
	if code == ExitConsistent {
		return nil
	}
	return &Status{Code: code}
}

// outranks lists the statuses by weight: what several files exit with is the
// first of their own that stands here.
var outranks = []int{ExitFailure, ExitUsage, ExitNoInput, ExitMalformed, ExitViolation, ExitUnknown, ExitVacuous, ExitConsistent}

// Worse returns the more severe of two exit statuses.
func Worse(a, b int) int {
	for _, code := range outranks {
		if a == code || b == code {
			return code
		}
	}
	return ExitFailure
}

// Unwritten gives the status ExitFailure to an error of writing the output, so that CodeOf does not take it for an
// error of reading. It returns nil if err is nil.
func Unwritten(err error) error {
	if err == nil {
		return nil
	}
	return &Status{ExitFailure, fmt.Errorf("cannot write the report: %w", err)}
}
