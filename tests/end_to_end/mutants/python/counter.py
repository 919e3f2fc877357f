"""Challenge 4: each node has its own key in seq-kv, and a read adds them up."""

import asyncio
import uuid

from node import Node, RPCError

KEY_DOES_NOT_EXIST = 20

node = Node()
lock = asyncio.Lock()


async def get_count(node_id):
    try:
        response = await node.rpc("seq-kv", {"type": "read", "key": node_id})
    except RPCError as error:
        if error.code == KEY_DOES_NOT_EXIST:
            return 0
        raise

    return response["value"]


async def put(key, value):
    await node.rpc("seq-kv", {"type": "write", "key": key, "value": value})


@node.handler
async def add(msg):
    delta = msg["body"]["delta"]

    if delta > 0:
        # Only this node writes its key, so a local lock is enough
        async with lock:
            count = await get_count(node.node_id)
            await put(node.node_id, count + delta)

    node.reply(msg, {"type": "add_ok"})


@node.handler
async def read(msg):
    # seq-kv may serve old values, unless we write something new first
    await put("sync", str(uuid.uuid4()))

    total = 0
    for node_id in node.node_ids:
        total += await get_count(node_id)

    node.reply(msg, {"type": "read_ok", "value": total})


node.run()
