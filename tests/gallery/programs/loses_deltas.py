#!/usr/bin/env python3
# $ gyre test 4 --time-limit 2 --rate 20
from node import peers, reply, send, serve

own, others = 0, 0


def on_add(request, body):
    global own
    own += body["delta"]
    for peer in peers:
        # Bug: a lost delta is never sent again.
        send(peer, type="bump", delta=body["delta"])
    reply(request)


def on_bump(request, body):
    global others
    others += body["delta"]


def on_read(request, body):
    reply(request, value=own + others)


serve(globals())
