module pinyon/bench/rivals

go 1.27.0

require (
	github.com/anishathalye/porcupine v1.3.1
	pinyon v0.0.0
)

require (
	github.com/bits-and-blooms/bitset v1.30.3 // indirect
	golang.org/x/text v0.45.0 // indirect
	gopkg.in/yaml.v3 v3.0.1 // indirect
)

replace pinyon => ../..
