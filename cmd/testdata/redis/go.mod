module redis

go 1.27
