#!/usr/bin/env python3
# The code for counters and transactions never runs, but has no part in the failure.
# $ gyre test 3c --node-count 3 --time-limit 4 --nemesis-interval 2
import threading
import time

from node import peers, reply, send, serve

values, registers, unsent, total = set(), {}, [], 0
has_topology = False


def on_topology(request, body):
    global has_topology
    has_topology = True
    reply(request)


def on_broadcast(request, body):
    values.add(body["message"])
    for peer in peers:
        # Bug: a lost message is never sent again.
        send(peer, type="gossip", message=body["message"])
    reply(request)


def on_gossip(request, body):
    values.add(body["message"])


def on_add(request, body):
    global total
    total += body["delta"]
    reply(request)


def on_read(request, body):
    if has_topology:
        reply(request, messages=list(values))
    else:
        reply(request, value=total)


def on_txn(request, body):
    for step in body["txn"]:
        if step[0] == "w":
            registers[step[1]] = step[2]
            unsent.append(step[1:])
        step[2] = registers.get(step[1])
    reply(request, txn=body["txn"])


def on_replicate(request, body):
    registers.update([body["pair"]])


def replicate_registers():
    while True:
        time.sleep(0.5)
        while unsent:
            pair = unsent.pop(0)
            for peer in peers:
                send(peer, type="replicate", pair=pair)


threading.Thread(target=replicate_registers, daemon=True).start()
serve(globals())
