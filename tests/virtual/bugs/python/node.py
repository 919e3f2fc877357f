"""A node that handles each request in a task of its own."""
import asyncio
import itertools
import json
import sys

RETRY_SECONDS = 1


class Node:
    def __init__(self):
        self.id = None
        self.peers = []
        self._handlers = {"init": self._init, "topology": self._ignore}
        self._ids = itertools.count(1)
        self._pending = {}
        self._tasks = set()

    def handler(self, function):
        """Registers a function for the requests of its name. It returns the fields of its reply."""
        self._handlers[function.__name__] = function

    def spawn(self, coroutine):
        """Runs a coroutine in the background."""
        task = asyncio.create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.remove)
        return task

    async def call(self, dest, timeout=None, **request):
        """Sends a request and returns the reply, or None after a timeout."""
        msg_id = next(self._ids)
        reply = self._pending[msg_id] = asyncio.Future()
        self._send(dest, {**request, "msg_id": msg_id})
        await asyncio.wait([reply], timeout=timeout)
        self._pending.pop(msg_id, None)
        return reply.result() if reply.done() else None

    async def deliver(self, dest, **request):
        """Sends a request again and again, until a reply arrives."""
        while await self.call(dest, RETRY_SECONDS, **request) is None:
            pass

    async def run(self):
        """Handles messages until stdin ends."""
        lines = asyncio.StreamReader()
        protocol = asyncio.StreamReaderProtocol(lines)
        await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
        async for line in lines:
            message = json.loads(line)
            body = message["body"]
            if "in_reply_to" not in body:
                self.spawn(self._answer(message["src"], body))
            elif body["in_reply_to"] in self._pending:
                self._pending.pop(body["in_reply_to"]).set_result(body)

    async def _answer(self, src, request):
        kind = request["type"]
        fields = await self._handlers[kind](request) or {}
        self._send(src, {**fields, "type": kind + "_ok", "in_reply_to": request["msg_id"]})

    async def _init(self, request):
        self.id = request["node_id"]
        self.peers = [other for other in request["node_ids"] if other != self.id]

    async def _ignore(self, request):
        pass

    def _send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)
