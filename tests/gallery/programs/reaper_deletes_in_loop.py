#!/usr/bin/env python3
# $ gyre test -w callbacks
import itertools, json, sys, threading, time

ids, started = itertools.count(), {}

def send(src, dest, body):
    msg_id = next(ids)
    print(json.dumps({"src": src, "dest": dest, "body": {**body, "msg_id": msg_id}}), flush=True)
    return msg_id

def reaper():
    while True:
        time.sleep(0.45)
        now = time.time()
        # Bug: the loop deletes from the dictionary that it goes over.
        # Repair: for key, at in list(started.items()):
        for key, at in started.items():
            if now - at > 2:
                del started[key]

for line in sys.stdin:
    message = json.loads(line)
    me, body, fields = message["dest"], message["body"], {}
    if "in_reply_to" in body:
        started.pop(body["in_reply_to"], None)
        continue
    if body["type"] == "init":
        threading.Thread(target=reaper, daemon=True).start()
    elif body["type"] == "send_fire_forget":
        started[send(me, body["target"], body["payload"])] = time.time()
        fields = {"pending": len(started)}
    elif body["type"] == "pending_count":
        fields = {"count": len(started)}
    send(me, message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})
