package main

const (
	fileDeriveGo = "models/internal/yamlmodel/derive.go"
	fileModelGo  = "models/internal/yamlmodel/model.go"
)

// The rules of models that are files: what an expression means,
// and what follows from it.
var _ = add([]mutation{
	by("models/internal/yamlmodel", "TestDerivedFromText", "A case does not apply where one before it does.", fileDeriveGo,
		`facts = append(facts, fact{when, false})`, `_ = facts`),
	by("models/internal/yamlmodel", "TestDerivedFromText", "A case that gives another answer is left out.", fileDeriveGo,
		`		ok := value.lit == out.v
		return nil, ok, ok`, `		return nil, true, true`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "An answer may leave a state without a case.", fileDeriveGo,
		`total = total && free`, `_ = free`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "An inequality names no state.", fileDeriveGo,
		`case x.op == opEqual && f.holds, x.op == opUnequal && !f.holds:`, `case x.op == opEqual, x.op == opUnequal:`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "One half of an alternative names no state.", fileDeriveGo,
		`case x.op == opAnd && f.holds, x.op == opOr && !f.holds:`, `case x.op == opAnd, x.op == opOr:`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "A negation turns what a condition says.", fileDeriveGo,
		`fact{x.l, !f.holds}.pins(add)`, `fact{x.l, f.holds}.pins(add)`),
	by("models/internal/yamlmodel", "TestDerivedFromText", "A state that a condition excludes is not the one needed.", fileDeriveGo,
		`err != nil || b != f.holds {`, `err != nil || b != f.holds && false {`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "What changes the one state that it needs is no read.", fileDeriveGo,
		`e.next.op == opLiteral && e.next.lit == e.pin)`, `e.next.op == opLiteral)`),
	by("models/internal/yamlmodel", "TestDerivedFromText", "A cas from a value to itself is a read, in a file too.", fileDeriveGo,
		`return e.next != nil && !(e.pinned && e.next.op == opLiteral && e.next.lit == e.pin)`, `return e.next != nil`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "Cases that need different states demand none.", fileDeriveGo,
		`if !e.pinned || i > 0 && e.pin != v {`, `if !e.pinned || i < 0 {`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "A case that needs no state spoils the demand.", fileDeriveGo,
		`if !e.pinned || i > 0 && e.pin != v {`, `if e.pinned && i > 0 && e.pin != v {`),
	by("models/internal/yamlmodel", "TestDerivedFromText", "Without an answer, what an effect needs is wanted.", fileDeriveGo,
		`; len(some) > 0 {`, `; false {`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "Cases that leave different states write none.", fileDeriveGo,
		`if e.next.op != opLiteral || e.next.lit != some[0].next.lit {`, `if e.next.op != opLiteral {`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "An update that some states refuse writes nothing by name.", fileDeriveGo,
		`!named && (!total || len(some) < len(list))`, `!named && (!total && false || len(some) < len(list))`),
	by("models/internal/yamlmodel", "TestDerivedKnowledgeHolds", "An update that may change nothing writes nothing by name.", fileDeriveGo,
		`!named && (!total || len(some) < len(list))`, `!named && !total`),
	by("models/internal/yamlmodel", "TestDerivedFromText", "Adding 0 is a read, in a file too.", fileDeriveGo,
		`e.lit == history.Int(0) }`, `false }`),
	by("models", "TestModelFileStories", "Without else an operation is impossible where its condition fails.", fileModelGo,
		`	return s, false
}

// fits`, `	return s, true
}

// fits`),
	by("models", "TestModelFileStories", "An answer must be the model's, in a file too.", fileModelGo,
		`return v == out.v, err`, `return v == out.v || true, err`),
	by("models", "TestModelFileStories", "An ok without an answer is true where answers are true and false.", fileModelGo,
		`	case o.boolean():
		v, ok := decode.SwapAnswer.ReadOutput(r)`, `	case o.boolean() && false:
		v, ok := decode.SwapAnswer.ReadOutput(r)`),
	by("models", "TestModelFileRefusesOperations", "An operation without an output has no answer.", fileModelGo,
		`decode.Unless(r.Acknowledges(),`, `decode.Unless(true,`),
	by("models", "TestModelFileRefusesOperations", "What is added must be a number.", fileModelGo,
		`(kind != numberKind || decode.IsNumber(in.part(i)))`, `true`),
	by("models", "TestModelFileRefusesOperations", "A list has as many parts as it has names.", fileModelGo,
		`&& len(elems) == len(o.parts)-1; ok`, `; ok`),
	by("models", "TestModelFileKinds", "A sum of what is no number stops the check.", "models/internal/yamlmodel/eval.go",
		`if side.e != nil && !decode.IsNumber(side.v) {`, `if false {`),
	by("models", "TestModelFileKinds", "A condition that is not true or false stops the check.", "models/internal/yamlmodel/eval.go",
		`	if !ok {
		return false, fmt.Errorf`, `	if !ok && false {
		return false, fmt.Errorf`),
	by("models/internal/yamlmodel", "TestSumsOfNumbers", "Decimals are added digit under digit.", "models/internal/yamlmodel/eval.go",
		`total.Add(total, shift(y, ey-low))`, `total.Add(total, y)`),
	by("models/internal/yamlmodel", "TestModelFileErrors", "A part of an input has one kind.", "models/internal/yamlmodel/expr.go",
		`was != anyKind && was != kind {`, `false {`),
	by("models/internal/yamlmodel", "TestModelFileErrors", "No operation has two meanings.", "models/internal/yamlmodel/load.go",
		`if line := l.names[name]; line > 0 {`, `if line := l.names[name]; line < 0 {`),
	by("cmd", "TestModelFiles", "A history names no model file in another folder.", "internal/pipeline/definitions/definitions.go",
		`	if name != filepath.Base(name) {`, `	if false {`),
	by("cmd", "TestModelFiles", "A proof holds the text of its model.", "internal/pipeline/proof/proof.go",
		`p.ModelText = d.Model.Text`, ``),
	by("cmd", "TestModelFiles", "A value of the wrong kind is the input's fault.", "internal/pipeline/errs/errs.go",
		`, modelStopped(err):`, `:`),
})
