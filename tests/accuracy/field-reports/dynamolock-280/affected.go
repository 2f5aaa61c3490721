//go:build !fixed

package main

import "cirello.io/dynamolock/v2"

var heartbeatOptions []dynamolock.SendHeartbeatOption
