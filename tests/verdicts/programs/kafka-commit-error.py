#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request["dest"], request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})


logs, committed, commits = {}, {}, 0
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "send":
        log = logs.setdefault(body["key"], [])
        log.append([len(log), body["msg"]])
        reply(request, offset=log[-1][0])
    elif body["type"] == "poll":
        msgs = {k: [m for m in logs.get(k, []) if m[0] >= start] for k, start in body["offsets"].items()}
        reply(request, msgs={k: found for k, found in msgs.items() if found})
    elif body["type"] == "commit_offsets":
        commits += 1
        if commits % 5 == 0:
            reply(request, type="error", code=22, text="cas failed")
            continue
        committed.update(body["offsets"])
        reply(request)
    elif body["type"] == "list_committed_offsets":
        reply(request, offsets={k: committed[k] for k in body["keys"] if k in committed})
    else:
        reply(request)
