// Imports orders in four batches.
package main

import (
	"fmt"
	"time"

	"github.com/zeromicro/go-zero/core/stores/redis"
)

func say(event string) { fmt.Printf("{%q: \"orders\"}\n", event) }

func importOrders(store *redis.Redis) {
	lock := redis.NewRedisLock(store, "orders")
	lock.SetExpire(5)
	if ok, err := lock.Acquire(); !ok || err != nil {
		return
	}
	defer lock.Release()
	say("holds")
	for batch := 0; batch < 4; batch++ {
		if batch > 0 {
			if ok, err := lock.Acquire(); !ok || err != nil {
				say("lost")
				return
			}
		}
		time.Sleep(2 * time.Second)
	}
	say("releases")
}

func main() {
	store := redis.New("redis:6379")
	for {
		importOrders(store)
		time.Sleep(time.Second)
	}
}
