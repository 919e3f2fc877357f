"""A broadcast node that replies once all peers have the message.

After a long partition the client is gone, and Maelstrom ignores the node from that reply on.
"""


def install(node, fixed):
    messages = set()

    @node.handler
    async def broadcast(request):
        message = request["message"]
        messages.add(message)
        deliveries = [
            node.spawn(node.deliver(peer, type="gossip", message=message)) for peer in node.peers
        ]
        if not fixed:
            for delivery in deliveries:
                await delivery

    @node.handler
    async def gossip(request):
        messages.add(request["message"])

    @node.handler
    async def read(request):
        return {"messages": sorted(messages)}
