#!/usr/bin/env python3
# $ gyre test 3b --time-limit 5
import json, queue, sys, threading, time

me, peers, values, outbox, output = None, [], set(), queue.Queue(), threading.Lock()


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def drain():
    while True:
        peer, value = outbox.get()
        send(peer, type="copy", value=value)
        # Bug (quoted): values come faster than this.
        time.sleep(2)


threading.Thread(target=drain, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    source, body, fields = message["src"], message["body"], {}
    if body["type"] == "copy":
        values.add(body["value"])
        continue
    if body["type"] == "init":
        me = body["node_id"]
        peers = [node for node in body["node_ids"] if node != me]
    elif body["type"] == "broadcast":
        values.add(body["message"])
        for peer in peers:
            outbox.put((peer, body["message"]))
    elif body["type"] == "read":
        fields = {"messages": sorted(values)}
    send(source, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **fields)
