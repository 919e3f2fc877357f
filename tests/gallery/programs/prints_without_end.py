#!/usr/bin/env python3
# $ gyre test 1 --time-limit 1
import json
import sys

for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    while body["type"] == "echo":
        # Bug: progress goes to stdout, and the loop never ends.
        print("working", flush=True)
    message = {"src": request["dest"], "dest": request["src"], "body": reply}
    print(json.dumps(message), flush=True)
