package importers

import (
	"cmp"
	"context"

	"pinyon/engine/history"
)

// readNative hands the file to the strict reader of Pinyon's own format.
func readNative(src *source, o *Options, rep *Report) (*history.Raw, error) {
	file := src.whole()
	rep.Timed = true
	return history.ReadNativeAt(cmp.Or(src.ctx, context.Background()), src.path, file, file.Size())
}

// byTimes is the reader of a format whose lines cannot be taken for the clock.
func byTimes(read reader) reader {
	return func(src *source, o *Options, rep *Report) (*history.Raw, error) {
		if err := refuseLineOrder(src, rep); err != nil {
			return nil, err
		}
		return read(src, o, rep)
	}
}

// refuseLineOrder: where lines may stand in any order, or hold both ends of an
// operation, their order says nothing of real time.
func refuseLineOrder(src *source, rep *Report) error {
	if rep.Order == history.ByLine {
		return &history.Error{Path: src.path, Msg: "the format " + src.format + " cannot be ordered by file: its lines are not in event order"}
	}
	return nil
}
