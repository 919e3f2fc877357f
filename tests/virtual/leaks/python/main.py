"""A broadcast node that sends each value to each peer until it is acknowledged.

Usage: main.py VARIANT
  table     keeps the callback of each lost message
  small     keeps 80 bytes for each message
  waits     has a thread for each message, which waits forever
  files     keeps a file open for each lost message
  reads     keeps each request of a client
  ticks     sends nothing, and keeps a record of each tick
  fixed     removes a callback after a second
  patient   removes a callback after a minute
  threaded  has a thread for each message, which waits for 15 s
  closes    has a file and a buffer for each message, and frees them after 40 s
  once      keeps callbacks, but never sends a message again
  alone     sends nothing
  answered  pings its peers, and keeps the callback of each answered message
  limited   keeps the callbacks of the last 500 lost messages
  recent    keeps the last 1,000 requests
"""
import itertools
import json
import os
import sys
import threading
import time

VARIANT = sys.argv[1]
DEADLINE = {"fixed": 1, "small": 1, "reads": 1, "patient": 60, "threaded": 15, "closes": 40, "answered": 1, "recent": 1}.get(VARIANT)
lock = threading.Lock()
ids = itertools.count(1)
values, unacknowledged, callbacks, records = set(), set(), {}, []
sent = bytearray()


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def gossip(peer, value):
    msg_id = next(ids)
    log = open(os.devnull) if VARIANT in ("files", "closes") else None
    buffer = bytearray(b"x") * (20_000 if VARIANT == "closes" else 0)

    if VARIANT == "small":
        sent.extend(b"x" * 80)

    def callback():
        unacknowledged.discard((peer, value))
        if log:
            log.close()
        buffer.clear()

    if VARIANT in ("waits", "threaded"):
        replied = threading.Event()
        threading.Thread(target=lambda: replied.wait(DEADLINE) and callback(), daemon=True).start()
        callbacks[msg_id] = (time.monotonic(), replied.set)
    else:
        callbacks[msg_id] = (time.monotonic(), callback)
    send(peer, {"type": "gossip", "message": value, "msg_id": msg_id})


def tick():
    while True:
        time.sleep(0.5)
        with lock:
            now = time.monotonic()
            if DEADLINE:
                for msg_id in list(itertools.takewhile(lambda i: callbacks[i][0] + DEADLINE < now, callbacks)):
                    del callbacks[msg_id]
            if VARIANT == "limited":
                for msg_id in list(callbacks)[:-500]:
                    del callbacks[msg_id]
            if VARIANT == "answered" and values:
                unacknowledged.update((peer, 0) for peer in peers)
            if VARIANT == "ticks":
                records.append([now] * 1000)
            for pair in sorted(unacknowledged):
                gossip(*pair)
            if VARIANT == "once":
                unacknowledged.clear()


threading.Thread(target=tick, daemon=True).start()
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    with lock:
        if "in_reply_to" in body:
            if body["in_reply_to"] in callbacks:
                _, callback = callbacks.pop(body["in_reply_to"])
                callback()
                if VARIANT == "answered":
                    records.append(callback)
            continue
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if "message" in body:
            values.add(body["message"])
        if body["type"] == "init":
            peers = [] if VARIANT in ("ticks", "alone") else [id for id in body["node_ids"] if id != me]
        elif body["type"] == "broadcast":
            unacknowledged.update((peer, body["message"]) for peer in peers)
        elif body["type"] == "read":
            reply["messages"] = sorted(values)
        if VARIANT in ("reads", "recent"):
            records.append((message, reply))
        if VARIANT == "recent":
            del records[:-1000]
        send(message["src"], reply)
