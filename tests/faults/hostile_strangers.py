"""Connections that never authenticate, and an honest login to measure what they do to others.

with flood(node.ports["SECURE"], Strangers("SECURE", sends=client_hello()), "127.0.0.2"):
    log_in(node.ports["SECURE"])
"""

import base64
import collections
import contextlib
import ctypes
import hashlib
import hmac
import multiprocessing
import resource
import socket
import ssl
import struct
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import hostile_load as load

from support.security import PASSWORDS

SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 17, 18, 36
MECHANISM = "SCRAM-SHA-256"
USER = "boris"
WAVES_KEPT = 3

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


# --- bytes


def sasl_handshake(mechanism: str = MECHANISM) -> bytes:
    return load.frame(SASL_HANDSHAKE, 1, load.text(mechanism))


def sasl_token(token: bytes) -> bytes:
    return load.frame(SASL_AUTHENTICATE, 0, struct.pack(">i", len(token)) + token)


def bearer_login(claims: bytes) -> bytes:
    """OAUTHBEARER with an unsigned token."""
    header, body = (base64.urlsafe_b64encode(part).rstrip(b"=") for part in (b'{"alg":"none"}', claims))
    return sasl_handshake("OAUTHBEARER") + sasl_token(b"n,,\1auth=Bearer " + header + b"." + body + b".\1\1")


def unfinished_frame(key: int, size: int) -> bytes:
    return struct.pack(">ih", size, key) + bytes(size - 3)


def client_hello() -> bytes:
    """It costs the broker a signature each time that it is sent."""
    sent = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        TLS.wrap_bio(ssl.MemoryBIO(), sent).do_handshake()
    return sent.read()


def start_of_client_hello(announced: int) -> bytes:
    """A whole TLS record, with nothing but the type and the length of the message."""
    return b"\x16\x03\x01\x00\x04\x01" + announced.to_bytes(3)


# --- what a stranger does after a whole TLS handshake. Each returns the bytes to send.


def records_of_one_byte(connection: socket.socket) -> bytes:
    received, sent = ssl.MemoryBIO(), ssl.MemoryBIO()
    session = TLS.wrap_bio(received, sent)
    while session.version() is None:
        try:
            session.do_handshake()
        except ssl.SSLWantReadError:
            connection.sendall(sent.read())
            if not received.write(connection.recv(1 << 16)):
                raise ConnectionError from None
    for byte in unfinished_frame(API_VERSIONS, 40_000):
        session.write(bytes([byte]))
    return sent.read()


def key_updates(connection: socket.socket) -> bytes:
    """Python's ssl module cannot send them, but its library can."""
    library = ctypes.CDLL("libssl.so.3")

    def call(name: str, *arguments: int) -> int:
        function = getattr(library, name)
        function.restype = ctypes.c_long
        return int(function(*map(ctypes.c_long, arguments)))

    context = call("SSL_CTX_new", call("TLS_client_method"))
    session = call("SSL_new", context)
    connection.settimeout(None)
    call("SSL_set_fd", session, connection.fileno())
    call("SSL_connect", session)
    sent = call("BIO_new", call("BIO_s_mem"))
    call("SSL_set0_wbio", session, sent)
    for _ in range(5000):
        call("SSL_key_update", session, 0)
        call("SSL_do_handshake", session)
    data = ctypes.create_string_buffer(1 << 20)
    size = ctypes.c_int(call("BIO_read", sent, ctypes.addressof(data), len(data))).value
    call("SSL_free", session)
    call("SSL_CTX_free", context)
    return data.raw[: max(size, 0)]


# --- the flood


class Strangers(NamedTuple):
    """They come in waves. All of a wave connect, and then all send at once; none reads."""

    listener: str
    sends: bytes | Callable[[socket.socket], bytes] = b""
    wave: int = 400
    piece: int = 1 << 30  # of what is left to send, after each wave


def send_waves(port: int, strangers: Strangers, address: str, has_begun: Any) -> None:
    files_max = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    left: collections.OrderedDict[socket.socket, memoryview] = collections.OrderedDict()
    while True:
        for _ in range(strangers.wave):
            connection = socket.create_connection(("127.0.0.1", port), 60, (address, 0))
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # keeps no port
            with contextlib.suppress(ConnectionError):  # it gave way
                left[connection] = memoryview(
                    strangers.sends(connection) if callable(strangers.sends) else strangers.sends
                )
            connection.setblocking(False)
        for connection, data in left.items():
            with contextlib.suppress(BlockingIOError, ConnectionError):
                left[connection] = data and data[connection.send(data[: strangers.piece]) :]
        while len(left) > WAVES_KEPT * strangers.wave:
            left.popitem(last=False)[0].close()
            has_begun.set()


@contextlib.contextmanager
def flood(port: int, strangers: Strangers, address: str) -> Iterator[None]:
    """From a process of its own, as fast as it can. The block begins when the flood is at its height."""
    processes = multiprocessing.get_context("fork")
    has_begun = processes.Event()
    process = processes.Process(target=send_waves, args=(port, strangers, address, has_begun), daemon=True)
    process.start()
    try:
        assert has_begun.wait(60), "the flood did not begin"
        yield
        assert process.is_alive(), "the flood ended too soon"
    finally:
        process.kill()
        process.join()


# --- the honest login


def log_in(port: int, distance_s: float = 0) -> socket.socket:
    """TLS and SCRAM. A distant client needs some time for each step."""

    def ask(request: bytes) -> bytes:
        time.sleep(distance_s)
        connection.sendall(request)
        body = load.answer(connection)
        assert body[:2] == b"\0\0", body
        return body[8:]

    connection = TLS.wrap_socket(load.connect(port))
    ask(sasl_handshake())
    first = f"n={USER},r=honest".encode()
    challenge = ask(sasl_token(b"n,," + first))
    nonce, salt, iterations = (field[2:] for field in challenge.split(b","))
    salted = hashlib.pbkdf2_hmac("sha256", PASSWORDS[USER].encode(), base64.b64decode(salt), int(iterations))
    key, last = hmac.digest(salted, b"Client Key", "sha256"), b"c=biws,r=" + nonce
    signature = hmac.digest(hashlib.sha256(key).digest(), b",".join((first, challenge, last)), "sha256")
    ask(sasl_token(last + b",p=" + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature, strict=True)))))
    return connection
