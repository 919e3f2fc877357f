"""Solves the callback exercise with asyncio, and a heap of deadlines."""

import asyncio
import heapq
import itertools
import json
import sys
import time

ids = itertools.count()
callbacks = {}
deadlines = []


def send(src, dest, body):
    body = {**body, "msg_id": next(ids)}
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
    return body["msg_id"]


async def reaper():
    while True:
        await asyncio.sleep(0.5)
        reaped = 0
        while deadlines and deadlines[0][0] <= time.monotonic():
            _, msg_id = heapq.heappop(deadlines)
            if msg_id in callbacks:
                callback = callbacks.pop(msg_id)
                callback(TimeoutError())
                reaped += 1
        if reaped:
            print("reaped", reaped, file=sys.stderr)


def handle(me, client, body):
    if "in_reply_to" in body:
        if body["in_reply_to"] in callbacks:
            callbacks.pop(body["in_reply_to"])(body)
        return
    reply = {"type": f"{body['type']}_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "send_fire_forget":
        msg_id = send(me, body["target"], body["payload"])
        callbacks[msg_id] = lambda outcome: None
        heapq.heappush(deadlines, (time.monotonic() + 2.0, msg_id))
        reply["pending"] = len(callbacks)
    elif body["type"] == "pending_count":
        reply["count"] = len(callbacks)
    send(me, client, reply)


async def main():
    loop = asyncio.get_running_loop()
    _task = loop.create_task(reaper())
    while line := await loop.run_in_executor(None, sys.stdin.readline):
        message = json.loads(line)
        handle(message["dest"], message["src"], message["body"])


asyncio.run(main())
