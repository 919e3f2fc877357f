#!/usr/bin/env python3
# $ gyre test 6a --time-limit 0.5
import json, sys

data = {}


def run(txn):
    for kind, key, value in txn:
        if kind == "w":
            data[key] = value
        else:
            # Bug (not named): this changes only the local variable.
            value = data.get(key)
    return txn


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    fields = {"txn": run(body["txn"])} if body["type"] == "txn" else {}
    fields.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": fields}), flush=True)
