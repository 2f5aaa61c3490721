// The work that each Go program here does under its lock. install.sh builds each program together
// with this file.
package main

import (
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

// change slowly increments a shared counter. A check returns an error if the library knows that
// the lock is lost.
func change(checks ...func() error) error {
	say("holds")
	if err := increment(checks); err != nil {
		lost(err) // before the caller releases the lock
		return err
	}
	say("releases")
	return nil
}

func increment(checks []func() error) error {
	text, err := ask("GET", "")
	if err != nil {
		return err
	}
	count, err := strconv.Atoi(text)
	if err != nil {
		return err
	}
	time.Sleep(work())
	for _, check := range checks {
		if err := check(); err != nil {
			return err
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
