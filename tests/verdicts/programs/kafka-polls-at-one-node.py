#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


logs = {}


def run(b):
    logs.setdefault(b["key"], []).append(b["msg"])
    return len(logs[b["key"]]) - 1


for line in sys.stdin:  # n0 has all logs; a poll at n1 returns nothing
    m = json.loads(line)
    b, me = m["body"], m["dest"]
    if b["type"] == "send":
        send(me, "n0", {"type": "run", "request": m})
    elif b["type"] == "run":
        send(me, m["src"], {"type": "ran", "request": b["request"], "offset": run(b["request"]["body"])})
    elif b["type"] == "ran":
        reply(b["request"], offset=b["offset"])
    elif b["type"] == "poll":
        reply(m, msgs={k: list(enumerate(logs.get(k, [])))[o:] for k, o in b["offsets"].items()})
    else:
        reply(m, **({"offsets": {}} if "keys" in b else {}))
