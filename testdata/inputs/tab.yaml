oracle: o
version: 1
fields:
	at: int
order_by: at
