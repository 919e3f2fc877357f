#!/usr/bin/env python3
"""A correct solution. Each seat has a home node, which alone decides about it."""

import asyncio

from node import PRECONDITION_FAILED, TIMEOUT, Body, Node, error

node = Node()
owners: dict[int, int] = {}


async def handle(request: Body) -> Body:
    seat = request["seat"]
    home = node.node_ids[seat % len(node.node_ids)]
    if home != node.id:
        try:
            return await node.call(home, request)
        except TimeoutError:
            # The home node may have sold the seat, so the outcome is unknown.
            return error(TIMEOUT, f"{home} has not replied")
    if request["type"] == "owner":
        return {"type": "owner_ok", "customer": owners.get(seat, 0)}
    if seat in owners:
        return error(PRECONDITION_FAILED, "the seat is sold")
    owners[seat] = request["customer"]
    return {"type": "book_ok"}


asyncio.run(node.run({"book": handle, "owner": handle}))
