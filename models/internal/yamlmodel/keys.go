package yamlmodel

// This file lists the keys of a model file, for the parser and for the manual.

import "pinyon/internal/yamlkey"

// modelKeys are the keys at the top level.
var modelKeys = yamlkey.List{
	{Name: "model", Doc: "The name shown in reports. It may contain letters, digits, `-`, `_` and `.`."},
	{Name: "version", Doc: "Always 1."},
	{Name: "doc", Doc: "An optional description."},
	{
		Name: "initial",
		Doc: "The initial state, which may be any JSON value. `--init`, or `initial` in the history's header, " +
			"overrides it.",
	},
	{Name: "operations", Doc: "The list of operations."},
}

// operationKeys are the keys of an operation.
var operationKeys = yamlkey.List{
	{Name: "f", Doc: "The operation's name, or a list of names."},
	{
		Name: "input",
		Doc: "A name for the input. Write `[from, to]` to name the items of a list, or `{client: who, term: " +
			"n}` to name some fields of an object. You can name up to 6 parts.",
		Default: "The operation has no input, unless an expression uses `input`.",
	},
	{Name: "when", Doc: "The condition under which `next` and `output` apply.", Default: "They always apply."},
	{Name: "next", Doc: "The new state.", Default: "The state does not change."},
	{
		Name:    "output",
		Doc:     "The result, or `any`.",
		Default: "There is no result. Pinyon accepts null, true, \"ok\", or a copy of the input.",
	},
	{
		Name: "effect",
		Doc: "[What the case does](#what-an-operation-does), for oracles: `reads_whole` or `reads_part` if it has " +
			"no `next`, and otherwise `deletes` or `unnumbered`.",
		Default: "What the expressions show.",
	},
	{
		Name: "else",
		Doc: "What happens if the condition is false. It may contain `when`, `next`, `output`, `effect` and " +
			"another `else`.",
		Default: "The operation is impossible.",
	},
	{
		Name: "why",
		Doc: "The reason that an explanation gives when the operation is rejected, such as `\"{state} holds " +
			"the lease, not {client}\"`.",
		Default: "The expected output, or the condition that failed.",
	},
}

// elseKeys are the keys of an operation that may also stand under else.
var elseKeys = []string{"when", "next", "output", "effect", "else"}
