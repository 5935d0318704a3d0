# Figure 6(a): the consensus instance that decided the operation.
oracle: instance
version: 1
fields: {instance: int}
order_by: instance
