"""A log in lin-kv. A send reserves an offset and then writes its message.

A poll skips an offset that is reserved but not yet written, so its client never gets that message.
"""


def install(node, fixed):
    async def read(key, default=None):
        return (await node.call("lin-kv", type="read", key=key)).get("value", default)

    async def update(key, change):
        """Replaces a number atomically, and returns the old one."""
        while True:
            old = await read(key, 0)
            swap = {"from": old, "to": change(old), "create_if_not_exists": True}
            if (await node.call("lin-kv", type="cas", key=key, **swap))["type"] == "cas_ok":
                return old

    async def read_log(log, start):
        messages = []
        for offset in range(start, await read(f"length/{log}", 0)):
            message = await read(f"message/{log}/{offset}")
            if message is not None:
                messages.append([offset, message])
            elif fixed:
                break
        return messages

    @node.handler
    async def send(request):
        log = request["key"]
        offset = await update(f"length/{log}", lambda length: length + 1)
        await node.call("lin-kv", type="write", key=f"message/{log}/{offset}", value=request["msg"])
        return {"offset": offset}

    @node.handler
    async def poll(request):
        starts = request["offsets"].items()
        return {"msgs": {log: await read_log(log, start) for log, start in starts}}

    @node.handler
    async def commit_offsets(request):
        for log, offset in request["offsets"].items():
            await update(f"committed/{log}", lambda old: max(old, offset))

    @node.handler
    async def list_committed_offsets(request):
        return {"offsets": {log: await read(f"committed/{log}", 0) for log in request["keys"]}}
