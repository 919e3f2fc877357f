#!/usr/bin/env python3
# $ gyre test 6c --time-limit 2 --rate 50 --nemesis-interval 0.3
from node import peers, reply, send, serve

data = {}


def on_txn(request, body):
    done, changes = [], {}
    for op, key, value in body["txn"]:
        if op == "w":
            data[key] = value
            changes.setdefault(key, value)
        done.append([op, key, data.get(key)])
    for peer in peers:
        # Bug: the changes have the first write of each key, and not the last.
        send(peer, type="copy", changes=list(changes.items()))
    reply(request, txn=done)


def on_copy(request, body):
    data.update(body["changes"])


serve(globals())
