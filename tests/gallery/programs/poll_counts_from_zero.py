#!/usr/bin/env python3
# $ gyre test 5a --time-limit 0.2
import json
import sys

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


logs, commits = {}, {}


def on_send(request, body):
    log = logs.setdefault(body["key"], [])
    log.append(body["msg"])
    reply(request, offset=len(log) - 1)


def on_poll(request, body):
    found = {}
    for key, start in body["offsets"].items():
        pairs = []
        # Bug (quoted): the offsets start at 0 again.
        for offset, value in enumerate(logs.get(key, [])[start:]):
            pairs.append([offset, value])
        if len(pairs) > 50:
            pairs = pairs[:50]
        if len(pairs) == 0:
            continue
        found[key] = pairs
    print("poll", len(found), file=sys.stderr)
    print("from", request["src"], file=sys.stderr)
    reply(request, msgs=found)


def on_commit_offsets(request, body):
    commits.update(body["offsets"])
    reply(request)


def on_list_committed_offsets(request, body):
    reply(request, offsets={key: commits[key] for key in body["keys"] if key in commits})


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
