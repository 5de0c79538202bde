"""A relay in front of a node's port, which shows the requests that pass and can lose its connections."""

import contextlib
import socket
import threading


class LossyRelay:
    """After lose(), the connections that were open pass neither bytes nor their end."""

    def __init__(self, target):
        self.target, self.sockets, self.lost = target, [], set()
        self.api_keys = set()  # of the requests that have reached the node
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def lose(self):
        self.lost.update(self.sockets)

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        for one in (self.listener, *self.sockets):
            one.close()

    def accept(self):
        with contextlib.suppress(OSError):  # close() ends it
            while True:
                client, server = self.listener.accept()[0], socket.socket()
                self.sockets += [client, server]
                server.connect_ex(("127.0.0.1", self.target))  # copy() passes a refusal on
                for ends in ((client, server, self.api_keys), (server, client, set())):
                    threading.Thread(target=self.copy, args=ends, daemon=True).start()

    def copy(self, source, sink, api_keys):
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and sink not in self.lost:
                sink.sendall(data)
                api_keys.add(int.from_bytes(data[4:6]))
        if sink not in self.lost:
            with contextlib.suppress(OSError):
                sink.shutdown(socket.SHUT_RDWR)
