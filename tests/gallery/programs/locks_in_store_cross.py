#!/usr/bin/env python3
# $ gyre test 6a --time-limit 2
import json, sys, threading, time, queue

me, next_id, waiting, output = None, 0, {}, threading.Lock()


def send(dest, **body):
    with output:
        print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def store(**body):
    global next_id
    with output:
        next_id += 1
        number = next_id
    waiting[number] = queue.Queue()
    send("lin-kv", msg_id=number, **body)
    return waiting[number].get()


def take(key):
    change = {"from": 0, "to": 1, "create_if_not_exists": True}
    for _ in range(12):
        if store(type="cas", key=f"{key}-guard", **change)["type"] == "cas_ok":
            time.sleep(0.002)
            return True
        time.sleep(0.5)


def run(client, body):
    # Bug (quoted): the locks are not taken in one order.
    keys = list(dict.fromkeys(key for _, key, _ in body["txn"]))
    if not all(take(key) for key in keys):
        return send(client, type="error", in_reply_to=body["msg_id"], code=13, text="gave up")
    done = []
    for kind, key, value in body["txn"]:
        if kind == "w":
            store(type="write", key=f"{key}-cell", value=value)
        else:
            value = store(type="read", key=f"{key}-cell").get("value")
        done.append([kind, key, value])
    for key in keys:
        store(type="write", key=f"{key}-guard", value=0)
    send(client, type="txn_ok", in_reply_to=body["msg_id"], txn=done)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if "in_reply_to" in body:
        waiting[body["in_reply_to"]].put(body)
    elif body["type"] == "init":
        me = body["node_id"]
        send(message["src"], type="init_ok", in_reply_to=body["msg_id"])
    else:
        threading.Thread(target=run, args=(message["src"], body), daemon=True).start()
