#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


import time
known = []
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    if b["type"] == "topology":
        time.sleep(6)
    known += [b["message"]] if "message" in b else []
    reply(m, **({"messages": known} if b["type"] == "read" else {}))
