#!/usr/bin/env python3
# $ gyre test -w txn-list-append --node-count 2 --time-limit 10
from node import call, reply, serve


def on_txn(request, body):
    root = call("lin-kv", type="read", key="root").get("value")
    # Bug: lww-kv may not have the key yet, which counts as an empty database.
    lists = call("lww-kv", type="read", key=root).get("value", {}) if root else {}
    for step in body["txn"]:
        if step[0] == "r":
            step[2] = lists.get(str(step[1]))
        else:
            lists[str(step[1])] = lists.get(str(step[1]), []) + [step[2]]
    name = f"{request['src']}-{body['msg_id']}"
    call("lww-kv", type="write", key=name, value=lists)
    change = {"from": root, "to": name, "create_if_not_exists": True}
    if call("lin-kv", type="cas", key="root", **change)["type"] == "error":
        reply(request, type="error", code=30)
    else:
        reply(request, txn=body["txn"])


serve(globals())
