#!/usr/bin/env python3
# $ gyre test 4 --time-limit 0.8 --rate 20 --seed 3
import json, sys, threading, time

me, peers, total, serial, unconfirmed, output = None, [], 0, 0, {}, threading.Lock()


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def repeat():
    while True:
        time.sleep(1)
        for number, (peer, amount) in list(unconfirmed.items()):
            send(peer, type="share", msg_id=number, amount=amount)


threading.Thread(target=repeat, daemon=True).start()
applied = set()
for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        peers = [node for node in body["node_ids"] if node != me]
        send(source, type="init_ok", in_reply_to=body["msg_id"])
    elif kind == "add":
        total += body["delta"]
        for peer in peers:
            serial += 1
            unconfirmed[serial] = peer, body["delta"]
            send(peer, type="share", msg_id=serial, amount=body["delta"])
        send(source, type="add_ok", in_reply_to=body["msg_id"])
    elif kind == "share":
        # Bug (quoted): two peers use the same numbers.
        if body["msg_id"] not in applied:
            applied.add(body["msg_id"])
            total += body["amount"]
        send(source, type="share_ok", msg_id=body["msg_id"])
    elif kind == "share_ok":
        unconfirmed.pop(body["msg_id"], None)
    elif kind == "read":
        send(source, type="read_ok", in_reply_to=body["msg_id"], value=total)
