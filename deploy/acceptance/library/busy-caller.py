"""Keeps calls without credentials going at port 443 of a loopback address.

Usage: busy-caller.py FROM TO CONNECTIONS DIRECTORY. It ends when the directory is gone, or after 1,000 rounds.
"""
import asyncio
import ipaddress
import os
import ssl
import sys

source, target, connections, directory = sys.argv[1:]
if not ipaddress.ip_address(target).is_loopback:
    sys.exit("the target must be a loopback address")
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
tls.check_hostname = False
tls.verify_mode = ssl.CERT_NONE


async def call():
    reader, writer = await asyncio.open_connection(target, 443, ssl=tls, local_addr=(source, 0))
    writer.write(b"GET /v1/status HTTP/1.1\r\nHost: ring\r\nConnection: close\r\n\r\n")
    await reader.read()
    writer.close()


async def caller():
    for _ in range(1000):
        if not os.path.isdir(directory):
            return
        await asyncio.gather(call(), asyncio.sleep(2), return_exceptions=True)


async def main():
    await asyncio.gather(*(caller() for _ in range(int(connections))))


asyncio.run(main())
