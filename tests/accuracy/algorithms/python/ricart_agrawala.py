"""Ricart and Agrawala's algorithm (1981) over UDP. The logical clock is on disk.

A peer repeats `request TIME` until each other peer has answered `reply TIME`.
"""

from peer import ME, OTHERS, Peer, has


class RicartAgrawala(Peer):
    def __init__(self):
        super().__init__()
        self.clock, = self.load() or [0]
        self.asked_at = 0
        self.replied = []
        self.deferred = {}

    def advance_clock(self, time):
        """A later request must be newer than each one that this peer has answered."""
        if time > self.clock:
            self.clock = time
            if not has("clock-in-memory"):
                self.save(time, syncs=not has("no-fsync"))

    def request(self):
        self.advance_clock(self.clock + 1)
        self.asked_at, self.replied = self.clock, []
        self.ask()

    def ask(self):
        for node in OTHERS:
            if node not in self.replied:
                self.send(node, "request", self.asked_at)

    def resend(self):
        if self.wants and not has("no-resend"):
            self.ask()

    def release(self):
        for node, time in self.deferred.items():
            self.send(node, "reply", time)
        self.deferred.clear()

    def receive(self, node, kind, time):
        if kind == "request":
            self.answer(node, time)
        else:
            self.count_reply(node, time)

    def answer(self, node, time):
        self.advance_clock(time)
        is_first = (self.asked_at, ME) < (time, node)
        if has("no-tiebreak"):
            is_first = self.asked_at < time
        if self.holds or (self.wants and is_first):
            self.deferred[node] = max(time, self.deferred.get(node, 0))
        else:
            self.send(node, "reply", time)

    def count_reply(self, node, time):
        if not self.wants or (time != self.asked_at and not has("stale-reply")):
            return
        if node not in self.replied or has("counts-replies"):
            self.replied.append(node)
        if len(self.replied) == len(OTHERS):
            self.enter()


RicartAgrawala().run()
