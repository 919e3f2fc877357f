#!/usr/bin/env python3
# $ gyre test 4 --node-count 2
import json, sys, threading, time

from node import reply, send
import node


def gossip():
    while True:
        time.sleep(0.1)
        for peer in node.peers:
            send(peer, type="gossip", counts={})


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        node.name, node.peers = body["node_id"], body["node_ids"]
        # Bug: this calls the function, which never returns.
        threading.Thread(target=gossip(), daemon=True).start()
        reply(request)
