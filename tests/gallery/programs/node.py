"""The small library that the gallery's nodes in Python share."""

import json
import sys

name, peers = None, []
backlog, last_id = [], 0


def send(dest, **body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    fields = {"type": body["type"] + "_ok", **fields}
    send(request["src"], in_reply_to=body["msg_id"], **fields)


def receive():
    return json.loads(sys.stdin.readline() or sys.exit())


def call(service, **body):
    """Returns a service's reply. Other messages wait until then."""
    global last_id
    last_id += 1
    send(service, msg_id=last_id, **body)
    while (message := receive())["src"] != service:
        backlog.append(message)
    return message["body"]


def serve(handlers):
    """Passes each message to the function `on_TYPE`."""
    global name
    while True:
        request = backlog.pop(0) if backlog else receive()
        body = request["body"]
        if body["type"] == "init":
            name = body["node_id"]
            peers.extend(one for one in body["node_ids"] if one != name)
            reply(request)
        else:
            handlers["on_" + body["type"]](request, body)
