#!/usr/bin/env python3
# $ gyre test 4 --time-limit 2 --latency 5
import json, os, sys

last_id, waiting = 0, {}


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def step(task, reply=None):
    """Runs a handler until it yields its next request to the store."""
    global last_id
    try:
        request = task.send(reply)
    except StopIteration:
        return
    last_id += 1
    waiting[last_id] = task
    send(STORE, msg_id=last_id, **request)


STORE, EXTRA = "seq-kv", {} if "PLAIN" in os.environ else {"format": 1}


def handle(src, body):
    while True:
        # Bug (quoted): seq-kv may return an old value.
        reply = yield dict(type="read", key="counter")
        old = reply.get("value", {"sum": 0, **EXTRA})
        if body["type"] == "read":
            return send(src, type="read_ok", in_reply_to=body["msg_id"], value=old["sum"])
        new = {"sum": old["sum"] + body["delta"], **EXTRA}
        reply = yield {"type": "cas", "key": "counter", "from": old, "to": new, "create_if_not_exists": True}
        if reply["type"] == "cas_ok":
            return send(src, type="add_ok", in_reply_to=body["msg_id"])


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        step(waiting.pop(body["in_reply_to"]), body)
    elif body["type"] == "init":
        me = body["node_id"]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    else:
        step(handle(message["src"], body))
