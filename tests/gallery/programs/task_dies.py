#!/usr/bin/env python3
# $ gyre test 3b --node-count 2 --time-limit 1 --recovery-time 2
import asyncio
import json
import sys

import node

seen = set()


async def gossip():
    while True:
        await asyncio.sleep(0.2)
        for peer in node.peers:
            # Bug: JSON has no sets.
            # Repair: node.send(peer, type="gossip", values=list(seen))
            node.send(peer, type="gossip", values=seen)


async def main():
    reader = asyncio.StreamReader()
    protocol = asyncio.StreamReaderProtocol(reader)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
    tasks = []
    while line := await reader.readline():
        request = json.loads(line)
        body = request["body"]
        seen.update(body.get("values", []))
        if body["type"] == "init":
            node.name = body["node_id"]
            node.peers = [one for one in body["node_ids"] if one != node.name]
            tasks.append(asyncio.create_task(gossip()))
        if body["type"] == "broadcast":
            seen.add(body["message"])
        if body["type"] == "read":
            node.reply(request, messages=sorted(seen))
        elif body["type"] != "gossip":
            node.reply(request)


asyncio.run(main())
