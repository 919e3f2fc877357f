"""A broadcast node that never repeats a lost message. Its argument says how it sends one."""
import json
import queue
import sys
import threading
import time

style = sys.argv[-1]
lock = threading.Lock()
values, acks, jobs = [], {}, queue.Queue()


def send(dest, **body):
    with lock:
        print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


def call(value):
    acks[value + 1] = threading.Event()
    send(peer, type="tell", message=value, msg_id=value + 1)
    if style in ("timeout", "inline"):
        acks[value + 1].wait(3600)  # has a limit
    elif style == "sleep":
        time.sleep(3600)
    else:
        acks[value + 1].wait()  # waits


def work():
    value = jobs.get()
    while True:
        send(peer, type="tell", message=value, msg_id=value + 1)
        value = jobs.get()


def read(request):
    while style == "loop": pass  # loops
    send(request["src"], type="read_ok", in_reply_to=request["body"]["msg_id"], messages=values)


threading.Thread(target=work, daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    name, body = request["dest"], request["body"]
    peer = "n1" if name == "n0" else "n0"
    if "message" in body:
        values.append(body["message"])
    if body["type"] == "tell_ok":
        acks.get(body["in_reply_to"], threading.Event()).set()
    elif body["type"] == "read":
        threading.Thread(target=read, args=[request], daemon=True).start()
    else:
        send(request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    if body["type"] == "broadcast" and style == "inline":
        call(body["message"])
    elif body["type"] == "broadcast" and style == "worker":
        jobs.put(body["message"])
    elif body["type"] == "broadcast":
        threading.Thread(target=call, args=[body["message"]], daemon=True).start()
