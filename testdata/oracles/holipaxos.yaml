# HoliPaxos: the consensus instance that decided the operation. The ballot is in
# no rule; reports show it.
oracle: holipaxos
version: 1
fields: {instance: int}
order_by: instance
deletes: continue
