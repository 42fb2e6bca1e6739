"""Keeps a port on loopback busy with callers who have no credentials, for a minute at most.

Usage: strangers.py PORT CALLERS ADDRESSES. Prints a line for each answer.
"""
import asyncio
import ssl
import sys

port, callers, addresses = map(int, sys.argv[1:])
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE


async def call(address):
    for _ in range(1000):
        try:
            reader, writer = await asyncio.open_connection("127.0.0.1", port, ssl=context, local_addr=(address, 0))
            writer.write(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            if await reader.read():
                print(address, flush=True)
            writer.close()
        except OSError:
            await asyncio.sleep(0.5)


async def main():
    await asyncio.wait([asyncio.create_task(call(f"127.0.0.{2 + n % addresses}")) for n in range(callers)], timeout=60)


asyncio.run(main())
