"""A broadcast node that keeps each reply that comes after its timeout."""

import itertools
import json
import sys
import threading
import time

changed = threading.Condition()
seen, replies, numbers = set(), {}, itertools.count(1)


def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def call(dest, **body):
    with changed:
        number = next(numbers)
        send(dest, msg_id=number, **body)
        changed.wait_for(lambda: number in replies, timeout=0.25)
        return replies.pop(number, None)


def share(peer):
    while True:
        time.sleep(0.5)
        call(peer, type="share", values=list(seen))


for line in sys.stdin:
    message = json.loads(line)
    body, reply = message["body"], {}
    with changed:
        if "in_reply_to" in body:
            replies[body["in_reply_to"]] = body  # also if nobody waits any more
            changed.notify_all()
            continue
        if body["type"] == "init":
            me = body["node_id"]
            for peer in set(body["node_ids"]) - {me}:
                threading.Thread(target=share, args=[peer], daemon=True).start()
        elif body["type"] == "broadcast":
            seen.add(body["message"])
        elif body["type"] == "share":
            seen.update(body["values"])
        elif body["type"] == "read":
            reply["messages"] = list(seen)
        send(
            message["src"],
            type=body["type"] + "_ok",
            in_reply_to=body["msg_id"],
            **reply,
        )
