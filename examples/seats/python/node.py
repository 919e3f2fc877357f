"""Speaks Maelstrom's protocol: one JSON message per line, on stdin and stdout."""

import asyncio
import itertools
import json
import sys
from collections.abc import Awaitable, Callable
from typing import Any

type Body = dict[str, Any]
type Handler = Callable[[Body], Awaitable[Body]]

TIMEOUT = 0
PRECONDITION_FAILED = 22


def error(code: int, text: str) -> Body:
    """Return the body of an error reply."""
    return {"type": "error", "code": code, "text": text}


class Node:
    """A node that handles each request in a task of its own."""

    def __init__(self) -> None:
        self.id = ""
        self.node_ids: list[str] = []
        self._message_ids = itertools.count(1)
        self._pending: dict[int, asyncio.Future[Body]] = {}

    async def call(self, dest: str, request: Body) -> Body:
        """Send a request, and return its reply. Raise TimeoutError after a second."""
        msg_id = next(self._message_ids)
        self._pending[msg_id] = asyncio.get_running_loop().create_future()
        self._send(dest, request | {"msg_id": msg_id})
        try:
            return await asyncio.wait_for(self._pending[msg_id], timeout=1)
        finally:
            del self._pending[msg_id]

    async def run(self, handlers: dict[str, Handler]) -> None:
        """Handle messages until stdin ends."""
        handlers = handlers | {"init": self._initialize}
        lines = asyncio.StreamReader()
        await asyncio.get_running_loop().connect_read_pipe(
            lambda: asyncio.StreamReaderProtocol(lines), sys.stdin
        )
        async with asyncio.TaskGroup() as tasks:
            async for line in lines:
                message = json.loads(line)
                body = message["body"]
                if "in_reply_to" in body:
                    self._settle(body)
                else:
                    tasks.create_task(self._answer(message, handlers[body["type"]]))

    async def _initialize(self, request: Body) -> Body:
        self.id = request["node_id"]
        self.node_ids = request["node_ids"]
        return {"type": "init_ok"}

    def _settle(self, reply: Body) -> None:
        future = self._pending.get(reply["in_reply_to"])
        if future and not future.done():
            future.set_result(reply)

    async def _answer(self, message: dict[str, Any], handler: Handler) -> None:
        reply = await handler(message["body"])
        self._send(message["src"], reply | {"in_reply_to": message["body"]["msg_id"]})

    def _send(self, dest: str, body: Body) -> None:
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)
