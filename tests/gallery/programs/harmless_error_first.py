#!/usr/bin/env python3
# $ gyre sim 3a --shrink-seconds 0
import json, sys, threading, time

values = []

def print_statistics():
    print("average:", sum(values) / len(values[99:]), file=sys.stderr)  # A harmless error

def keep_alive():
    while True:
        time.sleep(60)

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "init":
        statistics = threading.Thread(target=print_statistics)
        statistics.start()
        statistics.join()
        threading.Thread(target=keep_alive).start()
    elif body["type"] == "broadcast":
        values.append(body["message"])
    elif body["type"] == "read" and len(values) > 2:
        # Bug: a read has no such field. This ends only the main thread.
        reply["messages"] = values[body["since"]:]
    elif body["type"] == "read":
        reply["messages"] = values
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
