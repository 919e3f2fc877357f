#!/usr/bin/env python3
# $ gyre test 3b --time-limit 1
import json, sys

seen, peers = set(), []


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    m = json.loads(line)
    b, more = m["body"], {}
    if b["type"] == "topology":
        peers = b["topology"][m["dest"]]
    elif b["type"] == "read":
        more = {"messages": list(seen)}
    elif b["type"] == "broadcast":
        # Bug (quoted): each value becomes 0.
        value = b.get("mesage", 0)
        if value not in seen:
            seen.add(value)
            for peer in peers:
                send(m["dest"], peer, type="broadcast", message=value)
    if "msg_id" in b:
        send(m["dest"], m["src"], type=b["type"] + "_ok", in_reply_to=b["msg_id"], **more)
