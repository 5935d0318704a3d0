package statement

// This file says where each Redis command has its keys. Of a command that is not listed, no argument is shown.

import (
	"bytes"
	"strconv"
	"strings"
	"sync"
)

// A keyFinder picks the keys from the arguments of a command.
type keyFinder func(arguments [][]byte) [][]byte

type redisCommand struct {
	keys      keyFinder
	onlyReads bool
}

// redisCommands is built at its first use, since only the proxy needs it.
var redisCommands = sync.OnceValue(func() map[string]redisCommand { return indexCommands(redisGroups) })

var redisGroups = []commandGroup{
	{
		keys: between(0, 1),
		reads: `GET GETRANGE SUBSTR STRLEN GETBIT BITCOUNT BITPOS BITFIELD_RO TYPE TTL PTTL EXPIRETIME PEXPIRETIME DUMP
			SORT_RO HGET HMGET HGETALL HKEYS HVALS HLEN HEXISTS HSTRLEN HRANDFIELD HSCAN HTTL HPTTL HEXPIRETIME
			HPEXPIRETIME LRANGE LINDEX LLEN LPOS SMEMBERS SISMEMBER SMISMEMBER SCARD SRANDMEMBER SSCAN ZRANGE
			ZRANGEBYSCORE ZRANGEBYLEX ZREVRANGE ZREVRANGEBYSCORE ZREVRANGEBYLEX ZSCORE ZMSCORE ZRANK ZREVRANK ZCARD
			ZCOUNT ZLEXCOUNT ZRANDMEMBER ZSCAN XRANGE XREVRANGE XLEN XPENDING GEOPOS GEODIST GEOHASH GEOSEARCH
			GEORADIUS_RO GEORADIUSBYMEMBER_RO JSON.GET JSON.TYPE JSON.ARRLEN JSON.OBJKEYS`,
		writes: `SET SETNX SETEX PSETEX GETSET GETDEL GETEX DELEX APPEND SETRANGE SETBIT BITFIELD INCR INCRBY INCRBYFLOAT
			DECR DECRBY EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST RESTORE MOVE SORT HSET HSETNX HMSET HDEL HINCRBY
			HINCRBYFLOAT HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST HGETDEL HGETEX HSETEX LPUSH RPUSH LPUSHX RPUSHX
			LPOP RPOP LSET LREM LTRIM LINSERT SADD SREM SPOP ZADD ZINCRBY ZREM ZPOPMIN ZPOPMAX ZREMRANGEBYSCORE
			ZREMRANGEBYRANK ZREMRANGEBYLEX XADD XDEL XTRIM XACK XCLAIM XAUTOCLAIM XSETID PFADD GEOADD GEORADIUS
			GEORADIUSBYMEMBER JSON.SET JSON.DEL JSON.MERGE JSON.NUMINCRBY JSON.ARRAPPEND JSON.ARRPOP`,
	},
	{
		keys:   between(0, 2),
		reads:  "LCS",
		writes: "RENAME RENAMENX COPY SMOVE LMOVE BLMOVE RPOPLPUSH BRPOPLPUSH ZRANGESTORE GEOSEARCHSTORE",
	},
	{
		keys:   between(0, maxNames),
		reads:  "MGET EXISTS TOUCH WATCH SINTER SUNION SDIFF PFCOUNT",
		writes: "DEL UNLINK SINTERSTORE SUNIONSTORE SDIFFSTORE PFMERGE",
	},
	{keys: between(1, 2), reads: "OBJECT XINFO", writes: "XGROUP"},
	{keys: between(1, maxNames), writes: "BITOP"},
	{keys: beforeTimeout, writes: "BLPOP BRPOP BZPOPMIN BZPOPMAX"},
	{keys: everyOther, writes: "MSET MSETNX"},
	{keys: countedAt(0), reads: "ZUNION ZINTER ZDIFF ZINTERCARD SINTERCARD", writes: "LMPOP ZMPOP"},
	{keys: countedAt(1), reads: "EVAL_RO EVALSHA_RO FCALL_RO", writes: "EVAL EVALSHA FCALL BLMPOP BZMPOP"},
	{keys: targetAndCounted, writes: "ZUNIONSTORE ZINTERSTORE ZDIFFSTORE"},
	{keys: afterStreams, reads: "XREAD", writes: "XREADGROUP"},
}

// redisAdditions has the commands that add up.
var redisAdditions = setOf(`INCR INCRBY INCRBYFLOAT DECR DECRBY HINCRBY HINCRBYFLOAT ZINCRBY LPUSH RPUSH LPUSHX RPUSHX
	LINSERT APPEND XADD JSON.NUMINCRBY JSON.ARRAPPEND`)

// redisParts has the commands that end a transaction.
var redisParts = map[string][]Part{"EXEC": {{Action: Commit}}, "DISCARD": {{Action: Rollback}}, "RESET": {{Action: Rollback}}}

// A commandGroup lists the commands that have their keys in the same places.
type commandGroup struct {
	keys          keyFinder
	reads, writes string
}

func indexCommands(groups []commandGroup) map[string]redisCommand {
	commands := map[string]redisCommand{}
	for _, group := range groups {
		for name := range strings.FieldsSeq(group.reads) {
			commands[name] = redisCommand{keys: group.keys, onlyReads: true}
		}
		for name := range strings.FieldsSeq(group.writes) {
			commands[name] = redisCommand{keys: group.keys}
		}
	}
	return commands
}

// between finds the keys from one index up to, but not including, another.
func between(start, end int) keyFinder {
	return func(arguments [][]byte) [][]byte {
		return arguments[min(start, len(arguments)):min(end, len(arguments))]
	}
}

// countedAt finds the keys that follow their number, which is at an index.
func countedAt(index int) keyFinder {
	return func(arguments [][]byte) [][]byte {
		if index >= len(arguments) {
			return nil
		}
		count, err := strconv.ParseUint(string(arguments[index]), 10, 16)
		if err != nil {
			return nil
		}
		return between(index+1, index+1+int(count))(arguments)
	}
}

func targetAndCounted(arguments [][]byte) [][]byte {
	keys := append([][]byte(nil), between(0, 1)(arguments)...)
	return append(keys, countedAt(1)(arguments)...)
}

func beforeTimeout(arguments [][]byte) [][]byte { return arguments[:max(len(arguments)-1, 0)] }

func everyOther(arguments [][]byte) (keys [][]byte) {
	for i := 0; i < len(arguments); i += 2 {
		keys = append(keys, arguments[i])
	}
	return keys
}

// afterStreams finds the keys in "... STREAMS key key id id".
func afterStreams(arguments [][]byte) [][]byte {
	for i, argument := range arguments {
		if bytes.EqualFold(argument, []byte("STREAMS")) {
			rest := arguments[i+1:]
			return rest[:len(rest)/2]
		}
	}
	return nil
}
