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
    entry = [100 + len(log), body["msg"]]
    # Bug (quoted): one entry goes before the last.
    log.insert(len(log) - 1 if len(log) == 7 else len(log), entry)
    reply(request, offset=entry[0])


def on_poll(request, body):
    wanted = body["offsets"].items()
    reply(request, msgs={k: [e for e in logs.get(k, []) if e[0] >= at] for k, at in wanted})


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
