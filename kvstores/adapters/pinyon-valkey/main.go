// Pinyon-valkey is the adapter behind pinyon run --store valkey.
package main

import (
	"pinyon/kvstores/adapters/internal/redis"
	"pinyon/kvstores/catalog"
)

func main() { redis.Main(catalog.Valkey) }
