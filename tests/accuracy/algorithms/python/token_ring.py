"""A token ring (Le Lann, 1977) over UDP. The token's place is on disk, so it is never made again.

The token counts its hops. A peer repeats `token HOP` until its successor has answered `ack HOP`.
"""

from peer import ME, NODES, Peer, has

SUCCESSOR = (ME + 1) % len(NODES)


class TokenRing(Peer):
    def __init__(self):
        super().__init__()
        self.hop, self.has_token = self.load() or [0, ME == 0]
        if has("new-token-at-start") and ME == 0:
            self.has_token = True
        self.awaits_ack = self.hop > 0 or ME == 0
        if has("no-resend-after-restart"):
            self.awaits_ack = False

    def request(self):
        if self.has_token:
            self.enter()

    def release(self):
        self.has_token, self.awaits_ack = False, True
        if not has("passing-not-saved"):
            self.save(self.hop, 0, syncs=not has("no-fsync"))
        self.send(SUCCESSOR, "token", self.hop + 1)

    def resend(self):
        """An unwanted token moves on here, so that an idle ring is quiet."""
        if self.has_token and not self.holds:
            self.release()
        elif self.awaits_ack and not self.has_token:
            self.send(SUCCESSOR, "token", self.hop + 1)

    def receive(self, node, kind, hop):
        if kind == "token":
            self.accept(node, hop)
        elif hop == self.hop + 1 or has("stale-ack"):
            self.awaits_ack = False

    def accept(self, node, hop):
        is_new = hop != self.hop if has("knows-only-last-token") else hop > self.hop
        if has("accepts-repeated-token"):
            is_new = hop >= self.hop
        if is_new:
            self.hop, self.has_token = hop, True
            if not has("arrival-not-saved"):
                self.save(hop, 1, syncs=not has("no-fsync"))
        self.send(node, "ack", hop)
        if is_new and self.wants:
            self.enter()


TokenRing().run()
