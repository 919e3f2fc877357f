#!/usr/bin/env python3
# $ gyre test -w callbacks
import itertools, json, sys, time

ids, started = itertools.count(), {}

def send(src, dest, body):
    msg_id = next(ids)
    print(json.dumps({"src": src, "dest": dest, "body": {**body, "msg_id": msg_id}}), flush=True)
    return msg_id

def reap():
    # Bug (not named): the main loop sleeps before each message.
    time.sleep(0.5)
    for key, at in list(started.items()):
        if time.monotonic() - at > 2:
            del started[key]

for line in sys.stdin:
    reap()
    message = json.loads(line)
    me, body, fields = message["dest"], message["body"], {}
    if "in_reply_to" in body:
        started.pop(body["in_reply_to"], None)
        continue
    if body["type"] == "send_fire_forget":
        started[send(me, body["target"], body["payload"])] = time.monotonic()
        fields = {"pending": len(started)}
    elif body["type"] == "pending_count":
        fields = {"count": len(started)}
    send(me, message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})
