# Figure 2(a): each operation carries its place in one log.
oracle: revision
version: 1
fields: {revision: int}
order_by: revision
