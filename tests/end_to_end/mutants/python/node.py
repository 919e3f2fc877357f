"""A small node library for asyncio, as learners keep one beside a solution."""

import asyncio
import json
import sys
import traceback


class RPCError(Exception):
    def __init__(self, code, text):
        super().__init__(f"error {code}: {text}")
        self.code = code


class Node:
    def __init__(self):
        self.node_id = None
        self.node_ids = []
        self.handlers = {"init": self._init}
        self.pending = {}
        self.next_id = 0
        self.tasks = set()

    def on(self, kind, handler):
        self.handlers[kind] = handler

    def handler(self, function):
        self.on(function.__name__, function)
        return function

    def send(self, dest, body):
        print(json.dumps({"src": self.node_id, "dest": dest, "body": body}), flush=True)

    def reply(self, request, body):
        self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    async def rpc(self, dest, body):
        self.next_id += 1
        future = asyncio.get_running_loop().create_future()
        self.pending[self.next_id] = future
        self.send(dest, {**body, "msg_id": self.next_id})
        response = await future
        if response["type"] == "error":
            raise RPCError(response["code"], response.get("text"))
        return response

    def run(self):
        asyncio.run(self._serve())

    async def _init(self, request):
        self.node_id = request["body"]["node_id"]
        self.node_ids = request["body"]["node_ids"]
        self.reply(request, {"type": "init_ok"})

    async def _handle(self, request):
        try:
            await self.handlers[request["body"]["type"]](request)
        except Exception as error:  # noqa: BLE001
            traceback.print_exc()
            self.reply(request, {"type": "error", "code": 13, "text": str(error)})

    async def _serve(self):
        reader = asyncio.StreamReader()
        await asyncio.get_running_loop().connect_read_pipe(
            lambda: asyncio.StreamReaderProtocol(reader), sys.stdin
        )
        async for line in reader:
            message = json.loads(line)
            body = message["body"]
            if "in_reply_to" in body:
                self.pending.pop(body["in_reply_to"]).set_result(body)
            else:
                task = asyncio.create_task(self._handle(message))
                self.tasks.add(task)
                task.add_done_callback(self.tasks.discard)
