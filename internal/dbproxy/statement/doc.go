// Package statement describes SQL statements and Redis commands without their values.
//
// SQL is split into tokens (lexer.go), which drops comments and the contents of literals. Everything else is made from
// those tokens, so no later step can let a value through. There is no grammar: tables.go finds tables by the keywords
// before them, and so knows nothing of views, triggers, cascades or the bodies of functions.
package statement
