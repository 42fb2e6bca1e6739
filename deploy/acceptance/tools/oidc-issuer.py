"""A mock OpenID Connect issuer for jobs of acme/app. It keeps its key and jwks.json in DIR.

oidc-issuer.py DIR COMMIT           serves discovery and GitHub's token call on loopback; writes DIR/url
oidc-issuer.py DIR COMMIT AUDIENCE  prints one token, of DIR/url or else of https://ci.example
"""

import base64
import json
import subprocess
import sys
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import TCPServer
from urllib.parse import parse_qs, urlsplit

folder, commit = Path(sys.argv[1]), sys.argv[2]
key, url = folder / "key.pem", folder / "url"


def openssl(*arguments, data=b""):
    return subprocess.run(["openssl", *arguments], input=data, capture_output=True, check=True).stdout


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


def issuer():
    return url.read_text() if url.exists() else "https://ci.example"


def token(audience):
    now = int(time.time())
    claims = {"iss": issuer(), "aud": audience, "iat": now, "exp": now + 300, "run_id": "1", "sha": commit,
              "sub": "repo:acme/app:ref:refs/heads/main", "repository": "acme/app", "ref": "refs/heads/main"}
    text = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "mock"}, claims))
    return text + "." + encode(openssl("dgst", "-sha256", "-sign", key, data=text.encode()))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        target = urlsplit(self.path)
        if target.path == "/.well-known/openid-configuration":
            body = {"issuer": issuer(), "jwks_uri": issuer() + "/jwks"}
        elif target.path == "/jwks":
            body = jwks
        elif target.path == "/token" and self.headers["Authorization"] == "Bearer mock":
            body = {"value": token(parse_qs(target.query)["audience"][0])}
        else:
            self.send_error(403)
            return
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


folder.mkdir(parents=True, exist_ok=True)
if not key.exists():
    openssl("genrsa", "-out", key, "2048")
modulus = bytes.fromhex(openssl("rsa", "-in", key, "-noout", "-modulus").decode().split("=")[1])
jwks = {"keys": [{"kty": "RSA", "kid": "mock", "e": "AQAB", "n": encode(modulus)}]}
(folder / "jwks.json").write_text(json.dumps(jwks))
if len(sys.argv) > 3:
    print(token(sys.argv[3]))
else:
    with TCPServer(("127.0.0.1", 0), Handler) as server:
        url.write_text(f"http://127.0.0.1:{server.server_address[1]}")
        server.serve_forever()
