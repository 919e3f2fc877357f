"""A counter whose nodes send each other their totals. A resent old total replaces a newer one."""
from collections import Counter


def install(node, fixed):
    totals = Counter()

    @node.handler
    async def add(request):
        totals[node.id] += request["delta"]
        for peer in node.peers:
            node.spawn(node.deliver(peer, type="replicate", owner=node.id, total=totals[node.id]))

    @node.handler
    async def replicate(request):
        owner, total = request["owner"], request["total"]
        totals[owner] = max(totals[owner], total) if fixed else total

    @node.handler
    async def read(request):
        return {"value": sum(totals.values())}
