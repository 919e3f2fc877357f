"""Challenge 3c: a thread repeats each value until the neighbor acknowledges it."""

import json
import sys
import threading
import time

GOSSIP_INTERVAL = 0.3


class Server:
    def __init__(self):
        self.node_id = None
        self.neighbors = []
        self.messages = set()
        self.unacked = {}
        self.lock = threading.Lock()

    def send(self, dest, body):
        message = {"src": self.node_id, "dest": dest, "body": body}
        sys.stdout.write(json.dumps(message) + "\n")
        sys.stdout.flush()

    def reply(self, msg, body):
        body["in_reply_to"] = msg["body"]["msg_id"]
        self.send(msg["src"], body)

    def remember(self, value, sender):
        if value in self.messages:
            return

        self.messages.add(value)
        for neighbor in self.neighbors:
            # The sender already has it
            if neighbor != sender:
                self.unacked[neighbor].add(value)

    def handle_init(self, msg):
        self.node_id = msg["body"]["node_id"]
        self.reply(msg, {"type": "init_ok"})

    def handle_topology(self, msg):
        self.neighbors = msg["body"]["topology"][self.node_id]
        for neighbor in self.neighbors:
            self.unacked[neighbor] = set()

        self.reply(msg, {"type": "topology_ok"})

    def handle_broadcast(self, msg):
        self.remember(msg["body"]["message"], msg["src"])
        self.reply(msg, {"type": "broadcast_ok"})

    def handle_read(self, msg):
        self.reply(msg, {"type": "read_ok", "messages": sorted(self.messages)})

    def handle_gossip(self, msg):
        values = msg["body"]["values"]
        for value in values:
            self.remember(value, msg["src"])

        self.send(msg["src"], {"type": "gossip_ack", "values": values})

    def handle_gossip_ack(self, msg):
        self.unacked[msg["src"]] -= set(msg["body"]["values"])

    def gossip_loop(self):
        while True:
            time.sleep(GOSSIP_INTERVAL)

            with self.lock:
                for neighbor, values in self.unacked.items():
                    if len(values) > 0:
                        self.send(neighbor, {"type": "gossip", "values": list(values)})

    def run(self):
        threading.Thread(target=self.gossip_loop, daemon=True).start()

        for line in sys.stdin:
            msg = json.loads(line)
            handler = getattr(self, "handle_" + msg["body"]["type"], None)
            if handler is None:
                print("unknown message:", msg, file=sys.stderr)
                continue

            with self.lock:
                handler(msg)


if __name__ == "__main__":
    Server().run()
