#!/usr/bin/env python3
# $ gyre test -w callbacks
import itertools
import json
import sys
import time

ids = itertools.count()
sent_at = {}


def send(src, dest, body):
    msg_id = next(ids)
    message = {"src": src, "dest": dest, "body": {**body, "msg_id": msg_id}}
    print(json.dumps(message), flush=True)
    return msg_id


for line in sys.stdin:
    message = json.loads(line)
    node, body, now = message["dest"], message["body"], time.monotonic()
    sent_at = {key: at for key, at in sent_at.items() if now - at <= 2}
    if "in_reply_to" in body:
        # Bug: a reply may come twice, or after its deadline.
        # Repair: sent_at.pop(body["in_reply_to"], None)
        del sent_at[body["in_reply_to"]]
        continue
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "send_fire_forget":
        sent_at[send(node, body["target"], body["payload"])] = now
        reply["pending"] = len(sent_at)
    elif body["type"] == "pending_count":
        reply["count"] = len(sent_at)
    send(node, message["src"], reply)
