// Command pinyon checks what the clients of a distributed store saw against the
// consistency that the store claims, and explains any violation.
package main

import "pinyon/cmd"

func main() { cmd.Main() }
