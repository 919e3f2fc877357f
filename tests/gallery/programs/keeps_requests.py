#!/usr/bin/env python3
# $ gyre leaks 1 --table-limit 10 --max-seconds 600
from node import reply, serve

# Bug: nothing is ever removed.
answered = []


def on_echo(request, body):
    answered.append(request)
    reply(request, echo=body["echo"])


serve(globals())
