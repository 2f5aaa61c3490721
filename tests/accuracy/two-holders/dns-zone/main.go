// Publishes a DNS zone with the next serial number, under a Redis lock. Usage: publish wrong|right
package main

import (
	"fmt"
	"log"
	"os"
	"time"
)

const deleteIfOwner = "if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end " +
	"return redis.call('del', KEYS[1])"

type mutex struct{ name, owner string }

func (m mutex) report(event string) { fmt.Printf("{%q: %q}\n", event, m.name) }

// busy reports whether the caller must wait before it can use the zone.
func (m mutex) busy() bool {
	reply, err := redis("SET", "lock:"+m.name, m.owner, "NX", "PX", "5000")
	if err != nil {
		log.Print("the lock request failed: ", err)
		return os.Args[1] != "wrong"
	}
	return reply != "OK"
}

func (m mutex) synchronize(work func() error) error {
	m.report("wants")
	for m.busy() {
		time.Sleep(150 * time.Millisecond)
	}
	m.report("holds")
	result := work()
	m.report("releases")
	if _, err := redis("EVAL", deleteIfOwner, "1", "lock:"+m.name, m.owner); err != nil {
		log.Print("the lock will expire: ", err)
	}
	return result
}

func publish() error {
	serial, err := readSerial()
	if err != nil {
		return err
	}
	time.Sleep(600 * time.Millisecond) // Simulates signing the zone.
	return writeSerial(serial + 1)
}

func main() {
	host, _ := os.Hostname()
	for change := 0; change < 5; change++ {
		lock := mutex{"zone", fmt.Sprintf("%s-%d", host, time.Now().UnixNano())}
		if err := lock.synchronize(publish); err != nil {
			log.Print("the zone may not be published: ", err)
		} else {
			redis("INCR", "stats:published")
		}
		time.Sleep(500 * time.Millisecond)
	}
}
