# Gryff-RSC: a carstamp is [ts, id, rmw]. Use it with the level regular-sequential.
oracle: gryff
version: 1
fields: {carstamp: [int]}
order_by: carstamp
ties: write_before_read     # the read returned the value with this carstamp
reads: exact
unique: carstamp
deletes: continue
