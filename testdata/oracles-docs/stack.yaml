oracle: numbered-stack
version: 1
fields: {seq: int}   # the name and type of the hint
order_by: seq        # the operation with the lower seq ran first
