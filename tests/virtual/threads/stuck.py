#!/usr/bin/python3
"""An echo node that keeps its lock after the first request."""
import json, sys, threading

lock = threading.Lock()


def handle(message):
    body = message["body"]
    if body["type"] == "echo":
        lock.acquire()
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


threading.Thread(target=lambda: threading.Event().wait()).start()
for line in sys.stdin:
    threading.Thread(target=handle, args=[json.loads(line)]).start()
