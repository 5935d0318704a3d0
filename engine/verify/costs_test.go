package verify_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/verify"
	"pinyon/models"
)

func TestACommitOrderTakesFewQuestionsAboutEachTransaction(t *testing.T) {
	model, _ := models.Lookup("rw-register")
	for _, n := range []int64{200, 2000} {
		records := &history.Records{}
		for i := range n {
			steps := history.Array(
				history.Array(history.String("w"), history.Int(i%20), history.Int(i)),
				history.Array(history.String("r"), history.Int(i%20), history.Int(i)))
			records.Ops = append(records.Ops, history.Op[history.Value, history.Value]{
				Process: int(i % 8), F: "txn", In: steps, Out: steps, Invoke: 2 * i, Return: 2*i + 1,
			})
		}
		s, err := model.Bind(history.Pack(records), models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		r, questions := verify.QuestionsForCommitOrder(s, s.View.Positions())
		if r.Answer != verify.Accepted || int64(questions) > 20*n {
			t.Errorf("%d transactions: %+v after %d questions", n, r, questions)
		}
	}
}
