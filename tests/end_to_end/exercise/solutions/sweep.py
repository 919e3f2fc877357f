"""Solves the callback exercise without threads: it sweeps before each message."""

import json
import sys
import time

callbacks = {}
sent_at = {}
next_id = 0


def send(src, dest, body):
    global next_id
    message = {"src": src, "dest": dest, "body": {**body, "msg_id": next_id}}
    print(json.dumps(message), flush=True)
    next_id += 1


def sweep():
    now = time.monotonic()
    expired = [msg_id for msg_id in callbacks if now - sent_at[msg_id] >= 2.0]
    for msg_id in expired:
        callback = callbacks.pop(msg_id)
        del sent_at[msg_id]
        callback(None)
    if expired:
        print("reaped", len(expired), file=sys.stderr)


def answer(me, body):
    if body["type"] == "pending_count":
        return {"count": len(callbacks)}
    if body["type"] == "send_fire_forget":
        callbacks[next_id] = lambda reply: None
        sent_at[next_id] = time.monotonic()
        send(me, body["target"], body["payload"])
        return {"pending": len(callbacks)}
    return {}


for line in sys.stdin:
    sweep()
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply_to = body.get("in_reply_to")
    if reply_to is None:
        ok = {"type": f"{body['type']}_ok", "in_reply_to": body["msg_id"]}
        send(me, message["src"], {**ok, **answer(me, body)})
    elif reply_to in callbacks:
        callbacks[reply_to](body)
        del callbacks[reply_to]
        del sent_at[reply_to]
