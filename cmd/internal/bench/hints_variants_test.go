package bench

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/models"
)

func TestOrderInTimesStaysWithinKeys(t *testing.T) {
	h, err := history.ParseNative(t.Context(), "h.jsonl", `{"pinyon":"history","version":1}
{"process":0,"f":"put","key":"x","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":1,"f":"put","key":"y","in":1,"invoke":2,"return":6,"outcome":"ok"}
`)
	if err != nil {
		t.Fatal(err)
	}
	oracle := order.Oracle{Name: "one-key", Order: func(v *history.View, r *order.Rules) error {
		return r.AddComparison(order.Comparison{Compare: func(a, b int32) order.Ordering {
			if v.Key[a] != v.Key[b] {
				t.Error("the oracle was asked about different keys")
			}
			return order.Unordered
		}})
	}}
	model, _ := models.Lookup("kv")
	if err := writeOrderIntoTimes(h, model, []order.Oracle{oracle}); err != nil {
		t.Fatal(err)
	}
}
