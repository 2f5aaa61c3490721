// Runs a command while it holds a lock. This is a reconstruction of `consul lock` 0.5.2.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/consul/api"
)

type job struct {
	mutex   sync.Mutex
	process *os.Process
	stopped bool
	done    chan struct{}
}

func (j *job) run(arguments []string) {
	defer close(j.done)
	command := exec.Command(arguments[0], arguments[1:]...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	j.mutex.Lock()
	if j.stopped && os.Getenv("VARIANT") == "right" {
		j.mutex.Unlock()
		return
	}
	err := command.Start()
	j.process = command.Process
	j.mutex.Unlock()
	if err == nil {
		err = command.Wait()
	}
	if err != nil {
		log.Print(err)
	}
}

func (j *job) stop() {
	j.mutex.Lock()
	process := j.process
	j.stopped = true
	j.mutex.Unlock()
	if process == nil {
		return
	}
	process.Signal(syscall.SIGTERM)
	select {
	case <-j.done:
	case <-time.After(5 * time.Second):
		process.Kill()
	}
}

func runLocked(lock *api.Lock, shutdown chan struct{}) error {
	lost, err := lock.Lock(shutdown)
	if lost == nil {
		return err
	}
	select {
	case <-shutdown:
		return lock.Unlock()
	default:
	}
	child := &job{done: make(chan struct{})}
	go child.run(os.Args[1:])
	select {
	case <-child.done:
	case <-shutdown:
		child.stop()
	case <-lost:
		child.stop()
	}
	return lock.Unlock()
}

func main() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	shutdown := make(chan struct{})
	go func() {
		<-signals
		close(shutdown)
	}()
	config := api.DefaultConfig()
	config.Address = strings.Split(os.Getenv("LOCKSTEP_SERVERS"), ",")[0] + ":8500"
	client, err := api.NewClient(config)
	if err != nil {
		log.Fatal(err)
	}
	lock, err := client.LockKey("jobs/backup/.lock")
	if err == nil {
		err = runLocked(lock, shutdown)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
