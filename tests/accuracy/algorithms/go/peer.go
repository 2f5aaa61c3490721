// The parts that the peers in Go share: stable storage, and taking turns.
package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"time"
)

const port = ":7000"

var (
	nodes = strings.Split(os.Getenv("LOCKSTEP_SERVERS"), ",")
	me    = indexOf(os.Getenv("LOCKSTEP_NODE"))
)

func has(flaw string) bool { return flaw == os.Getenv("FLAW") }

func indexOf(name string) int {
	for i, node := range nodes {
		if node == name {
			return i
		}
	}
	panic("unknown node " + name)
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// A message is one line of text. Each algorithm says what its two numbers mean.
type message struct {
	kind       string
	from, a, b int
}

func (m message) line() []byte { return []byte(fmt.Sprintln(m.kind, m.from, m.a, m.b)) }

func parse(line string) (m message, err error) {
	_, err = fmt.Sscan(line, &m.kind, &m.from, &m.a, &m.b)
	return m, err
}

// A store keeps a few numbers in one sector, so a power loss cannot tear them.
type store struct {
	file    *os.File
	numbers []*int
}

// openStore loads the numbers. At a node's first start, they keep their values.
func openStore(numbers ...*int) store {
	directory, err := os.Open(os.Getenv("LOCKSTEP_DATA"))
	check(err)
	file, err := os.OpenFile(directory.Name()+"/state", os.O_RDWR|os.O_CREATE, 0o644)
	check(err)
	check(directory.Sync())
	check(file.Sync()) // A crash may have come between a write and its sync.
	sector := make([]byte, 128)
	length, _ := file.ReadAt(sector, 0)
	for i, word := range strings.Fields(string(sector[:length])) {
		_, err = fmt.Sscan(word, numbers[i])
		check(err)
	}
	return store{file, numbers}
}

func (s store) save(syncs bool) {
	text := ""
	for _, number := range s.numbers {
		text += fmt.Sprint(*number, " ")
	}
	_, err := s.file.WriteAt([]byte(fmt.Sprintf("%-128s", text)), 0)
	check(err)
	if syncs {
		check(s.file.Sync())
	}
}

type algorithm interface {
	request()
	resend()
	receive(message)
	release()
}

// turns thinks, wants the lock, works and releases it, forever.
type turns struct {
	wants, holds bool
	nextStep     <-chan time.Time
}

func later(least, most time.Duration) <-chan time.Time {
	var share [1]byte
	_, err := rand.Read(share[:])
	check(err)
	return time.After(least + (most-least)*time.Duration(share[0])/255)
}

func report(event string) { fmt.Printf("{%q: \"job\"}\n", event) }

func (t *turns) enter() {
	t.wants, t.holds = false, true
	t.nextStep = later(200*time.Millisecond, 800*time.Millisecond)
	report("holds")
}

func (t *turns) step(lock algorithm) {
	if t.holds {
		report("releases")
		t.holds, t.nextStep = false, later(0, 2*time.Second)
		lock.release()
	} else {
		report("wants")
		t.wants = true
		lock.request()
	}
}

func (t *turns) run(lock algorithm, inbox <-chan message) {
	fmt.Println("started")
	t.nextStep = later(0, 500*time.Millisecond)
	resends := time.Tick(time.Second)
	for {
		select {
		case <-t.nextStep:
			t.step(lock)
		case <-resends:
			lock.resend()
		case m := <-inbox:
			lock.receive(m)
		}
	}
}
