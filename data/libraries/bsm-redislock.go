// Library: bsm/redislock
// Install: go github.com/bsm/redislock@v0.10.0 github.com/redis/go-redis/v9@v9.24.0
// Service: redis
// Source:  https://github.com/bsm/redislock
// Claims:  lease
package main

import (
	"context"
	"errors"

	"github.com/bsm/redislock"
	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	locker := redislock.New(redis.NewClient(&redis.Options{Addr: "redis:6379"}))
	repeat(func() error {
		lock, err := locker.Obtain(ctx, "job", lease, nil)
		if errors.Is(err, redislock.ErrNotObtained) {
			say("failed")
			return nil
		} else if err != nil {
			return err
		}
		return errors.Join(change(), lock.Release(ctx))
	})
}
