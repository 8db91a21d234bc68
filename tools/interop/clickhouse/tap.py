"""Stands between ClickHouse and a server, and notes which of Keeper's operations pass. ClickHouse would work without them, too."""
import contextlib
import socket
import struct
import threading

NAMES = {22: "multiRead", 500: "filteredList", 501: "checkNotExists", 502: "createIfNotExists", 503: "removeRecursive"}


class Tap:
    def __init__(self, stand, server):
        self.port = next(stand.ports)
        self.seen = set()
        listener = stand.enter_context(socket.create_server(("127.0.0.1", self.port)))
        stand.callback(listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self.accept, args=(listener, server), daemon=True).start()

    def accept(self, listener, port):
        with contextlib.suppress(OSError):
            while True:
                client, server = listener.accept()[0], socket.create_connection(("127.0.0.1", port))
                threading.Thread(target=carry, args=(client, server, self.note), daemon=True).start()
                threading.Thread(target=carry, args=(server, client, lambda frame: None), daemon=True).start()

    def note(self, frame):
        opcode = int.from_bytes(frame[4:8], "big")
        for code, name in NAMES.items():
            if opcode == code:
                self.seen.add(name)
            elif opcode in (14, 22) and struct.pack(">i?i", code, False, -1) in frame:
                self.seen.add(f"{name} within")


def carry(source, to, note):
    with contextlib.suppress(OSError), source, source.makefile("rb") as frames:
        to.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while length := frames.read(4):
            frame = frames.read(int.from_bytes(length, "big"))
            note(frame)
            to.sendall(length + frame)
        to.shutdown(socket.SHUT_RDWR)
