#!/usr/bin/env python3
"""A faulty solution. If the home node doesn't reply, another node sells the seat."""

import asyncio

from node import PRECONDITION_FAILED, TIMEOUT, Body, Node, error

node = Node()
owners: dict[int, int] = {}


def home_of(seat: int) -> str:
    return node.node_ids[seat % len(node.node_ids)]


def sell(seat: int, customer: int) -> Body:
    if seat in owners:
        return error(PRECONDITION_FAILED, "the seat is sold")
    owners[seat] = customer
    return {"type": "book_ok"}


async def book(request: Body) -> Body:
    seat = request["seat"]
    if home_of(seat) == node.id:
        return sell(seat, request["customer"])
    try:
        return await node.call(home_of(seat), request)
    except TimeoutError:
        return sell(seat, request["customer"])


async def owner(request: Body) -> Body:
    seat = request["seat"]
    if home_of(seat) == node.id:
        return {"type": "owner_ok", "customer": owners.get(seat, 0)}
    try:
        return await node.call(home_of(seat), request)
    except TimeoutError:
        return error(TIMEOUT, f"{home_of(seat)} has not replied")


asyncio.run(node.run({"book": book, "owner": owner}))
