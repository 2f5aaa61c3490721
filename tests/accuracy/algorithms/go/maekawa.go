// Maekawa's algorithm (1985) over UDP. Each of three peers needs its own vote and its successor's.
// The logical clock and the vote are on disk.
//
// A candidate sends request, yield and release. A voter sends grant and inquire. Each message has
// the request's time, and the serial number of the vote if it concerns one.
package main

import "net"

const nobody = -1

type maekawa struct {
	turns
	disk      store
	socket    *net.UDPConn
	addresses []*net.UDPAddr

	// The candidate's state. Its maps have a serial number for each voter.
	clock, askedAt int
	votes, yielded map[int]int

	// The voter's state. The queue has the time of each candidate's request.
	votedFor, votedAt, serial int
	queue                     map[int]int
}

func (p *maekawa) send(to int, kind string, time, serial int) {
	// An error is the same as a lost datagram.
	_, _ = p.socket.WriteToUDP(message{kind, me, time, serial}.line(), p.addresses[to])
}

func (p *maekawa) tellVoters(kind string) {
	p.send(me, kind, p.askedAt, 0)
	p.send((me+1)%len(nodes), kind, p.askedAt, 0)
}

func (p *maekawa) request() {
	p.clock++
	p.disk.save(!has("no-fsync"))
	p.askedAt, p.votes, p.yielded = p.clock, map[int]int{}, map[int]int{}
	p.tellVoters("request")
}

func (p *maekawa) resend() {
	if p.wants {
		p.tellVoters("request")
	}
}

func (p *maekawa) release() { p.tellVoters("release") }

func (p *maekawa) receive(m message) {
	if m.a > p.clock {
		p.clock = m.a
	}
	if m.kind == "grant" || m.kind == "inquire" {
		p.hearVoter(m)
	} else {
		p.hearCandidate(m)
	}
}

func (p *maekawa) hearVoter(m message) {
	isCurrent := m.a == p.askedAt || (has("stale-grant") && m.kind == "grant")
	switch {
	case !isCurrent || !(p.wants || p.holds):
		if !has("release-sent-once") {
			p.send(m.from, "release", m.a, 0)
		}
	case p.holds && !(has("yields-while-holding") && m.kind == "inquire"):
	case m.kind == "inquire":
		p.yield(m.from, m.b)
	case m.b <= p.yielded[m.from] && !has("grant-after-yield"):
		p.yield(m.from, m.b)
	case m.b > p.votes[m.from]:
		p.votes[m.from] = m.b
		if len(p.votes) == 2 {
			p.enter()
		}
	}
}

func (p *maekawa) yield(voter, serial int) {
	if serial > p.yielded[voter] {
		p.yielded[voter] = serial
	}
	if serial >= p.votes[voter] {
		delete(p.votes, voter)
	}
	p.send(voter, "yield", p.askedAt, serial)
}

func (p *maekawa) hearCandidate(m message) {
	hasVote := m.from == p.votedFor
	switch m.kind {
	case "request":
		if m.a > p.queue[m.from] {
			p.queue[m.from] = m.a
		}
		p.remind()
	case "yield":
		if hasVote && m.b == p.serial {
			p.votedFor = nobody
		}
	case "release":
		if m.a >= p.queue[m.from] {
			delete(p.queue, m.from)
		}
		if hasVote && (m.a == p.votedAt || has("stale-release")) {
			p.votedFor = nobody
		}
	}
	if p.votedFor == nobody && len(p.queue) > 0 {
		p.votedFor = p.oldest()
		p.votedAt = p.queue[p.votedFor]
		p.serial++
		p.disk.save(!has("no-fsync"))
		p.send(p.votedFor, "grant", p.votedAt, p.serial)
	}
}

// remind repeats the grant, or asks for the vote back if an older request waits.
func (p *maekawa) remind() {
	if p.votedFor == nobody {
		return
	}
	kind, first := "grant", p.oldest()
	isOlder := p.queue[first] < p.votedAt || (p.queue[first] == p.votedAt && first < p.votedFor)
	if isOlder && !has("never-inquires") {
		kind = "inquire"
	}
	p.send(p.votedFor, kind, p.votedAt, p.serial)
}

func (p *maekawa) oldest() int {
	first := nobody
	for node := range nodes {
		if time, waits := p.queue[node]; waits && (first == nobody || time < p.queue[first]) {
			first = node
		}
	}
	return first
}

func (p *maekawa) listen(inbox chan<- message) {
	buffer := make([]byte, 64)
	for {
		length, _, _ := p.socket.ReadFromUDP(buffer)
		if m, err := parse(string(buffer[:length])); err == nil {
			inbox <- m
		}
	}
}

func main() {
	p := &maekawa{votedFor: nobody, queue: map[int]int{}}
	p.disk = openStore(&p.clock, &p.votedFor, &p.votedAt, &p.serial)
	for _, node := range nodes {
		address, err := net.ResolveUDPAddr("udp4", node+port)
		check(err)
		p.addresses = append(p.addresses, address)
	}
	var err error
	p.socket, err = net.ListenUDP("udp4", &net.UDPAddr{Port: p.addresses[me].Port})
	check(err)
	inbox := make(chan message)
	go p.listen(inbox)
	p.run(p, inbox)
}
