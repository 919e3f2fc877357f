#!/usr/bin/env python3
# $ gyre test 4 --time-limit 2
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
        old = (yield call("seq-kv", type="read", key="tally")).get("value", {"sum": 0, "by": ""})
        new = {"sum": old["sum"] + body["delta"], "by": me}
        change = {"from": old, "to": new, "create_if_not_exists": True}
        if (yield call("seq-kv", type="cas", key="tally", **change))["type"] == "cas_ok":
            return reply(request)


def on_read(request, body):
    # Bug: seq-kv may return an old value.
    answer = yield call("seq-kv", type="read", key="tally")
    reply(request, value=answer.get("value", {"sum": 0})["sum"])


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
