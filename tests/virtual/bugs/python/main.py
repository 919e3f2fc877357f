#!/usr/bin/env python3
"""Nodes with one bug each. Usage: main.py BUG [fixed]"""
import asyncio
import importlib
import sys

sys.dont_write_bytecode = True  # the first run must not differ from later ones

from node import Node

node = Node()
bug = importlib.import_module(sys.argv[1].replace("-", "_"))
bug.install(node, fixed=sys.argv[2:] == ["fixed"])
asyncio.run(node.run())
