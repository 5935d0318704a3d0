package main

// This file has the mutations for the rules of close-to-open consistency and of the client for file systems. doc.go
// explains the columns of a row.

const closeToOpenGo = "models/internal/analysis/close_to_open.go"

var _ = add([]mutation{
	by("models", "TestObjectRules", "A read is not checked while another client writes.", closeToOpenGo,
		`!f.meetsWriter(session, b.when.ReturnTime(i)) && `, ``),
	by("models", "TestObjectRules", "Overlapping writers leave the contents unknown.", closeToOpenGo,
		` || f.meetsWriter(session, session.to)`, ``),
	by("models", "TestObjectRules", "A pending write may arrive after its close.", closeToOpenGo,
		`s.inDoubt || op.Outcome == history.Info`, `s.inDoubt || false`),
	by("models", "TestObjectRules", "A close that returns an error publishes nothing.", closeToOpenGo,
		` || op.Out.failed`, ``),
	by("models", "TestObjectRules", "A file must not end early.", closeToOpenGo,
		`reachedEnd && end < image.size`, `reachedEnd && end < 0`),
	by("harness/fsadapter", "TestNoPathLeadsOut", "The client for file systems follows no link.",
		"harness/fsadapter/paths_unix.go", `flags|openFlags`, `flags`),
	by("harness/fsadapter", "TestOnlyRefusalsRuleOutAnEffect", "A change that ends with EIO is pending.",
		"harness/fsadapter/serve_unix.go", `unix.EBADF, unix.ELOOP`, `unix.EBADF, unix.ELOOP, unix.EIO`),
})
