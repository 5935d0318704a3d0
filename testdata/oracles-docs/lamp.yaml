oracle: my-store
version: 1
fields: {position: int, replayed: int}        # the names and types of the hints
order_by: {write: position, read: replayed}   # sort writes by position, and reads by replayed
ties: write_before_read                       # a read that had replayed entry 3 comes after write 3
reads: exact                                  # it saw write 3, and no later one
