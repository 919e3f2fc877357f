#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


known = []
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    if b["type"] == "topology":
        reply(m, topology=b["topology"])  # the request's body, with another type
    elif b["type"] == "read":
        reply(m, messages=known)
    else:
        known += [b["message"]] if "message" in b else []
        reply(m)
