#!/usr/bin/env python3
"""A solution of the callback exercise. Its argument names a mistake to make."""

import json
import sys
import threading
import time

MISTAKE = sys.argv[1] if len(sys.argv) > 1 else "none"
THRESHOLD_S = {"early": 0.5, "slow": 4.0, "no-reaper": float("inf")}.get(MISTAKE, 2.0)
INTERVAL_S = 0.5


class Node:
    def __init__(self):
        self.id = None
        self.next_msg_id = 1 if MISTAKE == "ids-from-1" else 0
        self.registered_at = {}
        self.miscounted = 0
        self.lock = threading.Lock()

    def send(self, dest, body):
        body = {**body, "msg_id": self.next_msg_id}
        self.next_msg_id += 1
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)
        return body["msg_id"]

    def count(self):
        return len(self.registered_at) - self.miscounted

    def settle(self, msg_id):
        if msg_id not in self.registered_at:
            self.miscounted += MISTAKE == "counts-every-reply"
        elif MISTAKE != "keeps-answered":
            del self.registered_at[msg_id]

    def handle(self, body):
        if body["type"] == "init":
            self.id = body["node_id"]
            return {}
        if body["type"] == "pending_count":
            return {"count": self.count()}
        if MISTAKE != "sends-nothing":
            self.registered_at[self.send(body["target"], body["payload"])] = (
                time.monotonic()
            )
        return {"pending": self.count() - (MISTAKE == "counts-before")}

    def receive(self, message):
        body = message["body"]
        if "in_reply_to" in body:
            self.settle(body["in_reply_to"])
        else:
            reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
            self.send(message["src"], {**reply, **self.handle(body)})

    def reap_forever(self):
        while True:
            time.sleep(INTERVAL_S)
            with self.lock:
                oldest = time.monotonic() - THRESHOLD_S
                self.registered_at = {
                    i: at for i, at in self.registered_at.items() if at > oldest
                }


node = Node()
threading.Thread(target=node.reap_forever, daemon=True).start()
for line in sys.stdin:
    with node.lock:
        node.receive(json.loads(line))
