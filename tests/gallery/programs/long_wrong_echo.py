#!/usr/bin/env python3
# $ gyre test 1 --time-limit 1
import json, sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        is_first = body["msg_id"] == 1
        # Bug (quoted): the first reply has a million wrong characters.
        # Repair: reply["echo"] = body["echo"]
        reply["echo"] = "x" * 10**6 if is_first else body["echo"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
