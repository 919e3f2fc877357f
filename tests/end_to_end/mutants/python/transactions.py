"""Challenge 6c: a flat script, in which the last writer wins."""

import json
import sys

node_id = None
peers = []
store = {}
versions = {}
clock = 0

for line in sys.stdin:
    msg = json.loads(line)
    body = msg["body"]
    response = None
    outbox = []

    if body["type"] == "init":
        node_id = body["node_id"]
        peers = [other for other in body["node_ids"] if other != node_id]
        response = {"type": "init_ok"}

    elif body["type"] == "txn":
        clock += 1
        result = []
        writes = {}

        for op in body["txn"]:
            key = op[1]
            if op[0] == "r":
                result.append(["r", key, store.get(key)])
            else:
                store[key] = op[2]
                versions[key] = [clock, node_id]
                writes[key] = op[2]
                result.append(op)

        # Peers only get the final value of each key
        if len(writes) > 0:
            update = {"type": "sync", "clock": clock, "writes": list(writes.items())}
            for peer in peers:
                outbox.append((peer, update))

        response = {"type": "txn_ok", "txn": result}

    elif body["type"] == "sync":
        clock = max(clock, body["clock"])
        version = [body["clock"], msg["src"]]

        for key, value in body["writes"]:
            if key not in versions or version > versions[key]:
                store[key] = value
                versions[key] = version

    if response is not None:
        response["in_reply_to"] = body["msg_id"]
        outbox.append((msg["src"], response))

    for dest, payload in outbox:
        print(json.dumps({"src": node_id, "dest": dest, "body": payload}), flush=True)
