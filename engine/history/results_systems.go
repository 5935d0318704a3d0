package history

// This file extends the table in results.go with the statuses and error messages of real systems. They are recognized
// by parts of their text, which is a guess. So they serve only to propose a mapping, and never decide a verdict.

import (
	"slices"
	"strings"
	"unicode"
)

// statusesByClass lists whole statuses, in lower case and with only their letters and digits.
var statusesByClass = map[Word]string{
	WordSuccess: "noerror successful ack acked basicack puback basicgetok getok confirmed committed commit found hit " +
		"value updated inserted written sent delivered accepted completed touched zok nocontent reserved queryok " +
		"published persisted enqueued received acknowledged removed replaced renewed unlocked saved noop " +
		"aerospikeok sqliteok sqlitedone sqliterow nfs4ok nfs3ok statusok successfully appended",
	WordRefusal: "23505 23000 1062 2627 11000 failedprecondition busy held lockheld ewouldblock eagain notowner " +
		"notheld locked",
	WordConflict: "conflictexception",
	WordNotFound: "miss missing absent 02000 nodata nosuchelement",
	WordEmpty:    "end basicgetempty getempty nomessages nomessage queueempty nomsg",
	// In this file, WordError is only for errors after which the operation certainly has no effect.
	WordError: "400 401 403 405 413 422 429 aborted abort rolledback rollback rejected 1205 1213 1020 3960 " +
		"notcommitted transactiontooold notenoughreplicas noauth enospc edquot eacces eperm erofs einval draining " +
		"jobtoobig econnrefused sqlitebusy sqlitebusysnapshot notleader queuefull",
	WordTimeout: "40003 basicnack eio estale econnreset epipe eof 1021 2013 2006",
}

// partsOfStatuses lists parts of statuses, in the same form. The first class that matches counts, so a message that
// leaves any doubt about the effect is a timeout. Only vague words such as "connection" yield to a clearer message.
var partsOfStatuses = []struct {
	class Word
	parts string
}{
	{WordTimeout, "timeout timedout deadline unknown ambiguous indeterminate afterappend writeconcern brokenpipe " +
		"cancel interrupt undetermined indoubt goneaway disconnect unexpectedeof inputoutputerror leaderchanged " +
		"leadershiplost sessionexpired badgateway noresponse hangup noanswer noreply unexpectedclose " +
		"connectionreset connectionlost lostconnection connectionclosed deserializ checksum"},
	{WordError, "connectionrefused lock-wait notenoughreplicasavailable cannotachieveconsistency"},
	{WordTimeout, "connection socket network unavailable internal"},
	{WordRefusal, "alreadyexist keyexist documentexist fileexists duplicatekey duplicateentry uniqueviolation " +
		"uniqueconstraint mismatch precondition conditionnotmet conditionfailed checkfailed versionconflict " +
		"wronglastsequence generationerror badversion nodeexists wrongexpectedversion comparefailed updateconflict " +
		"didnotmatch hasbeenmodified notowner illegalmonitorstate notheld alreadyheld alreadylocked " +
		"leasealreadypresent notacquired entityexists recordexists notempty"},
	{WordNotFound, "notfound nosuchkey doesnotexist nosuchfile nosuchobject nonode cachemiss norows"},
	{WordError, "denied unauthorized unauthenticated forbidden accessrefused noperm throttl toomanyrequests " +
		"ratelimit slowdown throughputexceeded resourceexhausted invalidargument toolarge toobig readonly " +
		"outofmemory clusterdown isloading serializ deadlock writeconflict notwritableprimary notprimary " +
		"restarttransaction transactionretry nospace quotaexceeded databaseislocked transactionisaborted " +
		"notcommitted transactionaborted abortedduetoconflict requestrateislarge noresponders safemode"},
}

// GuessWord is WordOfText for the status or the error message of a real system, such as 40001, NOT_ENOUGH_REPLICAS or
// "context deadline exceeded". It returns WordError only if the operation certainly had no effect, and WordTimeout for
// any other error that it recognizes. Use it for advice, and not to decide a verdict.
func GuessWord(text string) Word {
	folded := strings.ToLower(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, text))
	if known := WordOfText(text); known == WordError {
		return WordTimeout // a bare "error" is also what a client logs for a timeout
	} else if known != WordOther {
		return known
	}
	first, _, _ := strings.Cut(text, " ")
	if first == "MOVED" || first == "ASK" || first == "OOM" || first == "WRONGTYPE" { // Redis
		return WordError
	}
	if len(first) == 3 && isInteger(first) { // as in an HTTP status line, the code decides
		folded = first
	}
	for class, statuses := range statusesByClass {
		if slices.Contains(strings.Fields(statuses), folded) {
			return class
		}
	}
	// The store itself gave up waiting for a lock, so this one timeout leaves no doubt.
	folded = strings.ReplaceAll(folded, "lockwaittimeout", "lock-wait")
	for _, c := range partsOfStatuses {
		if slices.ContainsFunc(strings.Fields(c.parts), func(part string) bool {
			return strings.Contains(folded, part)
		}) {
			return c.class
		}
	}
	return classOfCode(folded)
}

// classOfCode returns the class of an HTTP status or an SQLSTATE, by its first digits.
func classOfCode(code string) Word {
	isHTTP := len(code) == 3 && isInteger(code)
	isSQLState := len(code) == 5 && isInteger(code[:2])
	switch {
	case isHTTP && code[0] == '2' && code != "202" && code != "207", code == "00000":
		return WordSuccess
	// These classes are bad data, a constraint, the state of the transaction, a rollback, and syntax or access.
	case isSQLState && slices.Contains([]string{"22", "23", "25", "40", "42"}, code[:2]):
		return WordError
	case isHTTP && code[0] >= '4', isSQLState && code[:2] == "08":
		return WordTimeout
	}
	return WordOther
}
