package pinyon

// This file lets a check use a model that is a program.

import (
	"pinyon/internal/modelprogram"
	"pinyon/internal/pipeline/errs"
)

// A ModelProgram is a running program, in any language, that serves as a model. Concurrent checks may share it.
// docs/reference/model-programs.md describes what the program must answer.
type ModelProgram struct {
	name string
	stop func() error
}

// StartModelProgram starts a model program, without a shell. Until it is closed, options, headers and proofs can name
// its model, alone or among several:
//
//	program, err := pinyon.StartModelProgram("python3", "jobs.py")
//	...
//	defer program.Close()
//	r, err := pinyon.CheckFile(ctx, "history.jsonl", pinyon.Options{Model: program.Name()})
//
// Two programs with the same name cannot run at once.
func StartModelProgram(path string, args ...string) (*ModelProgram, error) {
	process, err := modelprogram.Start(append([]string{path}, args...))
	if err != nil {
		return nil, errs.Usagef("model program: %w", err)
	}
	// Messages leave out the arguments, which may hold secrets.
	program, err := modelprogram.Connect(process, "`"+path+"`", false)
	if err != nil {
		return nil, err
	}
	stop, err := program.Register()
	if err != nil {
		return nil, err
	}
	return &ModelProgram{name: program.Name(), stop: stop}, nil
}

// Name returns the name of the model, such as "program:jobs".
func (p *ModelProgram) Name() string { return p.name }

// Close ends the program, but not the processes that it has started. It returns an error if the program has broken the
// protocol. Print a [Result] first, because its explanation asks the program for further steps.
func (p *ModelProgram) Close() error { return p.stop() }
