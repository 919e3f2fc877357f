#!/usr/bin/env python3
# $ gyre test 3b --node-count 3 --time-limit 2 --rate 20 --latency 100
import node

seen = set()


def on_topology(request, body):
    node.reply(request)


def on_broadcast(request, body):
    seen.add(body["message"])
    for peer in node.peers:
        node.send(peer, type="copy", msg_id=1 + body["message"], message=body["message"])
        # Bug: a peer that waits in the same way gets no reply.
        while (message := node.receive())["body"]["type"] != "copy_ok":
            node.backlog.append(message)
    node.reply(request)


def on_copy(request, body):
    seen.add(body["message"])
    node.reply(request)


def on_read(request, body):
    node.reply(request, messages=sorted(seen))


node.serve(globals())
