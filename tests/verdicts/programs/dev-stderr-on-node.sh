#!/bin/sh
set -e
echo starting > /dev/stderr
exec python3 -c '
import json, sys
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    body = {"type": b["type"] + "_ok", "in_reply_to": b["msg_id"]}
    if "echo" in b:
        body["echo"] = b["echo"]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
'
