#!/usr/bin/env python3
# $ gyre test 5b --time-limit 2 --rate 100 --latency 5 --concurrency 2
from node import call, reply, serve


def load(key):
    return call("lin-kv", type="read", key=key).get("value", [])


def on_send(request, body):
    key = body["key"]
    log = load(key)
    offset = len(log)
    while True:
        change = {"from": log, "to": log + [body["msg"]], "create_if_not_exists": True}
        if call("lin-kv", type="cas", key=key, **change)["type"] == "cas_ok":
            break
        log = load(key)
    # Bug: the offset is that of the first attempt.
    reply(request, offset=offset)


def on_poll(request, body):
    offsets = body["offsets"].items()
    reply(request, msgs={key: list(enumerate(load(key)))[at:] for key, at in offsets})


def on_commit_offsets(request, body):
    reply(request)


def on_list_committed_offsets(request, body):
    reply(request, offsets={})


serve(globals())
