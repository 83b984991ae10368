"""Serves one S3 bucket from memory, over https. Arguments: the port, the certificate, its key, and the file with the one valid login."""

import ssl
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit

OBJECTS: dict[str, bytes] = {}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self) -> None:
        status, body = self.execute(self.rfile.read(int(self.headers.get("Content-Length", 0))))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def execute(self, content: bytes) -> tuple[int, bytes]:
        url = urlsplit(self.path)
        key, query = unquote(url.path).removeprefix("/bucket").lstrip("/"), dict(parse_qsl(url.query))
        if f"Credential={Path(sys.argv[4]).read_text().strip()}/" not in self.headers.get("Authorization", ""):
            return error(403, "InvalidAccessKeyId")
        if self.command == "PUT":
            return (200, b"") if OBJECTS.setdefault(key, content) is content else error(412, "PreconditionFailed")
        if self.command == "DELETE":
            OBJECTS.pop(key, None)
            return 204, b""
        if key:
            return error(404, "NoSuchKey") if (found := OBJECTS.get(key)) is None else (200, found)
        listed = "".join(
            f"<Contents><Key>{name}</Key><Size>{len(value)}</Size></Contents>" for name, value in sorted(OBJECTS.copy().items())
            if name.startswith(query.get("prefix", "")) and name > query.get("start-after", ""))
        return 200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{listed}</ListBucketResult>".encode()

    do_GET = do_PUT = do_DELETE = serve


def error(status: int, code: str) -> tuple[int, bytes]:
    return status, f"<Error><Code>{code}</Code></Error>".encode()


if __name__ == "__main__":
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(sys.argv[2], sys.argv[3])
    server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.serve_forever()
