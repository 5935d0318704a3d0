package names

import "pinyon/consistency/porcupine"

func _() {
	use(
		porcupine.CallEvent, porcupine.CheckEvents, porcupine.CheckEventsTimeout,
		porcupine.CheckEventsVerbose, porcupine.CheckOperations, porcupine.CheckOperationsTimeout,
		porcupine.CheckOperationsVerbose, porcupine.HardAfter, porcupine.HardBefore, porcupine.Illegal,
		porcupine.Ok, porcupine.ReturnEvent, porcupine.SoftAfter, porcupine.SoftBefore, porcupine.Unknown,
		porcupine.Unordered, porcupine.Visualize, porcupine.VisualizePath,
	)
}

func _(v porcupine.Annotation) {
	use(v.ClientId, v.Tag, v.Start, v.End, v.Description, v.Details, v.TextColor, v.BackgroundColor)
}

var _ porcupine.CheckResult

func _(v porcupine.Event) {
	use(v.ClientId, v.Kind, v.Value, v.Id, v.Metadata)
}

var _ porcupine.EventKind

func _(v porcupine.LinearizationInfo) {
	use(v.AddAnnotations, v.PartialLinearizations, v.PartialLinearizationsOperations, v.String)
}

func _(v porcupine.Model) {
	use(
		v.Partition, v.PartitionEvent, v.Init, v.Step, v.StepContext, v.Equal, v.Hash, v.DescribeOperation,
		v.DescribeState, v.DescribeOperationMetadata, v.Order, v.PendingExpires, v.Like, v.Items,
	)
}

func _(v porcupine.NondeterministicModel) {
	use(
		v.Partition, v.PartitionEvent, v.Init, v.Step, v.StepContext, v.Equal, v.Hash, v.DescribeOperation,
		v.DescribeState, v.DescribeOperationMetadata, v.Order, v.PendingExpires, v.ToModel,
	)
}

func _(v porcupine.Operation) {
	use(v.ClientId, v.Input, v.Call, v.Output, v.Return, v.Metadata)
}

func _(v porcupine.Ordering) {
	use(v.String)
}
