"""Presents each file, as it is, as a client's chain and key. Arguments: port, files. Prints "served" or "refused" for each."""

import socket
import ssl
import sys

for file in sys.argv[2:]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE  # What is tested is the server's side.
    context.set_ciphers("ALL:@SECLEVEL=0")
    context.load_cert_chain(file)
    response = b""
    try:
        with context.wrap_socket(socket.create_connection(("127.0.0.1", int(sys.argv[1])))) as tls:
            tls.sendall(b"GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
            response = tls.recv(1000)
    except (ssl.SSLError, ConnectionResetError, BrokenPipeError):
        pass
    print("served" if response.startswith(b"HTTP/1.1 200 OK\r\n") else "refused")
