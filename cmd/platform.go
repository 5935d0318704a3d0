package cmd

import (
	"runtime"

	"github.com/spf13/cobra"
)

// needsLinux makes a command of the laboratory fail on other systems before it
// creates anything.
func needsLinux(c *cobra.Command) *cobra.Command {
	if runtime.GOOS != "linux" {
		c.RunE = func(*cobra.Command, []string) error {
			return usagef("the laboratory requires Linux; use %q in a container, a virtual machine or WSL 2", c.CommandPath())
		}
	}
	return c
}
