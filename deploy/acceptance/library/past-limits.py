"""Goes past each limit of a listener on loopback, and fails unless every try is refused and the listener goes on.

Usage: past-limits.py FROM URL CONNECTIONS [TYPE]. FROM is the loopback address to call from. The URL takes a POST of that media type, by default JSON.
It ends by opening that many connections, each with a head that is nearly too long and never ends.
"""
import ipaddress
import re
import socket
import ssl
import sys
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

FLOOD_BYTES = 64 << 20
PATIENCE_SECONDS = 120

source, url, connections = sys.argv[1], urlsplit(sys.argv[2]), int(sys.argv[3])
media_type = sys.argv[4] if len(sys.argv) > 4 else "application/json"
address = socket.gethostbyname(url.hostname)
if not ipaddress.ip_address(address).is_loopback:
    sys.exit("the target must be a loopback address")
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
tls.check_hostname = False
tls.verify_mode = ssl.CERT_NONE
HEAD = f"POST {url.path} HTTP/1.1\r\nHost: {url.netloc}\r\nContent-Type: {media_type}\r\n".encode()
CHUNKED = HEAD + b"Transfer-Encoding: chunked\r\n\r\n"


def connect():
    plain = socket.create_connection((address, url.port), PATIENCE_SECONDS, (source, 0))
    return tls.wrap_socket(plain) if url.scheme == "https" else plain


def status(start, repeated=b""):
    """Sends a start, and then a text until the server cuts it off. Returns the status, or "reset" if the answer was lost."""
    with connect() as peer:
        try:
            peer.sendall(start)
            if repeated:
                piece = repeated * (16384 // len(repeated))
                for _ in range(FLOOD_BYTES // len(piece)):
                    peer.sendall(piece)
                return "never cut off"
        except (ConnectionError, ssl.SSLError):
            pass
        try:
            return peer.recv(12).decode()[9:] or "reset"
        except (ConnectionError, ssl.SSLError):
            return "reset"


def expect(name, wanted, *request):
    got = status(*request)
    print(f"{name}: {got}", flush=True)
    if not re.fullmatch(wanted, got):
        sys.exit(f"FAILED: {name} got {got}, and not {wanted}")


TRIES = [
    ("a long head", "431", HEAD + b"A: " + b"b" * 33_000 + b"\r\n\r\n"),
    ("a head of many lines", "431", HEAD + b"A:\r\n" * 100 + b"\r\n"),
    ("an endless head", "431|reset", HEAD, b"Connection: n" + b",a" * 4000 + b"\r\n"),
    ("an endless trailer", "4..|reset", CHUNKED + b"0\r\n", b"A: b\r\n"),
    ("an endless chunk extension", "4..|reset", CHUNKED + b"1", b";a"),
    ("a large body", "4..", HEAD + b"Content-Length: 2000000000\r\n\r\n{"),
    ("a slow head", "408", HEAD),
    ("a slow body", "4..", HEAD + b"Content-Length: 100\r\n\r\n{"),
]
with ThreadPoolExecutor(len(TRIES)) as pool:
    for result in [pool.submit(expect, *one) for one in TRIES]:
        result.result()

held = []
for _ in range(connections):
    held.append(connect())
    held[-1].sendall(HEAD + b"A: " + b"b" * 32_000)
expect(f"a call beside {connections} unfinished heads", "[24]..", HEAD + b"Content-Length: 2\r\n\r\n{}")
