#!/usr/bin/env python3
import json, sys

for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    body = {"type": b["type"] + "_ok", "in_reply_to": b["msg_id"]}
    if "echo" in b:
        body["echo"] = b["echo"]
    out = {"src": m["dest"], "dest": m["src"], "body": body}
    if "echo" in b and b["msg_id"] % 3 == 0:
        out["body"] = {"type": "error", "in_reply_to": b["msg_id"], "code": 12, "text": "no"}
    print(json.dumps(out), flush=True)
