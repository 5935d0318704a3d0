module pinyon/kvstores/adapters

go 1.26.0
