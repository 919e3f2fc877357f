"""Solves the callback exercise with a timer for each RPC."""

import itertools
import json
import sys
import threading

ids = itertools.count()
pending = {}
lock = threading.Lock()


def send(request, dest, **body):
    body["msg_id"] = next(ids)
    print(json.dumps({"src": request["dest"], "dest": dest, "body": body}))
    sys.stdout.flush()
    return body["msg_id"]


def reply(request, **body):
    send(request, request["src"], **body, in_reply_to=request["body"]["msg_id"])


def settle(msg_id, outcome):
    with lock:
        if msg_id not in pending:
            return False
        callback, timer = pending[msg_id]
        del pending[msg_id]
    timer.cancel()
    callback(outcome)
    return True


def expire(msg_id):
    if settle(msg_id, TimeoutError()):
        print("reaped 1", file=sys.stderr)


def register(msg_id, callback):
    timer = threading.Timer(2.0, expire, [msg_id])
    pending[msg_id] = (callback, timer)
    timer.start()


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        reply(request, type="init_ok")
    elif body["type"] == "pending_count":
        reply(request, type="pending_count_ok", count=len(pending))
    elif body["type"] == "send_fire_forget":
        register(send(request, body["target"], **body["payload"]), lambda outcome: None)
        reply(request, type="send_fire_forget_ok", pending=len(pending))
    else:
        settle(body["in_reply_to"], body)
