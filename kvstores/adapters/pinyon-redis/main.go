// Pinyon-redis is the adapter behind pinyon run --store redis.
package main

import (
	"pinyon/kvstores/adapters/internal/redis"
	"pinyon/kvstores/catalog"
)

func main() { redis.Main(catalog.Redis) }
