#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


store = {}
for line in sys.stdin:
    m = json.loads(line)
    if m["body"]["type"] == "init":
        reply(m)
        continue
    txn = [[f, k, store.get(k) if f == "r" else v] for f, k, v in m["body"]["txn"]]
    store.update({k: v for f, k, v in txn if f == "w"})  # only after all reads
    reply(m, txn=txn)
