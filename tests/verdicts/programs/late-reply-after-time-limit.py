#!/usr/bin/env python3
import json, sys, threading, time

lock, me, neighbours, seen, missing, clients = threading.Lock(), None, [], set(), set(), {}


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def retry():
    while True:
        time.sleep(0.5)
        with lock:
            for peer, value in missing:
                send(peer, type="copy", value=value)


def learn(value, src):
    if value not in seen:
        seen.add(value)
        for peer in set(neighbours) - {src}:
            missing.add((peer, value))
            send(peer, type="copy", value=value)


threading.Thread(target=retry, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    src, body, me = message["src"], message["body"], message["dest"]
    with lock:
        if body["type"] == "topology":
            neighbours = body["topology"][me]
        if body["type"] == "broadcast":
            clients[body["message"]] = (src, body["msg_id"])
            learn(body["message"], src)
        elif body["type"] == "copy":
            send(src, type="copied", value=body["value"])
            learn(body["value"], src)
        elif body["type"] == "copied":
            missing.discard((src, body["value"]))
            if body["value"] in clients:
                client, msg_id = clients.pop(body["value"])
                send(client, type="broadcast_ok", in_reply_to=msg_id)
        elif body["type"] == "read":
            send(src, type="read_ok", in_reply_to=body["msg_id"], messages=sorted(seen))
        else:
            send(src, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
