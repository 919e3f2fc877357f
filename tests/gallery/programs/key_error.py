#!/usr/bin/env python3
# $ gyre test 1 --time-limit 1
import json
import sys

for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        # Bug: the field is in the body.
        # Repair: reply["echo"] = body["echo"]
        reply["echo"] = request["echo"]
    message = {"src": request["dest"], "dest": request["src"], "body": reply}
    print(json.dumps(message), flush=True)
