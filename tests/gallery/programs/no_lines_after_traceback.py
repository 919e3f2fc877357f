#!/usr/bin/env python3
# $ gyre test 1
import json
import sys
import traceback


def answer(body):
    if body["type"] == "init":
        return {}
    # Bug: the field is "echo".
    return {"echo": body["text"]}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    try:
        fields = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **answer(body)}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": fields}), flush=True)
    except Exception:
        traceback.print_exc()
