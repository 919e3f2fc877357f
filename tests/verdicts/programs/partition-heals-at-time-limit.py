#!/usr/bin/env python3
import json, sys, threading, time

waiting, lock, count = {}, threading.Lock(), 0


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def ask(client):
    m = waiting[client]
    send(m["dest"], "n0", {"type": "next", "client": client, "request": m["body"]["msg_id"]})


def retry():
    while True:
        time.sleep(0.1)
        with lock:
            for client in waiting:
                ask(client)


threading.Thread(target=retry, daemon=True).start()
for line in sys.stdin:  # n0 hands out all ids, so the others block while they can't reach it
    m = json.loads(line)
    b, me = m["body"], m["dest"]
    with lock:
        if b["type"] == "init":
            send(me, m["src"], {"type": "init_ok", "in_reply_to": b["msg_id"]})
        elif b["type"] == "generate":
            waiting[m["src"]] = m
            ask(m["src"])
        elif b["type"] == "next":
            count += 1
            send(me, m["src"], {**b, "type": "here", "id": count})
        elif b["client"] in waiting and waiting[b["client"]]["body"]["msg_id"] == b["request"]:
            del waiting[b["client"]]
            send(me, b["client"], {"type": "generate_ok", "in_reply_to": b["request"], "id": b["id"]})
