// Rotates a signing key under a Redis lock. Usage: rotate wrong|right
package main

import (
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"
)

const key = "lock:rotation"
const deleteIfOwner = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end " +
	"return redis.call('del', KEYS[1])"

func report(event string) { fmt.Printf("{%q: \"rotation\"}\n", event) }

func unlock(owner string) {
	command := []string{"EVAL", deleteIfOwner, "1", key, owner}
	if os.Args[1] == "wrong" {
		command = []string{"DEL", key}
	}
	if _, err := redis(command...); err != nil {
		log.Print("the lock will expire: ", err)
	}
}

// rotate returns false if another host holds the lock.
func rotate(owner string) (bool, error) {
	report("wants")
	reply, err := redis("SET", key, owner, "NX", "PX", "3000")
	defer unlock(owner)
	if err != nil {
		report("unsure")
		return false, err
	}
	if reply != "OK" {
		report("failed")
		return false, nil
	}
	report("holds")
	defer report("releases")
	version, err := readVersion()
	if err != nil {
		return true, err
	}
	time.Sleep(400 * time.Millisecond) // Simulates generating the key.
	return true, writeVersion(version + 1)
}

func main() {
	random := make([]byte, 8)
	for done := 0; done < 5; {
		rand.Read(random)
		acquired, err := rotate(fmt.Sprintf("%x", random))
		if err != nil {
			log.Print("the rotation failed: ", err)
		}
		if acquired {
			done++
			redis("INCR", "stats:rotations")
			time.Sleep(600 * time.Millisecond)
		}
		time.Sleep(time.Duration(100+int(random[0])) * time.Millisecond)
	}
}
