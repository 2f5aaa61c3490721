// Library: redsync
// Install: go github.com/go-redsync/redsync/v4@v4.18.1 github.com/redis/go-redis/v9@v9.24.1
// Service: redis
// Source:  https://github.com/go-redsync/redsync
// Claims:  lease
package main

import (
	"errors"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func main() {
	pool := goredis.NewPool(redis.NewClient(&redis.Options{Addr: "redis:6379"}))
	mutex := redsync.New(pool).NewMutex("job", redsync.WithExpiry(lease))
	repeat(func() error {
		if err := mutex.Lock(); err != nil {
			return err
		}
		failure := change(func() (bool, error) { return time.Now().Before(mutex.Until()), nil })
		_, err := mutex.Unlock()
		return errors.Join(failure, err)
	})
}
