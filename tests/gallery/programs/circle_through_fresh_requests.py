#!/usr/bin/env python3
# $ gyre test 4 --time-limit 1 --latency 10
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


def on_add(request, body):
    while True:
        old = (yield call("lin-kv", type="read", key="sum")).get("value", 0)
        change = {"from": old, "to": old + body["delta"], "create_if_not_exists": True}
        if (yield call("lin-kv", type="cas", key="sum", **change))["type"] == "cas_ok":
            return reply(request)


def on_read(request, body):
    best = (yield call("lin-kv", type="read", key="sum")).get("value", 0)
    for node in nodes:
        if node != me:
            best = max(best, (yield call(node, type="peek"))["value"])
    reply(request, value=best)


# Bug (not named): answering "peek" asks the peers again.
on_peek = on_read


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
