#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(m, **fields):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"].get("msg_id")}
    send(m["dest"], m["src"], {**body, **fields})


logs, committed, offsets = {}, {}, {}
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    if b["type"] == "send":
        log = logs.setdefault(b["key"], [])
        if b["msg"] not in offsets:  # takes it for a retry, whatever its key
            offsets[b["msg"]] = len(log)
            log.append(b["msg"])
        reply(m, offset=offsets[b["msg"]])
    elif b["type"] == "poll":
        reply(m, msgs={k: list(enumerate(logs.get(k, [])))[o:] for k, o in b["offsets"].items()})
    elif b["type"] == "list_committed_offsets":
        reply(m, offsets={k: committed[k] for k in b["keys"] if k in committed})
    else:
        committed.update(b.get("offsets", {}))
        reply(m)
