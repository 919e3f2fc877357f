"""Solves the callback exercise with a thread that scans twice a second."""

import json
import sys
import threading
import time


class Node:
    def __init__(self):
        self.next_msg_id = 0
        self.callbacks = {}
        self.callback_times = {}
        self.reap_threshold = 2.0
        self.lock = threading.Lock()

    def send(self, dest, body):
        body["msg_id"] = self.next_msg_id
        self.next_msg_id += 1
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)
        return body["msg_id"]

    def reply(self, request, body):
        body["in_reply_to"] = request["body"]["msg_id"]
        self.send(request["src"], body)

    def async_rpc(self, dest, body, callback):
        msg_id = self.send(dest, body)
        self.lock.acquire()
        self.callbacks[msg_id] = callback
        self.callback_times[msg_id] = time.time()
        self.lock.release()

    def handle_reply(self, body):
        with self.lock:
            callback = self.callbacks.pop(body["in_reply_to"], None)
            self.callback_times.pop(body["in_reply_to"], None)
        if callback is not None:
            callback(body)

    def reap_expired_callbacks(self):
        expired = []
        with self.lock:
            for msg_id, sent_at in list(self.callback_times.items()):
                if time.time() - sent_at > self.reap_threshold:
                    expired.append(self.callbacks[msg_id])
                    del self.callbacks[msg_id]
                    del self.callback_times[msg_id]
        for callback in expired:
            callback({"type": "error", "code": 0})
        return len(expired)

    def reap_forever(self):
        while True:
            time.sleep(0.5)
            reaped = self.reap_expired_callbacks()
            if reaped > 0:
                print("reaped", reaped, file=sys.stderr)


node = Node()
threading.Thread(target=node.reap_forever, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        node.handle_reply(body)
    elif body["type"] == "init":
        node.id = body["node_id"]
        node.reply(message, {"type": "init_ok"})
    elif body["type"] == "pending_count":
        node.reply(message, {"type": "pending_count_ok", "count": len(node.callbacks)})
    elif body["type"] == "send_fire_forget":
        node.async_rpc(body["target"], body["payload"], lambda reply: None)
        pending = len(node.callbacks)
        node.reply(message, {"type": "send_fire_forget_ok", "pending": pending})
