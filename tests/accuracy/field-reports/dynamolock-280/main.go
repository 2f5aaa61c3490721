// Exports a table in batches, and sends a heartbeat after each batch.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"cirello.io/dynamolock/v2"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
)

func say(event string) { fmt.Printf("{%q: \"export\"}\n", event) }

func heartbeat(client *dynamolock.Client, lock *dynamolock.Lock) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	return client.SendHeartbeatWithContext(ctx, lock, heartbeatOptions...)
}

func export(client *dynamolock.Client) error {
	lock, err := client.AcquireLock("export", dynamolock.WithRefreshPeriod(time.Second))
	if err != nil {
		return err
	}
	defer lock.Close()
	say("holds")
	for batch := 0; batch < 3; batch++ {
		time.Sleep(time.Second)
		if err := heartbeat(client, lock); err != nil {
			say("lost")
			return err
		}
	}
	say("releases")
	return nil
}

func main() {
	endpoint := os.Getenv("AWS_ENDPOINT_URL_DYNAMODB")
	if endpoint == "" {
		endpoint = os.Getenv("AWS_ENDPOINT_URL")
	}
	store := dynamodb.New(dynamodb.Options{
		Region:       "us-east-1",
		BaseEndpoint: aws.String(endpoint),
		Credentials:  credentials.NewStaticCredentialsProvider("dummy", "dummy", ""),
	})
	client, err := dynamolock.New(store, "locks",
		dynamolock.WithLeaseDuration(20*time.Second), dynamolock.DisableHeartbeat())
	if err != nil {
		log.Fatal(err)
	}
	if _, err := client.CreateTable("locks"); err != nil {
		log.Print(err)
	}
	for {
		if err := export(client); err != nil {
			log.Print(err)
		}
		time.Sleep(4 * time.Second)
	}
}
