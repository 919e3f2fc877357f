"""An echo node with a wrong reply. It logs its starts, and its argument says what it does in a repeat."""
import json
import os
import sys
import time

with open(os.path.join(os.path.dirname(__file__), "starts"), "a") as starts:
    is_repeat = starts.tell() > 0
    starts.write("x")
mode = sys.argv[-1] if is_repeat or sys.argv[-1] == "correct" else "wrong"


def send(src, dest, **body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request["dest"], request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **fields)


for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        reply(request)
    elif request["body"]["type"] != "echo":
        continue
    elif mode in ("correct", "passes"):
        reply(request, echo=request["body"]["echo"])
    elif mode == "crashes":
        sys.exit(1)
    else:
        while mode == "dawdles":
            time.sleep(1e-6)
        send(request["dest"], "lin-kv", type="read", msg_id=2, key="last")  # read
        send(request["dest"], "lin-kv", type="write", msg_id=1, key="last", value=1)  # write
        reply(request, echo="other" if mode == "differs" else "wrong")  # reply
