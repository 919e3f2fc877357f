#!/usr/bin/env python3
# $ gyre test 4 --time-limit 4 --rate 20
import json, sys, threading, time

me, peers, total, serial, unconfirmed, output = None, [], 0, 0, {}, threading.Lock()


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def repeat():
    while True:
        time.sleep(1)
        for (peer, number), amount in list(unconfirmed.items()):
            # Bug (quoted): every third share is never repeated.
            if number % 3 != 2:
                send(peer, type="share", number=number, amount=amount)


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
        if serial == 0:  # An earlier timer would depend on how long Python takes to start.
            threading.Thread(target=repeat, daemon=True).start()
        total += body["delta"]
        for peer in peers:
            unconfirmed[peer, serial] = body["delta"]
            send(peer, type="share", number=serial, amount=body["delta"])
        serial += 1
        send(source, type="add_ok", in_reply_to=body["msg_id"])
    elif kind == "share":
        if (source, body["number"]) not in applied:
            applied.add((source, body["number"]))
            total += body["amount"]
        send(source, type="share_ok", number=body["number"])
    elif kind == "share_ok":
        unconfirmed.pop((source, body["number"]), None)
    elif kind == "read":
        send(source, type="read_ok", in_reply_to=body["msg_id"], value=total)
