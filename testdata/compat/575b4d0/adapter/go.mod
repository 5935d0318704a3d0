module pinyon
go 1.26.0
