#!/usr/bin/env python3
# $ gyre test 4 --time-limit 3 --rate 20
import threading, time

import node
from node import peers, reply, send, serve

counts, lock = {}, threading.Lock()


def gossip():
    while True:
        time.sleep(0.5)
        with lock:
            for peer in peers:
                send(peer, type="gossip", counts=counts)


def on_add(request, body):
    with lock:
        counts[node.name] = counts.get(node.name, 0) + body["delta"]
        reply(request)


def on_read(request, body):
    with lock:
        reply(request, value=sum(counts.values()))


def on_gossip(request, body):
    with lock:
        # Bug (quoted): a peer's copy of a count may be older.
        counts.update(body["counts"])


threading.Thread(target=gossip, daemon=True).start()
serve(globals())
