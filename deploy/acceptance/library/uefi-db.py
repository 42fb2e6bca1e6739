"""uefi-db.py VARIABLES CERTIFICATE OUTPUT: copies OVMF's variable store, with that certificate alone in Secure Boot's database."""

import ssl
import struct
import sys
import uuid
from pathlib import Path

# The layout of EDK II's store of authenticated variables.
FIRST_VARIABLE = 0x64
MARK = b"\xaa\x55"
STATE, NAME_SIZE, DATA_SIZE, HEADER_SIZE = 2, 36, 40, 60
ADDED, DELETED = 0x3F, 0x3C
NAME = "db\0".encode("utf-16le")
X509_LIST = uuid.UUID("a5c059a1-94e4-4aa7-87b5-ab155c2bf072")


def signature_list(certificate: bytes) -> bytes:
    """Returns an EFI_SIGNATURE_LIST with one certificate, whose owner is zero."""
    entry = bytes(16) + certificate
    return X509_LIST.bytes_le + struct.pack("<III", 28 + len(entry), 0, len(entry)) + entry


def replace_database(store: bytearray, data: bytes) -> None:
    """Marks the old variable as deleted and appends the new one, as the firmware does."""
    header = None
    at = FIRST_VARIABLE
    while store[at : at + 2] == MARK:
        name_size, data_size = struct.unpack_from("<II", store, at + NAME_SIZE)
        name = at + HEADER_SIZE
        if store[name : name + name_size] == NAME and store[at + STATE] == ADDED:
            header = store[at:name]
            store[at + STATE] = DELETED
        at = (name + name_size + data_size + 3) & ~3
    if header is None:
        sys.exit("the store has no variable db: name one with enrolled keys")
    struct.pack_into("<I", header, DATA_SIZE, len(data))
    variable = header + NAME + data
    store[at : at + len(variable)] = variable


def main(variables: Path, certificate: Path, output: Path) -> None:
    store = bytearray(variables.read_bytes())
    replace_database(store, signature_list(ssl.PEM_cert_to_DER_cert(certificate.read_text())))
    output.write_bytes(store)


main(*map(Path, sys.argv[1:]))
