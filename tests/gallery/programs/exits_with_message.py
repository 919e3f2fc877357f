#!/usr/bin/env python3
# $ gyre test 2 --time-limit 1 --rate 10 --node-count 1
import sys

import node

last = 0


def next_id():
    global last
    last += 1
    if last > 3:
        # Bug: there are more ids than three.
        # Repair: pass
        sys.exit("out of ids")
    return f"{node.name}-{last}"


def on_generate(request, body):
    node.reply(request, id=next_id())


node.serve(globals())
