// The work that each Go program here does under its lock. install.sh builds each program together
// with this file.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const lease = 10 * time.Second

// say prints one line of the worker protocol, such as "holds".
func say(what string) {
	fmt.Printf("{%q: \"job\"}\n", what)
}

// lost reports that the library has returned an error to its user.
func lost(why any) {
	fmt.Println(`{"lost": "job"}`, why)
}

// must exits after an error. Lockstep then restarts the program.
func must[T any](value T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

func work() time.Duration {
	if len(os.Args) < 2 {
		return 2 * time.Second
	}
	return time.Duration(must(strconv.ParseFloat(os.Args[1], 64)) * float64(time.Second))
}

func ask(method, body string) (string, error) {
	request := must(http.NewRequest(method, "http://resource/counter", strings.NewReader(body)))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(text)), err
}

// A check asks the library whether the lock is still held. It runs before the write.
type check func() (bool, error)

// change slowly increments a shared counter. The check is nil if the library has none. A library
// with fencing tokens passes one.
func change(isHeld check, token ...int64) error {
	if len(token) == 0 {
		say("holds")
	} else {
		fmt.Printf("{\"holds\": \"job\", \"token\": %d}\n", token[0])
	}
	if err := increment(isHeld); err != nil {
		lost(err) // before the caller releases the lock
		return err
	}
	say("releases")
	return nil
}

// changeUntilDone runs change for a library that cancels a context when the lock is lost.
func changeUntilDone(held context.Context, token ...int64) error {
	stop := context.AfterFunc(held, func() { lost(held.Err()) })
	defer stop()
	return change(func() (bool, error) { return held.Err() == nil, nil }, token...)
}

func increment(isHeld check) error {
	text, err := ask("GET", "")
	if err != nil {
		return err
	}
	count, err := strconv.Atoi(text)
	if err != nil {
		return err
	}
	time.Sleep(work())
	if isHeld != nil {
		if held, err := isHeld(); err != nil {
			return err
		} else if !held {
			return errors.New("the lock is no longer held")
		}
	}
	_, err = ask("PUT", strconv.Itoa(count+1))
	return err
}

// repeat loops forever, with a rest in which other clients can acquire the lock.
func repeat(once func() error) {
	for {
		say("wants")
		if err := once(); err != nil {
			lost(err)
		}
		time.Sleep(300 * time.Millisecond)
	}
}
