"""A blocking gRPC client. Unlike a library's channel it never reconnects, and thousands of them cost little."""

import select
import socket
import ssl
from collections import defaultdict, deque

DATA, HEADERS, RESET, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8  # RFC 9113, section 6.
END_STREAM = ACK = 1
END_HEADERS = INITIAL_WINDOW_SIZE = 4
FIRST_WINDOW, LARGE_WINDOW, FRAME_BYTES_MAX = 65_535, 1 << 30, 16_384


def field(number: int, value: bytes) -> bytes:
    """Encodes a protobuf field of bytes, or a nested message."""
    head, size = [number << 3 | 2], len(value)
    while size >= 128:
        head.append(size & 127 | 128)
        size >>= 7
    return bytes([*head, size]) + value


class Connection:
    """Has one stream at a time. Raises OSError if the member closes the connection, fails the call or is silent."""

    def __init__(self, port: int, tls: ssl.SSLContext | None = None, address: str = "127.0.0.1", timeout_seconds: int = 20) -> None:
        self._socket = socket.create_connection((address, port), timeout_seconds)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self._socket = tls.wrap_socket(self._socket, server_hostname="127.0.0.1")
        self._input = self._socket.makefile("rb")
        self._scheme = "https" if tls else "http"
        self._stream, self._is_open, self._partial = -1, False, b""
        self._messages: deque[bytes] = deque()
        self._stream_window = FIRST_WINDOW
        self._credit: defaultdict[int, int] = defaultdict(int)  # By stream, beyond its first window. The connection is stream 0.
        self._socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self._write(SETTINGS, 0, 0, INITIAL_WINDOW_SIZE.to_bytes(2) + LARGE_WINDOW.to_bytes(4))
        self._write(WINDOW_UPDATE, 0, 0, LARGE_WINDOW.to_bytes(4))

    @property
    def is_closed(self) -> bool:
        poll = select.poll()
        poll.register(self._socket, select.POLLRDHUP)
        return bool(poll.poll(0))

    def call(self, method: str, request: bytes) -> bytes:
        self.open(method)
        self.send([request], is_last=True)
        return self.receive()

    def open(self, method: str) -> None:
        self._stream, self._is_open = self._stream + 2, True
        headers = {":method": "POST", ":scheme": self._scheme, ":path": f"/etcdserverpb.{method}", ":authority": "127.0.0.1",
                   "content-type": "application/grpc", "te": "trailers"}
        literals = "".join(f"\0{len(name):c}{name}{len(value):c}{value}" for name, value in headers.items())  # RFC 7541, section 6.2.2.
        self._write(HEADERS, END_HEADERS, self._stream, literals.encode())

    def send(self, messages: list[bytes], is_last: bool = False) -> None:
        data = memoryview(b"".join(len(message).to_bytes(5) + message for message in messages))
        while data and self._is_open:
            size = min(len(data), FRAME_BYTES_MAX, FIRST_WINDOW + self._credit[0], self._stream_window + self._credit[self._stream])
            if size <= 0:
                self._read()
                continue
            self._write(DATA, END_STREAM if is_last and size == len(data) else 0, self._stream, bytes(data[:size]))
            self._credit[0] -= size
            self._credit[self._stream] -= size
            data = data[size:]

    def receive(self) -> bytes:
        while not self._messages:
            if not self._is_open:
                raise ConnectionError("the call has failed")
            self._read()
        return self._messages.popleft()

    def _write(self, kind: int, flags: int, stream: int, body: bytes) -> None:
        self._socket.sendall(len(body).to_bytes(3) + bytes([kind, flags]) + stream.to_bytes(4) + body)

    def _read(self) -> None:
        head = self._input.read(9)
        if len(head) < 9:
            raise ConnectionError("the member has closed the connection")
        kind, flags, stream, body = head[3], head[4], int.from_bytes(head[5:]), self._input.read(int.from_bytes(head[:3]))
        if kind == DATA:
            self._partial += body
            while len(self._partial) >= (end := 5 + int.from_bytes(self._partial[1:5])):
                self._messages.append(self._partial[5:end])
                self._partial = self._partial[end:]
        elif kind == SETTINGS and not flags & ACK:
            settings = {int.from_bytes(body[at:at + 2]): int.from_bytes(body[at + 2:at + 6]) for at in range(0, len(body), 6)}
            self._stream_window = settings.get(INITIAL_WINDOW_SIZE, self._stream_window)
            self._write(SETTINGS, ACK, 0, b"")
        elif kind == PING and not flags & ACK:
            self._write(PING, ACK, 0, body)
        elif kind == WINDOW_UPDATE:
            self._credit[stream] += int.from_bytes(body)
        elif stream == self._stream and (kind == RESET or (kind == HEADERS and flags & END_STREAM)):
            self._is_open = False
