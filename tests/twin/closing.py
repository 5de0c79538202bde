"""A client that sends requests and closes its connection, without waiting for an answer.

Apache Kafka reads a connection's next request when it has answered the last, and only then sees the end. So after
a half close all requests take effect. After a full close the first answer causes a reset, and chance decides about
the requests behind it: histories have none there.
"""

import contextlib
import errno
import socket

from twin.parallel import for_each
from twin.session import PATIENCE_S, wait

# SHUT_RDWR is close() for the other side: a FIN, and a reset for each answer. It keeps the socket's state readable.
SHUTDOWNS = {"half": socket.SHUT_WR, "full": socket.SHUT_RDWR}
TCP_CLOSE = 7


@contextlib.contextmanager
def unless_broker_closes():
    """A broker closes the connection to refuse a Produce with acks=0."""
    try:
        yield
    except OSError as error:
        if error.errno not in (errno.EPIPE, errno.ECONNRESET, errno.ENOTCONN):
            raise


def send_and_close(node, frames, how):
    """Returns when the broker has closed its side, too, or its answer has caused the reset."""
    with socket.create_connection(("127.0.0.1", node.port), PATIENCE_S) as connection:

        @unless_broker_closes()
        def send():
            connection.sendall(b"".join(frames), socket.MSG_MORE)  # the last bytes leave together with the FIN
            connection.shutdown(SHUTDOWNS[how])

        @unless_broker_closes()
        def discard_answers():
            while connection.recv(1 << 16):
                pass

        for_each(lambda work: work(), (discard_answers, send))
        wait(lambda: connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0] == TCP_CLOSE, "the broker closes")
