#!/usr/bin/env python3
# $ gyre test 3b --node-count 3 --latency 1
from node import peers, reply, send, serve

seen = set()


def is_new(value):
    if value in seen:
        # Bug (quoted): only known values are added.
        seen.add(value)
        return False
    return True


def on_topology(request, body):
    reply(request)


def on_broadcast(request, body):
    on_gossip(request, body)
    reply(request)


def on_gossip(request, body):
    if is_new(body["message"]):
        for peer in peers:
            send(peer, type="gossip", message=body["message"])


def on_read(request, body):
    reply(request, messages=list(seen))


serve(globals())
