#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


count = 0
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    if b["type"] == "init":
        me, leader = b["node_id"], b["node_ids"][0]
        reply(m)
    elif me != leader:
        send(m["src"], leader, b)  # the leader answers the client itself
    else:
        count += 1
        reply(m, id=count)
