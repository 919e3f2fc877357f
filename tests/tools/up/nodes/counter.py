#!/usr/bin/env python3
"""A counter in Python. Each node keeps its sum in Maelstrom's service lin-kv."""
import itertools
import json
import sys

ids = itertools.count(1)
callbacks = {}
node_id, node_ids, total = "", [], 0


def send(dest, body):
    print(json.dumps({"src": node_id, "dest": dest, "body": body}), flush=True)


def rpc(body, callback):
    msg_id = next(ids)
    callbacks[msg_id] = callback
    send("lin-kv", {**body, "msg_id": msg_id})


def reply(request, body):
    send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})


def add(request):
    global total
    total += request["body"]["delta"]
    rpc({"type": "write", "key": node_id, "value": total},
        lambda _: reply(request, {"type": "add_ok"}))


def read(request):
    sums = []

    def take(answer):
        sums.append(answer.get("value", 0))  # 0: no such key
        if len(sums) == len(node_ids):
            reply(request, {"type": "read_ok", "value": sum(sums)})

    for key in node_ids:
        rpc({"type": "read", "key": key}, take)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        callbacks.pop(body["in_reply_to"])(body)
    elif body["type"] == "init":
        node_id, node_ids = body["node_id"], body["node_ids"]
        reply(message, {"type": "init_ok"})
    else:
        {"add": add, "read": read}[body["type"]](message)
