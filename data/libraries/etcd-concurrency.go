// Library: etcd's concurrency package
// Install: go go.etcd.io/etcd/client/v3@v3.7.5
// Service: etcd
// Source:  https://github.com/etcd-io/etcd/tree/v3.7.5/client/v3/concurrency
// Claims:  session
package main

import (
	"context"
	"errors"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	ctx := context.Background()
	// Without these pings, a request can wait for hours if its server loses power.
	client := must(clientv3.New(clientv3.Config{
		Endpoints:            []string{"etcd:2379"},
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 5 * time.Second,
	}))
	repeat(func() error {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(lease.Seconds())))
		if err != nil {
			return err
		}
		defer session.Close()
		mutex := concurrency.NewMutex(session, "/job")
		if err := mutex.Lock(ctx); err != nil {
			return err
		}
		held, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			<-session.Done()
			cancel()
		}()
		return errors.Join(changeUntilDone(held, mutex.Header().Revision), mutex.Unlock(ctx))
	})
}
