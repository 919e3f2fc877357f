"""A counter that resends additions. A peer adds one again if its acknowledgement was lost."""
import itertools


def install(node, fixed):
    total = 0
    numbers = itertools.count()
    applied = set()

    @node.handler
    async def add(request):
        nonlocal total
        total += request["delta"]
        addition = f"{node.id}-{next(numbers)}"
        for peer in node.peers:
            node.spawn(node.deliver(peer, type="replicate", id=addition, delta=request["delta"]))

    @node.handler
    async def replicate(request):
        nonlocal total
        if fixed:
            if request["id"] in applied:
                return
            applied.add(request["id"])
        total += request["delta"]

    @node.handler
    async def read(request):
        return {"value": total}
