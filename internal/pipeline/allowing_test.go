package pipeline_test

// Many tests are about what a check finds, and which warning comes with that. They use these functions, so that the
// warning does not replace the verdict. TestEachWarningGivesItsStatus in package cmd tests what each does by default.

import (
	"context"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

// allowing returns o with all warnings allowed, unless it says something about them itself.
func allowing(o pinyon.Options) pinyon.Options {
	if o.Require == nil && o.Allow == nil {
		o.Allow = remark.AllWarnings()
	}
	return o
}

func checkFileAllowing(ctx context.Context, path string, o pinyon.Options) (*pinyon.Result, error) {
	return pinyon.CheckFile(ctx, path, allowing(o))
}

func checkRawAllowing(ctx context.Context, h *history.Raw, o pinyon.Options) (*pinyon.Result, error) {
	return pinyon.CheckRaw(ctx, h, allowing(o))
}

func checkAllowing[S, In, Out any](
	ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out], o pinyon.Options,
) (*pinyon.Result, error) {
	return pinyon.Check(ctx, h, m, allowing(o))
}

func fileAllowing(ctx context.Context, path string, o pipeline.Options) (*pipeline.Result, error) {
	if o.Require == nil {
		o.Allow = remark.AllWarnings()
	}
	return pipeline.File(ctx, path, o)
}
