"""A broadcast node whose messages name their lines. Its arguments choose a style or a bug."""
import asyncio
import json
import os
import queue
import sys
import threading
import time

lock = threading.Lock()
outbox = queue.Queue()
jobs = queue.Queue()
values, unacknowledged = [], []


def here():
    return sys._getframe(1).f_lineno


def idle(work=threading.Semaphore(0)): work.acquire()


def print_all():
    while True:
        print(outbox.get(), end="", flush=True)


def send(dest, body):
    line = json.dumps({"src": node_id, "dest": dest, "body": body}) + "\n"
    styles = {"bytes": lambda: sys.stdout.buffer.write(line.encode()), "os": lambda: os.write(1, line.encode()), "queue": lambda: outbox.put(line)}
    with lock:
        styles.get(sys.argv[-1], lambda: print(line[:-1]))()
        sys.stdout.flush()


def reply(request, **fields):
    body = request["body"]
    send(request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})


async def send_later(dest, body):
    send(dest, body)


async def ping():
    await asyncio.gather(send_later(peers[0], {"type": "ping", "line": here()}))
    await asyncio.gather(send_later(peers[0], {"type": "pong", "line": here()}))


def retry():
    """Only this thread runs these lines."""
    while True:
        time.sleep(0.5)
        send(peers[0], {"type": "ping", "line": here()})
        for value in unacknowledged:
            send(peers[0], {"type": "gossip", "message": value})  # never


def work():
    while True:
        request = jobs.get()
        value = request["body"]["message"]
        for peer in peers:
            if value % 2:
                send(peer, {"type": "gossip", "message": value, "line": here()})  # forward
            else:
                send(peer, {"type": "gossip", "message": value, "line": here()})  # forward
        reply(request)


async def await_forever(request): await asyncio.Event().wait()  # task


def read(request):
    if "event" in sys.argv: threading.Event().wait()  # event
    if "task" in sys.argv: asyncio.run(await_forever(request))
    reply(request, messages=values)


def start(function, *args):
    threading.Thread(target=function, args=args).start()


for text in sys.stdin:
    try:
        request = json.loads(text)
    except ValueError:
        continue  # never
    body = request["body"]
    if body["type"] == "init":
        node_id, peers = body["node_id"], body["node_ids"]
        for function in (retry, work, idle, print_all):
            start(function)
        reply(request)
    elif body["type"] == "topology":
        asyncio.run(ping())
        reply(request)
    elif body["type"] == "generate":
        reply(request, id=1)
    elif body["type"] == "broadcast":
        jobs.put(request)
    elif body["type"] == "gossip":
        values.append(body["message"])
    elif body["type"] == "read":
        start(read, request)
values.clear()
