#!/usr/bin/env python3
# $ gyre test 1
import json
import sys
import threading

lock = threading.Lock()


def reply(request, body):
    body["in_reply_to"] = request["body"]["msg_id"]
    message = {"src": request["dest"], "dest": request["src"], "body": body}
    with lock:
        print(json.dumps(message), flush=True)


def echo(request):
    # Bug: `reply` takes this lock, too.
    # Repair: if True:
    with lock:
        reply(request, {"type": "echo_ok", "echo": request["body"]["echo"]})


for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        reply(request, {"type": "init_ok"})
    else:
        echo(request)
