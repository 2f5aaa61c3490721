// Library: bsm/redislock
// Install: go github.com/bsm/redislock@v0.10.0 github.com/redis/go-redis/v9@v9.24.1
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
		isHeld := func() (bool, error) {
			remaining, err := lock.TTL(ctx)
			return remaining > 0, err
		}
		return errors.Join(change(isHeld), lock.Release(ctx))
	})
}
