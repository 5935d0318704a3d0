oracle: shard-clock
version: 1
fields: {shard: string, wall: time, logical: int}
scope: {same: shard}        # compare operations of one shard, whatever their keys
order_by: [wall, logical]
ties: write_before_read
