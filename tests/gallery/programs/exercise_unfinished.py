#!/usr/bin/env python3
# $ gyre test -w callbacks
import json
import sys
import time

LIMIT = 2.0
waiting, since = {}, {}
me, counter = None, 0


def emit(dest, body):
    global counter
    body["msg_id"] = counter
    counter += 1
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
    return body["msg_id"]


def finished(reply):
    pass


def sweep():
    for number in [n for n, at in since.items() if time.time() - at > LIMIT]:
        del since[number]
        waiting.pop(number)(None)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    sweep()
    if body["type"] == "init":
        me = body["node_id"]
        emit(message["src"], answer)
    elif body["type"] == "pending_count":
        pass
    # Bug: this branch is still empty.
    elif body["type"] == "send_fire_forget":
        pass
    elif body.get("in_reply_to") in waiting:
        del since[body["in_reply_to"]]
        waiting.pop(body["in_reply_to"])(body)
