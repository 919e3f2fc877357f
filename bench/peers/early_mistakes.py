#!/usr/bin/python3
"""A node with a beginner's mistake for each of the challenges 2, 5a, 5b and 6a."""

import itertools
import json
import sys
from typing import Any

Body = dict[str, Any]

ids = itertools.count(1)
backlog: list[Body] = []
nodes: list[str] = []
me = ""
store: dict[Any, Any] = {}


def send(dest: str, body: Body) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def ask(**body: Any) -> Body:
    send("lin-kv", {**body, "msg_id": next(ids)})
    while (message := json.loads(sys.stdin.readline()))["src"] != "lin-kv":
        backlog.append(message)
    return message["body"]


def load(key: str) -> list[int]:
    if len(nodes) == 1:
        return store.setdefault(key, [])
    return ask(type="read", key=key).get("value", [])


def reply(request: Body, **fields: Any) -> None:
    body = request["body"]
    head = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    send(request["src"], {**head, **fields})


def on_generate(request: Body) -> None:
    reply(request, id=next(ids))  # 2: all nodes count alike


def on_send(request: Body) -> None:
    key = request["body"]["key"]
    log = load(key)
    log.append(request["body"]["msg"])
    if len(nodes) == 1:
        reply(request, offset=len(log))  # 5a: polls count from 0
    else:
        ask(type="write", key=key, value=log)  # 5b: no cas
        reply(request, offset=len(log) - 1)


def on_poll(request: Body) -> None:
    starts = request["body"]["offsets"].items()
    reply(request, msgs={key: list(enumerate(load(key)))[at:] for key, at in starts})


def on_txn(request: Body) -> None:
    for step in request["body"]["txn"]:
        kind, key, value = step
        if kind == "w":
            store[key] = value
        elif key in store:
            step[2] = store[key]
        else:
            reply(request, type="error", code=20)  # 6a: a missing key is null
            return
    reply(request, txn=request["body"]["txn"])


HANDLERS = {
    "init": reply,
    "generate": on_generate,
    "send": on_send,
    "poll": on_poll,
    "commit_offsets": reply,
    "list_committed_offsets": lambda request: reply(request, offsets={}),
    "txn": on_txn,
}

while True:
    request = backlog.pop(0) if backlog else json.loads(input())
    me, nodes = request["dest"], request["body"].get("node_ids", nodes)
    HANDLERS[request["body"]["type"]](request)
