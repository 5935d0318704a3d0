# The oracle for the example in each language. The store counts its changes, and returns that version with each result.
oracle: stock
version: 1
fields: {version: int}
order_by: version
ties: write_before_read   # a read at version 7 saw the change that made version 7
reads: exact              # and no later one
