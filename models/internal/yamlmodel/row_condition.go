package yamlmodel

// The "where" of a scan, such as "value % 3 == 0", is written in the expression language of model files. This file
// compiles such a condition for package models, which decodes scans.

import "pinyon/engine/history"

// CompileRowCondition compiles a condition on the names key and value. A row for which the condition cannot be
// evaluated, as when it divides a string, does not match. The error is a *rule.Error, which has the position of the
// mistake.
func CompileRowCondition(text string) (matches func(key, value history.Value) bool, err error) {
	// The row is presented as the input of an operation: the key as part 0, which is the whole input, and the
	// value as its first named part. The condition may not mention the state, so it is evaluated with Absent for that.
	compiler := exprCompiler{parts: []string{"key", "value"}, stateless: true}
	condition, err := compiler.condition(text)
	if err != nil {
		return nil, err
	}
	return func(key, value history.Value) bool {
		row := fileIn{whole: key}
		row.parts[0] = value
		holds, err := condition.truth(history.Absent, &row)
		return holds && err == nil
	}, nil
}
