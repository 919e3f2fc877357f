#!/usr/bin/env python3
# $ gyre test 1
import json, sys, time

time.sleep(0.1)  # Gyre sends "init" in the meantime.


# Bug (not named): nothing calls this function.
def main():
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        answer = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)
