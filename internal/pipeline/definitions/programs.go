package definitions

// A model may be a program (package modelprogram). Whoever starts one adds its model here, and options, headers and
// proofs can then name it for as long as it runs. No name ever starts a program.

import (
	"errors"
	"fmt"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

// ProgramPrefix begins the name of every model that is a program.
const ProgramPrefix = "program:"

// AddProgram makes the model of a running program available by its name, until remove is called.
func AddProgram(e models.Entry) (remove func(), err error) {
	k := Models.(*kind[models.Entry])
	k.mu.Lock()
	defer k.mu.Unlock()
	if _, taken := k.registered[e.Name]; taken {
		return nil, errs.Usagef("the model %s is running already", e.Name)
	}
	k.registered[e.Name] = e
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		delete(k.registered, e.Name)
	}, nil
}

// Settle ends a check with the model of d. err is the error of the check, or nil. If the model is a program that has
// broken the protocol, the result is that error, even where a strategy has put up with the failure.
func (d *Set) Settle(err error) error {
	for _, rule := range d.Model.Rules { // of a mix
		err = (&Set{Model: rule.Model}).Settle(err)
	}
	settle := d.Model.Traits.Settle
	if settle == nil {
		return err
	}
	failure := settle()
	switch {
	case failure != nil && (err == nil || !strings.Contains(err.Error(), failure.Error())):
		return failure // otherwise err is better, since it also names the operation
	case errors.Is(err, spec.ErrCannotTell):
		return errs.Usagef(`the level or the oracle must know which operations are reads; list them under "reads" `+
			"in the description of %s (see docs/reference/model-programs.md)", d.Model.Name)
	}
	return err
}

// notRunning returns the error for the name of a program that nobody has started.
func notRunning(name string) error {
	return fmt.Errorf("the model %q is a program, and a file cannot start one; give its command line with "+
		"--model-command", name)
}
