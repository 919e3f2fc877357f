#!/usr/bin/env python3
# $ gyre test 3a
import json, sys

for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    # Bug (quoted): "read" is missing.
    if b["type"] in ("init", "topology", "broadcast"):
        body = {"type": b["type"] + "_ok", "in_reply_to": b["msg_id"]}
        print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
