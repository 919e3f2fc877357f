"""A broadcast node on asyncio that sends each value to each peer until it is acknowledged.

Usage: tasks.py VARIANT
  fixed     gives up an attempt after a second
  tasks     has a task for each attempt, which waits forever
  timers    cancels the timer of an attempt only when its reply comes, and sets it to a year
  logging   logs each failed attempt to a handler that keeps its records
"""
import asyncio
import itertools
import json
import logging.handlers
import sys

VARIANT = sys.argv[1]
YEAR = 365 * 24 * 3600
logging.getLogger().addHandler(logging.handlers.BufferingHandler(10**9) if VARIANT == "logging" else logging.NullHandler())


class Node:
    def __init__(self):
        self.ids = itertools.count(1)
        self.values = set()
        self.replies = {}
        self.tasks = set()

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def start(self, coroutine):
        task = asyncio.create_task(coroutine)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)
        return task

    async def call(self, peer, value):
        loop = asyncio.get_running_loop()
        msg_id = next(self.ids)
        reply = self.replies[msg_id] = loop.create_future()
        timer = loop.call_later(YEAR, print, msg_id) if VARIANT == "timers" else None
        self.send(peer, {"type": "gossip", "message": value, "msg_id": msg_id})
        try:
            await reply
        finally:
            del self.replies[msg_id]
        if timer:
            timer.cancel()

    async def deliver(self, peer, value):
        while True:
            attempt = self.start(self.call(peer, value))
            done, _ = await asyncio.wait([attempt], timeout=1)
            if done:
                return
            logging.warning("%s has not acknowledged %s", peer, value)
            if VARIANT != "tasks":
                attempt.cancel()

    def handle(self, message):
        self.id, body = message["dest"], message["body"]
        if "in_reply_to" in body:
            waiting = self.replies.get(body["in_reply_to"])
            if waiting and not waiting.done():
                waiting.set_result(body)
            return
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if "message" in body:
            self.values.add(body["message"])
        if body["type"] == "init":
            self.peers = [id for id in body["node_ids"] if id != self.id]
        elif body["type"] == "broadcast":
            for peer in self.peers:
                self.start(self.deliver(peer, body["message"]))
        elif body["type"] == "read":
            reply["messages"] = sorted(self.values)
        self.send(message["src"], reply)


async def main():
    node, lines = Node(), asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async for line in lines:
        node.handle(json.loads(line))


asyncio.run(main())
