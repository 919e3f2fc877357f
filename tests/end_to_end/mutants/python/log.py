"""Challenge 5b: each log is a list in lin-kv."""

from node import Node, RPCError

POLL_LIMIT = 20


class Kafka:
    def __init__(self, node):
        self.node = node

    async def kv_read(self, key, default):
        try:
            response = await self.node.rpc("lin-kv", {"type": "read", "key": key})
            return response["value"]
        except RPCError as error:
            if error.code != 20:
                raise
            return default

    async def kv_cas(self, key, old, new):
        body = {
            "type": "cas",
            "key": key,
            "from": old,
            "to": new,
            "create_if_not_exists": True,
        }
        try:
            await self.node.rpc("lin-kv", body)
        except RPCError:
            return False
        return True

    async def append(self, key, value):
        # Try again if another node got there first
        while True:
            log = await self.kv_read(f"log-{key}", [])
            updated = list(log)
            updated.append(value)

            if await self.kv_cas(f"log-{key}", log, updated):
                return len(updated) - 1

    async def entries(self, key, start):
        log = await self.kv_read(f"log-{key}", [])

        result = []
        for offset, value in enumerate(log):
            if offset >= start and len(result) < POLL_LIMIT:
                result.append([offset, value])
        return result

    async def commit(self, key, offset):
        while True:
            current = await self.kv_read(f"commit-{key}", -1)
            if current >= offset:
                break
            if await self.kv_cas(f"commit-{key}", current, offset):
                break

    async def handle_send(self, msg):
        body = msg["body"]
        offset = await self.append(body["key"], body["msg"])
        self.node.reply(msg, {"type": "send_ok", "offset": offset})

    async def handle_poll(self, msg):
        msgs = {}
        for key, start in msg["body"]["offsets"].items():
            msgs[key] = await self.entries(key, start)

        self.node.reply(msg, {"type": "poll_ok", "msgs": msgs})

    async def handle_commit(self, msg):
        for key, offset in msg["body"]["offsets"].items():
            await self.commit(key, offset)

        self.node.reply(msg, {"type": "commit_offsets_ok"})

    async def handle_list(self, msg):
        offsets = {}
        for key in msg["body"]["keys"]:
            offset = await self.kv_read(f"commit-{key}", None)
            if offset is not None:
                offsets[key] = offset

        self.node.reply(msg, {"type": "list_committed_offsets_ok", "offsets": offsets})


def main():
    node = Node()
    kafka = Kafka(node)

    node.on("send", kafka.handle_send)
    node.on("poll", kafka.handle_poll)
    node.on("commit_offsets", kafka.handle_commit)
    node.on("list_committed_offsets", kafka.handle_list)
    node.run()


if __name__ == "__main__":
    main()
