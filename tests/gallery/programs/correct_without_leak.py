#!/usr/bin/env python3
# $ gyre leaks 1 --max-seconds 600
from node import reply, serve


def on_echo(request, body):
    reply(request, echo=body["echo"])


serve(globals())
