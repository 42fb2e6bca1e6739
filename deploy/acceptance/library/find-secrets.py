"""find-secrets.py DIRECTORY SECRET...: prints each file under the directory that has one of the secrets, raw, in hex or in base64.

A secret is a file with a private key in PEM, or with a passphrase.
"""
import base64
import sys
from pathlib import Path

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec


def value_of(file):
    content = file.read_bytes()
    if file.suffix != ".pem":
        return content.strip()
    key = serialization.load_pem_private_key(content, None)
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key.private_numbers().private_value.to_bytes((key.key_size + 7) // 8, "big")
    return key.private_bytes(serialization.Encoding.Raw, serialization.PrivateFormat.Raw, serialization.NoEncryption())


def spellings(value):
    """Returns the value's encodings. Base64 has three, one for each offset of the value in a longer text."""
    parts = [value[offset : offset + 18] for offset in range(3)]
    return [value, value.hex().encode(), *map(base64.b64encode, parts), *map(base64.urlsafe_b64encode, parts)]


secrets = {name: spellings(value_of(Path(name))) for name in sys.argv[2:]}
for path in Path(sys.argv[1]).rglob("*"):
    if path.is_file() and not path.is_symlink():
        try:
            data = path.read_bytes()
        except FileNotFoundError:  # The host is running.
            continue
        unwrapped = data.replace(b"\n", b"")
        for name, forms in secrets.items():
            if forms[0] in data or any(form in unwrapped for form in forms[1:]):
                print(f"{path} has {name}")
