#!/usr/bin/env python3
# $ gyre test 3a --time-limit 1
import json
import sys

seen = set()


def remember(value):
    if value in seen:
        # Bug (quoted): only known values are added.
        seen.add(value)


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "broadcast":
        remember(body["message"])
    elif body["type"] == "read":
        reply["messages"] = sorted(seen)
    message = {"src": request["dest"], "dest": request["src"], "body": reply}
    print(json.dumps(message), flush=True)
