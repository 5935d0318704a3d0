package porcupine

import "pinyon/engine/govalue"

// The guided search looks at the user's values, not at what wraps them here.

func init() { govalue.ScanAs(func(s state) any { return s.value }) }

// Recorded is for spec.ContentsOf.
func (c *call) Recorded() (in, out any) { return c.in, c.out }
