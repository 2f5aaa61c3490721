// Library: Litestream's S3 Leaser
// Install: go github.com/benbjohnson/litestream@v0.5.22
// Service: s3
// Source:  https://github.com/benbjohnson/litestream/blob/v0.5.22/s3/leaser.go
// Claims:  lease
package main

import (
	"context"
	"errors"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/benbjohnson/litestream"
	leases "github.com/benbjohnson/litestream/s3"
)

func main() {
	ctx := context.Background()
	client := s3.NewFromConfig(must(config.LoadDefaultConfig(ctx)))
	leaser := leases.NewLeaser()
	leaser.SetClient(client)
	leaser.Bucket, leaser.TTL = "locks", lease
	// In us-east-1, this also succeeds if the bucket exists.
	must(client.CreateBucket(ctx, &s3.CreateBucketInput{Bucket: &leaser.Bucket}))
	repeat(func() error {
		held, err := leaser.AcquireLease(ctx)
		if _, isTaken := errors.AsType[*litestream.LeaseExistsError](err); isTaken {
			say("failed")
			return nil
		} else if err != nil {
			return err
		}
		isHeld := func() (bool, error) { return !held.IsExpired(), nil }
		return errors.Join(change(isHeld, held.Generation), leaser.ReleaseLease(ctx, held))
	})
}
