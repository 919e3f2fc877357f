#!/usr/bin/env python3
# $ gyre test 3b --time-limit 2
import json, sys, threading, time

me, peers, values, fresh, output = None, [], set(), [], threading.Lock()


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def remember(value):
    if value in values:
        return False
    values.add(value)
    return True


def flush():
    # Bug (quoted): there is no loop around this.
    time.sleep(0.01)
    while fresh:
        value = fresh.pop()
        for peer in peers:
            send(peer, type="broadcast", batch=[value])


def on_broadcast(source, body):
    if "batch" in body:
        values.update(body["batch"])
        return
    if not remember(body["message"]):
        return
    fresh.append(body["message"])
    send(source, type="broadcast_ok", in_reply_to=body["msg_id"])


threading.Thread(target=flush, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    source, body = message["src"], message["body"]
    if body["type"] == "broadcast":
        on_broadcast(source, body)
        continue
    if body["type"] == "init":
        me = body["node_id"]
        peers = [node for node in body["node_ids"] if node != me]
    fields = {"messages": sorted(values)} if body["type"] == "read" else {}
    send(source, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **fields)
