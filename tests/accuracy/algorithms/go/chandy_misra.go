// Chandy and Misra's dining philosophers (1984) over TCP. Each pair of peers shares a fork, and the
// holder of the lock has all of its forks. The forks are on disk.
//
// A fork counts its moves. The messages request and fork have the count that their sender knows.
// A hungry peer repeats its requests, because a broken connection can lose a message.
package main

import (
	"bufio"
	"net"
	"time"
)

// The places of a fork. A peer keeps a clean one until it has eaten.
const (
	away = iota
	clean
	dirty
)

type fork struct {
	place, moves int
	isRequested  bool
	outbox       chan message
}

type philosopher struct {
	turns
	disk  store
	forks []*fork // by neighbor, without this peer
}

func (f *fork) send(kind string) {
	select {
	case f.outbox <- message{kind, me, f.moves, 0}:
	default:
	}
}

func (p *philosopher) request() {
	p.resend()
	p.tryToEat()
}

func (p *philosopher) resend() {
	for _, f := range p.forks {
		if p.wants && f.place == away {
			f.send("request")
		}
	}
}

func (p *philosopher) tryToEat() {
	for _, f := range p.forks {
		if !p.wants || f.place == away {
			return
		}
	}
	for _, f := range p.forks {
		f.place = dirty
	}
	p.disk.save(!has("no-fsync"))
	p.enter()
}

func (p *philosopher) release() {
	for _, f := range p.forks {
		if f.isRequested {
			p.give(f)
		}
	}
}

func (p *philosopher) give(f *fork) {
	f.place, f.isRequested = away, false
	f.moves++
	if !has("giving-not-saved") {
		p.disk.save(!has("no-fsync"))
	}
	f.send("fork")
	if p.wants {
		f.send("request")
	}
}

func (p *philosopher) receive(m message) {
	neighbor := m.from
	if neighbor > me {
		neighbor--
	}
	if m.kind == "fork" {
		p.take(p.forks[neighbor], m.a)
	} else {
		p.answer(p.forks[neighbor], m.a)
	}
}

func (p *philosopher) take(f *fork, moves int) {
	if moves > f.moves || has("accepts-repeated-fork") {
		f.place, f.moves = clean, moves
		p.disk.save(!has("no-fsync"))
		p.tryToEat()
	}
}

func (p *philosopher) answer(f *fork, moves int) {
	switch {
	case f.place == away:
		if moves < f.moves && !has("fork-sent-once") {
			f.send("fork")
		}
	case moves != f.moves: // The request is from before the fork's last move.
	case f.place == dirty && !p.holds:
		p.give(f)
	default:
		f.isRequested = true
	}
}

// deliver connects when it has a message, and drops that message after an error.
func deliver(node string, outbox <-chan message) {
	var connection net.Conn
	for m := range outbox {
		var err error
		if connection == nil {
			if connection, err = net.DialTimeout("tcp4", node+port, time.Second); err != nil {
				continue
			}
		}
		if _, err = connection.Write(m.line()); err != nil {
			connection.Close()
			connection = nil
		}
	}
}

func listen(listener net.Listener, inbox chan<- message) {
	for {
		connection, err := listener.Accept()
		check(err)
		go read(connection, inbox)
	}
}

func read(connection net.Conn, inbox chan<- message) {
	defer connection.Close()
	for lines := bufio.NewScanner(connection); lines.Scan(); {
		if m, err := parse(lines.Text()); err == nil {
			inbox <- m
		}
	}
}

func main() {
	p := &philosopher{}
	var saved []*int
	for neighbor, node := range nodes {
		if neighbor == me {
			continue
		}
		f := &fork{outbox: make(chan message, 8)}
		if me < neighbor {
			f.place = dirty
		}
		p.forks = append(p.forks, f)
		saved = append(saved, &f.place, &f.moves)
		go deliver(node, f.outbox)
	}
	p.disk = openStore(saved...)
	listener, err := net.Listen("tcp4", port)
	check(err)
	inbox := make(chan message)
	go listen(listener, inbox)
	p.run(p, inbox)
}
