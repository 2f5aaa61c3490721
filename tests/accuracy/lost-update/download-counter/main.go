// Counts downloads in a buffer. A periodic job moves the buffered count to the total.
package main

import (
	"log"
	"net/http"
	"os"
	"strconv"
	"time"
)

const addToTotal = "redis.call('incrby', KEYS[2], ARGV[1]) "

func download(response http.ResponseWriter, _ *http.Request) {
	if _, err := redis("INCR", "downloads:buffer"); err != nil {
		http.Error(response, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if _, err := redis("HINCRBY", "stats:regions", "europe", "1"); err != nil {
		log.Print("the region was not counted: ", err)
	}
}

func flush() error {
	count, err := redis("GET", "downloads:buffer")
	if err != nil || count == 0 {
		return err
	}
	time.Sleep(40 * time.Millisecond) // Simulates reporting the count to a dashboard.
	script := addToTotal + "return redis.call('decrby', KEYS[1], ARGV[1])"
	if os.Getenv("VARIANT") == "wrong" {
		script = addToTotal + "return redis.call('del', KEYS[1])"
	}
	_, err = redis("EVAL", script, "2", "downloads:buffer", "downloads:total", strconv.Itoa(count))
	return err
}

func main() {
	if os.Args[1] == "web" {
		http.HandleFunc("/downloads", download)
		log.Fatal(http.ListenAndServe("0.0.0.0:8000", nil))
	}
	for range time.Tick(500 * time.Millisecond) {
		if err := flush(); err != nil {
			log.Print("the flush failed: ", err)
		}
	}
}
