package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
)

func call(command string) int {
	link, err := net.Dial("tcp", "cache:6379")
	if err != nil {
		panic(err)
	}
	defer link.Close()
	fmt.Fprintf(link, "%s\r\n", command)
	var reply string
	if _, err = fmt.Fscan(link, &reply); err != nil || reply[0] == '-' {
		panic(reply)
	}
	number, _ := strconv.Atoi(reply[1:])
	return number
}

func main() {
	panic(http.ListenAndServe(":8000", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if os.Getenv("VARIANT") == "right" {
			call("INCR likes")
		} else {
			call(fmt.Sprint("SET likes ", call("INCRBY likes 0")+1))
		}
	})))
}
