# MongoDB: cluster_time is the timestamp stored in the document version written or read.
oracle: mongodb
version: 1
fields: {cluster_time: [int]}
order_by: cluster_time
ties: write_before_read
reads: exact
unique: cluster_time
