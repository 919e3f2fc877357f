# Solves challenges 1 and 2. The argument "crash", "wrong" or "leak" adds that fault.
import json
import sys

fault = sys.argv[1] if len(sys.argv) > 1 else None
kept = []  # leaks here


def send(request, body):
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "generate":
        reply["id"] = f"{message['dest']}-{count}"
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
        if fault == "crash":
            json.loads(body["echo"])  # crashes here
        if fault == "wrong":
            send(message, {**reply, "echo": "wrong"})  # is wrong here
            continue
    if fault == "leak":
        kept.append(message)
    send(message, reply)
