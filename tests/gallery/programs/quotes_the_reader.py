#!/usr/bin/env python3
# $ gyre test 5b --time-limit 0.2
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


commits = {}


def on_send(request, body):
    key = body["key"]
    while True:
        old = (yield call("lin-kv", type="read", key=key)).get("value")
        # Bug (quoted): the first message is stored twice.
        new = (old or [body["msg"]]) + [body["msg"]]
        change = {"from": old, "to": new, "create_if_not_exists": True}
        if (yield call("lin-kv", type="cas", key=key, **change))["type"] == "cas_ok":
            return reply(request, offset=len(new) - 1)


def on_commit_offsets(request, body):
    commits.update(body["offsets"])
    reply(request)


def on_list_committed_offsets(request, body):
    reply(request, offsets={key: commits[key] for key in body["keys"] if key in commits})


def entries_from(key, start):
    answer = yield call("lin-kv", type="read", key=key)
    log = answer.get("value", [])
    entries = []
    for offset in range(start, len(log)):
        entries.append([offset, log[offset]])
    return entries


def on_poll(request, body):
    found = {}
    for key, start in body["offsets"].items():
        entries = yield from entries_from(key, start)
        if entries:
            found[key] = entries
    reply(request, msgs=found)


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
