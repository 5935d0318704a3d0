package cli

// This file has a flag whose value is a list with commas, and which may also be given several times.

import "github.com/spf13/pflag"

// AddJoined defines a flag that appends each of its values to *list, with commas between them.
func AddJoined(fs *pflag.FlagSet, list *string, name, usage string) {
	fs.Var((*joined)(list), name, usage)
}

type joined string

func (j *joined) String() string { return string(*j) }

// Type is required by pflag.Value. The help treats the flag as any other text.
func (j *joined) Type() string { return "string" }

// Set appends a value.
func (j *joined) Set(value string) error {
	if *j != "" && value != "" {
		*j += ","
	}
	*j += joined(value)
	return nil
}
