package cli

// This file implements --model-command. A command starts at most one model program, and all its checks, rechecks and
// explanations share it, so that no step is asked twice. The program is stopped when the command ends.

import (
	"io"

	"pinyon/harness"
	"pinyon/internal/commandline"
	"pinyon/internal/pipeline/definitions"
)

// ModelCommandHelp is the help of the flag --model-command.
const ModelCommandHelp = "use this program, which may have arguments, as the model " +
	"(see docs/guides/writing-a-model-program.md)"

// StartModel starts the program of --model-command, unless command is "" or the program is running. It returns the
// model to use, which combines the program with model, the value of --model. debug is the flag --debug.
func (c *Console) StartModel(model, command string, debug bool) (name string, err error) {
	if command == "" {
		c.modelName = model
		return model, nil
	}
	if err := c.startProgram(command, debug); err != nil {
		return "", err
	}
	name, ok := definitions.WithProgram(model, c.model.Name())
	if !ok {
		return "", Usagef("specify either --model or --model-command, or say which keys or operations the program "+
			"gets, as in --model 'KEYS=%s'", c.model.Name())
	}
	c.modelName = name
	return name, nil
}

// startProgram starts a model program, unless it is running.
func (c *Console) startProgram(command string, debug bool) error {
	switch {
	case c.model != nil && command == c.modelCommand:
		return nil
	case c.model != nil:
		return Usagef("one command cannot use two model programs")
	}
	words, err := SplitCommand(command)
	if err != nil {
		return Usagef("--model-command: %v", err)
	}
	var log io.Writer
	if debug {
		log = c.Stderr
	}
	c.model, err = harness.StartModelProgram(words, log)
	if err != nil {
		return err
	}
	c.modelCommand = command
	return nil
}

// ChosenModel returns what StartModel has returned, and the words of the program's command line, if there is one.
func (c *Console) ChosenModel() (name string, command []string) {
	command, _ = SplitCommand(c.modelCommand) // it is empty, or has been started
	return c.modelName, command
}

// WithModel returns line with the flag that starts the same model program, if there is one. The header of a history
// cannot start it. Secrets are left out.
func (c *Console) WithModel(line commandline.Line) commandline.Line {
	return line.WithDefault("model-command", WithoutSecrets("model-command", c.modelCommand))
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
