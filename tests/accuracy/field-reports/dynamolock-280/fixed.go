//go:build fixed

package main

import (
	"time"

	"cirello.io/dynamolock/v2"
)

var heartbeatOptions = []dynamolock.SendHeartbeatOption{
	dynamolock.HeartbeatRetries(3, 200*time.Millisecond),
}
