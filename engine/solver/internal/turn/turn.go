package turn

import "pinyon/engine/budget"

const (
	// itemsPerUnit is about how many items of a list can be looked at in one unit of a budget.Meter.
	itemsPerUnit = 16
	// longScan is the least number of items for which it pays to tell the budget.
	longScan = 64
)

// AfterScan charges b for a look at so many items. If the turn of the caller is over, it waits for the next one, so
// other searches may use the machine meanwhile. If b is stopped, it ends the enclosing budget.Run.
func AfterScan(b *budget.Budget, items int) {
	if items >= longScan {
		spend(b, int64(items/itemsPerUnit))
	}
}

// spend is a function of its own so that the compiler can inline AfterScan.
func spend(b *budget.Budget, work int64) {
	b.Charge(work)
	b.Pause()
	b.Check()
}
