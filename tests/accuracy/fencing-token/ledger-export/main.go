// This worker counts ledger exports under a Redis lease with fencing tokens.
package main

import (
	"bufio"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const lease = 2 * time.Second

// The wrong variant saves its token only when it releases the lock.
const (
	acquireWrong = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
  return 0
end
return tonumber(redis.call('GET', KEYS[2]) or '0') + 1`
	releaseWrong = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[2], ARGV[2])
return redis.call('DEL', KEYS[1])`
	acquireRight = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
  return 0
end
return redis.call('INCR', KEYS[2])`
	releaseRight = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('DEL', KEYS[1])`
)

var web = http.Client{Timeout: time.Second}

// eval runs a script that returns an integer.
func eval(script, owner string, number int64) (int64, error) {
	conn, err := net.DialTimeout("tcp", "redis:6379", time.Second)
	if err != nil {
		return 0, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Second)); err != nil {
		return 0, err
	}
	words := []string{"EVAL", script, "2", "export:lock", "export:token", owner, fmt.Sprint(number)}
	command := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		command += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := io.WriteString(conn, command); err != nil {
		return 0, err
	}
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err != nil {
		return 0, err
	}
	if line[0] != ':' {
		return 0, fmt.Errorf("unexpected reply %q", line)
	}
	return strconv.ParseInt(strings.TrimSpace(line[1:]), 10, 64)
}

func call(method, body string, token int64) (string, error) {
	request, err := http.NewRequest(method, "http://resource/exports", strings.NewReader(body))
	if err != nil {
		return "", err
	}
	request.Close = true
	request.Header.Set("Fencing-Token", fmt.Sprint(token))
	response, err := web.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		return "", fmt.Errorf("the resource answered %s", response.Status)
	}
	text, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(text)), err
}

func export(token int64) error {
	text, err := call("GET", "", token)
	if err != nil {
		return err
	}
	count, err := strconv.Atoi(text)
	if err != nil {
		return err
	}
	time.Sleep(120 * time.Millisecond)
	_, err = call("PUT", strconv.Itoa(count+1), token)
	return err
}

// attempt reports whether it acquired the lock.
func attempt(acquire, release string) bool {
	random := make([]byte, 12)
	if _, err := rand.Read(random); err != nil {
		log.Fatal(err)
	}
	owner := hex.EncodeToString(random)
	fmt.Println(`{"wants": "export"}`)
	start := time.Now()
	token, err := eval(acquire, owner, lease.Milliseconds())
	remaining := lease*9/10 - time.Since(start)
	if err == nil && token == 0 {
		fmt.Println(`{"failed": "export"}`)
		return false
	}
	if err != nil || remaining < lease/4 {
		fmt.Println(`{"unsure": "export"}`)
		return false
	}
	fmt.Printf(`{"holds": "export", "token": %d, "for": %.3f}`+"\n", token, remaining.Seconds())
	if err := export(token); err != nil {
		fmt.Println("export failed:", err)
	}
	fmt.Println(`{"releases": "export"}`)
	if _, err := eval(release, owner, token); err != nil {
		fmt.Println("release failed:", err)
	}
	return true
}

func main() {
	acquire, release := acquireRight, releaseRight
	if len(os.Args) > 1 && os.Args[1] == "wrong" {
		acquire, release = acquireWrong, releaseWrong
	}
	for round := 0; round < 7; round++ {
		for !attempt(acquire, release) {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(250 * time.Millisecond)
	}
}
