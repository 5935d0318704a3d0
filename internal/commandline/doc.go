// Package commandline builds the commands that Pinyon prints for the user to run next.
//
// Such a command must ask the user's question: without their --oracle or --require, a faulty history may pass. So it
// starts as the whole command that was given, and whoever prints it names only what changes. A new flag is then kept
// without anyone thinking of it.
package commandline
