"""Runs the commands of cases.py with kazoo."""
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import ZookeeperError

events = threading.Semaphore(0)
zk = KazooClient(sys.argv[1], timeout=30)
zk.start(timeout=120)
commands = {
    "create": lambda path, data: zk.create(path, data),
    "ephemeral": lambda path, data: zk.create(path, data, ephemeral=True),
    "list": lambda path, _: zk.get_children(path),
    # kazoo restores no watches. It fires them when the connection is lost.
    "watch": lambda path, _: zk.exists(path, watch=lambda _: events.release()),
    "event": lambda _path, _data: events.acquire(),
}
for line in sys.stdin:
    command, path, size = line.split()
    try:
        commands[command](path, bytes(int(size)))
        code = 0
    except ZookeeperError as error:
        code = error.code
    print(code, (zk.client_id or [0])[0], flush=True)
zk.stop()
