package definitions

// A model may be a program (package modelprogram). Whoever starts one adds its model here, and options, headers and
// proofs can then name it for as long as it runs. No name ever starts a program.

import (
	"errors"
	"slices"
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

// WithProgram returns the model for a user who has chosen both model, which may be "" or a list of rules, and the
// program with the given name. Unless a rule names the program, it gets the operations that no rule matches. ok is
// false if that leaves it none.
func WithProgram(model, program string) (combined string, ok bool) {
	rules := modelRules(model)
	switch {
	case model == "" || model == program:
		return program, true
	case hasRuleFor(model, program):
		return model, true
	case rules == nil || slices.ContainsFunc(rules, func(r ModelRule) bool { return r.Pattern == "*" }):
		return "", false
	}
	return model + ", *=" + program, true
}

// IsProgramIn reports whether the model of d is a program to which the list of rules in a header or a proof gives some
// operations. That list then applies. The user has to supply the program to check such a file at all, and does not
// mean it to replace the other models.
func (d *Set) IsProgramIn(stored string) bool {
	return d.Model.Traits.IsProgram() && hasRuleFor(stored, d.Model.Name)
}

// hasRuleFor reports whether text is a list of rules, one of which names the model.
func hasRuleFor(text, model string) bool {
	return slices.ContainsFunc(modelRules(text), func(r ModelRule) bool { return r.Model == model })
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
