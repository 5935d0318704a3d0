// Package pinyon checks a recorded history against a model and a consistency
// level. The pinyon command is built on it, so both give the same verdict.
//
//	r, err := pinyon.CheckFile(ctx, "history.edn", pinyon.Options{Model: "cas-register"})
//	r, err := pinyon.Check(ctx, h, models.Register(history.Int(0)), pinyon.Options{})
//	if r.Kind != pinyon.Consistent { t.Error(r) } // prints the explanation
//
// Each setting comes from the first of these that has it: the [Options], the
// history's header, the file format's defaults, the model's defaults. If none has
// a model, it is inferred from the operations, with a notice.
//
// An error means that there is no verdict. The [Result] is then Unknown, never
// nil, so a forgotten error check cannot pass a test.
package pinyon
