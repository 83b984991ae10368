"""Serves a folder as a distant S3 bucket that can only be read, and counts what it is asked for."""

import os
import threading
import time
from bisect import bisect_right
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit

PAGE_NAMES = 1000


class SlowBucket(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, port: int, folder: Path, delay_seconds: float) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.folder, self.delay_seconds = folder, delay_seconds
        self.sizes = {str(path.relative_to(folder)): path.stat().st_size for path in folder.rglob("*") if path.is_file()}
        self.names = sorted(self.sizes)
        self.responses: list[int] = []

    def take_counts(self) -> str:
        """Describes the requests since the last call."""
        sizes, self.responses = self.responses, []
        return f"{len(sizes)} requests for {sum(sizes) / 10**6:.1f} MB"

    def list_page(self, query: dict[str, str]) -> bytes:
        prefix = query.get("prefix", "")
        start = bisect_right(self.names, max(prefix, query.get("continuation-token", ""), query.get("start-after", "")))
        names = [name for name in self.names[start:start + PAGE_NAMES + 1] if name.startswith(prefix)]
        page = "".join(f"<Contents><Key>{name}</Key><Size>{self.sizes[name]}</Size></Contents>" for name in names[:PAGE_NAMES])
        token = f"<NextContinuationToken>{names[-2]}</NextContinuationToken>" if len(names) > PAGE_NAMES else ""
        return f"<ListBucketResult>{page}<IsTruncated>{str(bool(token)).lower()}</IsTruncated>{token}</ListBucketResult>".encode()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: SlowBucket

    def do_GET(self) -> None:
        time.sleep(self.server.delay_seconds)
        url = urlsplit(self.path)
        name = unquote(url.path).removeprefix("/bucket").lstrip("/")
        status, body = (
            (200, self.server.list_page(dict(parse_qsl(url.query)))) if name == ""
            else (200, (self.server.folder / name).read_bytes()) if name in self.server.sizes
            else (404, b"<Error><Code>NoSuchKey</Code></Error>"))
        self.server.responses.append(len(body))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def slow_bucket(port: int, folder: Path, delay_seconds: float) -> Iterator[SlowBucket]:
    """From then on, child processes reach it as s3://bucket, and no other bucket."""
    for name in [name for name in os.environ if name.startswith("AWS_")]:
        del os.environ[name]
    os.environ.update(
        AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test", AWS_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true",
        AWS_ENDPOINT_URL_S3=f"http://127.0.0.1:{port}")
    with SlowBucket(port, folder, delay_seconds) as bucket:
        threading.Thread(target=bucket.serve_forever, daemon=True).start()
        try:
            yield bucket
        finally:
            bucket.shutdown()
