// Command library is pinyon with the model of docs/examples/python/library.py, written in Go.
package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd"
	"pinyon/engine/history"
)

type call struct {
	op           string
	member, book string
	id           int64
}

// row has the fields of all kinds of keys.
type row struct {
	limit  int      // of a member
	books  []string // of a member
	member string   // of a loan
	id     int64    // of a loan; 0 if nobody has seen it
}

type keys = pinyon.Keys[row]

// returns reports whether a call may have returned want. out is nil after a timeout.
func returns(out *history.Value, want history.Value) bool { return out == nil || *out == want }

func borrow(db keys, c call, out *history.Value) bool {
	if _, isTaken := db.Lookup("loan/" + c.book); isTaken {
		return returns(out, history.String("taken"))
	}
	account := db.Get("member/" + c.member)
	if len(account.books) >= account.limit {
		return returns(out, history.String("over limit"))
	}
	loan := row{member: c.member}
	if out != nil {
		if json.Unmarshal([]byte(out.Text()), &loan.id) != nil || isUsed(db, loan.id) {
			return false
		}
		db.Set(fmt.Sprint("id/", loan.id), row{})
	}
	db.Set("loan/"+c.book, loan)
	account.books = append(account.books, c.book)
	slices.Sort(account.books)
	db.Set("member/"+c.member, account)
	return true
}

func isUsed(db keys, id int64) bool {
	_, exists := db.Lookup(fmt.Sprint("id/", id))
	return exists
}

func giveBack(db keys, c call) bool {
	loan, exists := db.Lookup("loan/" + c.book)
	hasID := exists && (loan.id == c.id || loan.id == 0 && !isUsed(db, c.id))
	if !hasID {
		return false
	}
	db.Set(fmt.Sprint("id/", c.id), row{})
	db.Delete("loan/" + c.book)
	account := db.Get("member/" + loan.member)
	account.books = slices.DeleteFunc(account.books, func(book string) bool { return book == c.book })
	db.Set("member/"+loan.member, account)
	return true
}

func hasLoans(db keys, member string, out history.Value) bool {
	books := db.Get("member/" + member).books
	var ids map[string]int64
	if json.Unmarshal([]byte(out.Text()), &ids) != nil || len(ids) != len(books) {
		return false
	}
	for _, book := range books {
		id, isListed := ids[book]
		if known := db.Get("loan/" + book).id; !isListed || known != 0 && known != id {
			return false
		}
	}
	return true
}

func count(db keys) (loans int64) {
	for key := range db.All() {
		if strings.HasPrefix(key, "loan/") {
			loans++
		}
	}
	return loans
}

func step(db keys, c call, out *history.Value) bool {
	switch c.op {
	case "borrow":
		return borrow(db, c, out)
	case "return":
		return returns(out, history.Bool(giveBack(db, c)))
	case "loans":
		return out == nil || hasLoans(db, c.member, *out)
	case "count":
		return returns(out, history.Int(count(db)))
	}
	panic("unknown operation " + c.op)
}

var refusals = []history.Value{history.String("taken"), history.String("over limit"), history.Bool(false)}

func main() {
	library := pinyon.StepOnDemand(step)
	library.Name = "library"
	library.ReadOnly = func(c call, out *history.Value) bool {
		return c.op == "loans" || c.op == "count" || out != nil && slices.Contains(refusals, *out)
	}
	cmd.Main(cmd.WithModel(library))
}
