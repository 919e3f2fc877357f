#!/usr/bin/env python3
import json, sys


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request["dest"], request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})


for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    if request["body"]["type"] == "init":
        reply(request)
        reply(request)
    else:
        reply(request, id=f"{request['dest']}-{count}")
