#!/usr/bin/env python3
# $ gyre test 4 --time-limit 1
import json, sys

me, nodes, next_id, waiting = None, [], 0, {}


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def call(dest, **body):
    global next_id
    next_id += 1
    send(dest, msg_id=next_id, **body)
    return next_id


def reply(request, **body):
    asked = request["body"]
    send(request["src"], type=asked["type"] + "_ok", in_reply_to=asked["msg_id"], **body)


share = 0


def on_add(request, body):
    global share
    share += body["delta"]
    # Bug: the reads go to another store.
    yield call("lww-kv", type="write", key=me, value=share)
    reply(request)


def on_read(request, body):
    shares = []
    for node in nodes:
        shares.append((yield call("lin-kv", type="read", key=node)).get("value", 0))
    reply(request, value=sum(shares))


def resume(handler, answer):
    try:
        waiting[handler.send(answer)] = handler
    except StopIteration:
        pass


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        resume(waiting.pop(body["in_reply_to"]), body)
    elif body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
        reply(message)
    elif handler := globals()["on_" + body["type"]](message, body):
        resume(handler, None)
