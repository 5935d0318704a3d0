package cli

// This file implements --model-command. A command starts at most one model program, and all its checks, rechecks and
// explanations share it, so that no step is asked twice. The program is stopped when the command ends.

import (
	"io"

	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/commandline"
)

// ModelCommandHelp is the help of the flag --model-command.
const ModelCommandHelp = "use this program, which may have arguments, as the model " +
	"(see docs/guides/writing-a-model-program.md)"

// StartModel starts the program of --model-command, unless it is running, and returns the name of its model. If
// command is "", it returns model, the value of --model. debug is the flag --debug.
func (c *Console) StartModel(model, command string, debug bool) (name string, err error) {
	switch {
	case command == "":
		return model, nil
	case model != "":
		return "", Usagef("specify either --model or --model-command")
	case c.model != nil && command == c.modelCommand:
		return c.model.Name(), nil
	case c.model != nil:
		return "", Usagef("one command cannot use two model programs")
	}
	words, err := SplitCommand(command)
	if err != nil {
		return "", Usagef("--model-command: %v", err)
	}
	var log io.Writer
	if debug {
		log = c.Stderr
	}
	c.model, err = harness.StartModelProgram(words, log)
	if err != nil {
		return "", err
	}
	c.modelCommand = command
	return c.model.Name(), nil
}

// WithModel returns line with the flag that starts the same model program, if there is one. The header of a history
// cannot start it. Secrets are left out.
func (c *Console) WithModel(line commandline.Line) commandline.Line {
	return line.WithDefault("model-command", harness.Redact(c.modelCommand))
}

// SettleModel returns an error if the model program fails while result is explained. It must come before the verdict
// is printed. Without a program, or for a result that is an error already, it does nothing.
func (c *Console) SettleModel(result *report.Input) error {
	if c.model == nil || result.Err != nil {
		return nil
	}
	result.Anomaly(result.FirstViolation()) // the result keeps the explanation, if there is a violation
	return c.ModelErr()
}

// ModelErr returns an error if there is a model program, and it has broken the protocol.
func (c *Console) ModelErr() error {
	if c.model == nil {
		return nil
	}
	return c.model.Err()
}

// StopModel stops the model program, if any. It returns an error if the program has broken the protocol.
func (c *Console) StopModel() error {
	if c.model == nil {
		return nil
	}
	return c.model.Close()
}
