# Runs node.py, and outlives its input. It stays connected to a port of this machine until it ends.
import os
import runpy
import socket
import sys
import threading

# Gyre can guard a process only after starting it, and has done so when the first input arrives.
sys.stdin.buffer.peek(1)
connection = socket.create_connection(("127.0.0.1", int(sys.argv.pop())))
threading.Thread(target=connection.recv, args=[1]).start()
runpy.run_path(os.path.join(os.path.dirname(__file__), "node.py"))
