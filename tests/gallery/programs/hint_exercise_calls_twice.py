#!/usr/bin/env python3
# $ gyre test -w callbacks
import json
import sys
import time


class Node:
    def __init__(self):
        self.node_id = None
        self.next_msg_id = 0
        self.callbacks = {}
        self.callback_times = {}

    def send(self, dest, body):
        body["msg_id"] = self.next_msg_id
        self.next_msg_id += 1
        print(json.dumps({"src": self.node_id, "dest": dest, "body": body}), flush=True)
        return body["msg_id"]

    def async_rpc(self, dest, body, callback):
        msg_id = self.send(dest, body)
        self.callbacks[msg_id] = callback
        self.callback_times[msg_id] = time.time()

    def handle_reply(self, body):
        if self.callback_times.pop(body["in_reply_to"], None):
            self.callbacks.pop(body["in_reply_to"])(body)

    def reap_expired_callbacks(self):
        for msg_id, since in list(self.callback_times.items()):
            if time.time() - since > 2:
                # Bug: the callback is called again below.
                self.callbacks[msg_id](None)
                del self.callback_times[msg_id]
                self.callbacks.pop(msg_id)(None)


def create_callback():
    return lambda reply: None


node = Node()
for line in sys.stdin:
    message = json.loads(line)
    node.node_id, body = message["dest"], message["body"]
    node.reap_expired_callbacks()
    if "in_reply_to" in body:
        node.handle_reply(body)
        continue
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "send_fire_forget":
        node.async_rpc(body["target"], body["payload"], create_callback())
        reply["pending"] = len(node.callbacks)
    elif body["type"] == "pending_count":
        reply["count"] = len(node.callbacks)
    node.send(message["src"], reply)
