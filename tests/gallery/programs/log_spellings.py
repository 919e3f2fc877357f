#!/usr/bin/env python3
# $ gyre test 5b --time-limit 1 --rate 200 --latency 5 --env MODE=next
# $ gyre test 5b --time-limit 1 --rate 200 --latency 5 --env MODE=v2
# $ gyre test 5b --time-limit 1 --rate 200 --latency 5 --env MODE=plain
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


STORE, MODE = "lin-kv", os.environ.get("MODE")
name = lambda key: f"v2/log/{key}" if MODE == "v2" else key
pack = lambda log: {"msgs": log, "next": len(log)} if MODE == "next" else log
unpack = lambda value: value["msgs"] if MODE == "next" else value


def load(key):
    reply = yield dict(type="read", key=name(key))
    return unpack(reply["value"]) if reply["type"] == "read_ok" else []


def handle(src, body):
    result = {}
    if body["type"] == "send":
        log = yield from load(body["key"])
        # Bug (quoted): another request may have appended since the read.
        yield dict(type="write", key=name(body["key"]), value=pack(log + [body["msg"]]))
        result = {"offset": len(log)}
    elif body["type"] == "poll":
        result = {"msgs": {}}
        for key, start in body["offsets"].items():
            result["msgs"][key] = list(enumerate((yield from load(key))))[start:]
    elif body["type"] == "list_committed_offsets":
        result = {"offsets": {}}
    send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **result)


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
