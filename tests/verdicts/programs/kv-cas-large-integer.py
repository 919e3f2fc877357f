#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


def ask(me, **body):
    send(me, "lin-kv", {**body, "msg_id": 1})
    return json.loads(sys.stdin.readline())["body"]


for line in sys.stdin:
    m = json.loads(line)
    me = m["dest"]
    if m["body"]["type"] == "init":
        ask(me, type="write", key="lease", value=1700000000000000001)  # a time in ns
        answer = ask(me, type="cas", key="lease", to=1, **{"from": 0})
        assert answer["code"] == 22, answer
        reply(m)
    else:
        reply(m, echo=m["body"]["echo"])
